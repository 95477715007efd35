// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// HolderPod returns the name of the manager pod that holds a lease, or "" if it has no holder.
func HolderPod(lease *coordinationv1.Lease) string {
	pod, _, _ := strings.Cut(ptr.Deref(lease.Spec.HolderIdentity, ""), "_")
	return pod
}

// WaitForLeader waits until a manager pod other than old holds the lease, and returns the pod's name.
func (c *Cluster) WaitForLeader(ctx context.Context, old string, timeout time.Duration) (string, error) {
	leader := ""
	err := c.WaitFor(ctx, "a leader other than "+old, timeout, func(ctx context.Context) (string, bool) {
		var lease coordinationv1.Lease
		if err := c.Get(ctx, client.ObjectKey{Namespace: SystemNamespace, Name: Manager}, &lease); err != nil {
			return err.Error(), false
		}
		leader = HolderPod(&lease)
		if leader == "" {
			return "no leader", false
		}
		return leader + " is the leader", leader != old
	})
	return leader, err
}

// PlayerCount returns the sum of status.players over all Servers.
func (c *Cluster) PlayerCount(ctx context.Context) (int, error) {
	servers, err := c.Servers(ctx, "")
	players := 0
	for i := range servers {
		players += int(ptr.Deref(servers[i].Status.Players, 0))
	}
	return players, err
}

// UIDSnapshot maps the kind and name of each Server and pod in the network to its UID.
type UIDSnapshot map[string]types.UID

// SnapshotUIDs returns the current UIDs of the network's Servers and pods.
func (c *Cluster) SnapshotUIDs(ctx context.Context) (UIDSnapshot, error) {
	servers, err := c.Servers(ctx, "")
	if err != nil {
		return nil, err
	}
	var pods corev1.PodList
	if err := c.List(ctx, &pods, client.InNamespace(c.namespace)); err != nil {
		return nil, err
	}
	snapshot := make(UIDSnapshot)
	for i := range servers {
		snapshot["server "+servers[i].Name] = servers[i].UID
	}
	for i := range pods.Items {
		snapshot["pod "+pods.Items[i].Name] = pods.Items[i].UID
	}
	return snapshot, nil
}

// DeletedOrReplaced describes each object of s that is missing from current or has a different UID
// there.
func (s UIDSnapshot) DeletedOrReplaced(current UIDSnapshot) []string {
	var changes []string
	for _, object := range slices.Sorted(maps.Keys(s)) {
		switch uid, exists := current[object]; {
		case !exists:
			changes = append(changes, object+" was deleted")
		case uid != s[object]:
			changes = append(changes, fmt.Sprintf("%s was replaced: its UID is %s instead of %s", object, uid, s[object]))
		}
	}
	return changes
}
