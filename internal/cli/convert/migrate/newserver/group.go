// SPDX-License-Identifier: Apache-2.0

// Package newserver starts, stops and awaits the group of a moved world, and reads and writes its claim.
package newserver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// State holds the objects of a world. Each is nil if it does not exist.
type State struct {
	Group  *v1alpha1.ServerGroup
	Server *v1alpha1.Server
	Pod    *corev1.Pod
}

// Read returns the State of a group.
func Read(ctx context.Context, c *objects.Cluster, name string) (State, error) {
	first := naming.PersistentServerName(name, 0)
	group, groupErr := objects.Get[v1alpha1.ServerGroup](ctx, c, "group", name)
	server, serverErr := objects.Get[v1alpha1.Server](ctx, c, "server", first)
	pod, err := objects.Get[corev1.Pod](ctx, c, "pod", first)
	if pod != nil && pod.Labels[naming.LabelManagedBy] == "" {
		// An old StatefulSet's pod has the same name.
		pod = nil
	}
	if groupErr != nil {
		return State{}, fmt.Errorf("%w; to check the installation: kubectl spawnery doctor", groupErr)
	}
	return State{group, server, pod}, errors.Join(serverErr, err)
}

// MayHaveRun is false only for the group that got a copy, until its first start. It also asks the pod, because
// the status is late while no manager runs.
func (s State) MayHaveRun(copiedFor types.UID) bool {
	if s.Group == nil || copiedFor == "" || copiedFor != s.Group.UID || s.Group.Status.LastStart != (v1alpha1.GameStart{}) {
		return true
	}
	return s.Pod != nil && podstatus.HasStarted(podstatus.Container(s.Pod.Status.ContainerStatuses, naming.ContainerServer))
}

// IsReady accepts a sleeping world, which has started once. The group's phase is also Ready for a stopped one.
func (s State) IsReady() bool {
	return s.Group != nil && worlds.IsObserved(s.Group) && s.Group.Status.Phase == v1alpha1.GroupReady &&
		(s.Server != nil && s.Server.Status.Phase == v1alpha1.ServerReady || cluster.World{Group: s.Group}.Status().State == v1alpha1.WorldAsleep)
}

// hasFailed takes the cluster's time at which the wait has begun.
func (s State) hasFailed(since time.Time) bool {
	if s.Group == nil || s.Server != nil && s.Server.Status.Phase == v1alpha1.ServerFailed {
		return true
	}
	crashes := s.Group.Status.RecentCrashes
	return len(crashes) > 0 && crashes[0].Time.After(since) || cluster.World{Group: s.Group}.Status().State == v1alpha1.WorldFailed
}

// Start also retries, because the owner may have repaired a failed start without an edit of the manifest.
func Start(ctx context.Context, c *objects.Cluster, group *v1alpha1.ServerGroup) error {
	if _, err := worlds.Start(ctx, c.Client, cluster.World{Group: group}); err != nil {
		return err
	}
	return worlds.Retry(ctx, c.Client, cluster.World{Group: group})
}

// Stop stops a world, unless its group is gone.
func Stop(ctx context.Context, c *objects.Cluster, name string) error {
	now, err := Read(ctx, c, name)
	if err == nil && now.Group != nil && now.Group.DeletionTimestamp == nil {
		_, err = worlds.Stop(ctx, c.Client, cluster.World{Group: now.Group})
	}
	if err != nil {
		return err
	}
	return AwaitStop(ctx, c, name)
}

// AwaitStop returns when the manager has seen the group's spec, and the world has neither a Server nor a pod.
func AwaitStop(ctx context.Context, c *objects.Cluster, name string) error {
	return c.Until(ctx, "the new server to stop; to see why it does not: kubectl spawnery why servergroup/"+name, func(ctx context.Context) (bool, error) {
		now, err := Read(ctx, c, name)
		return now.Server == nil && now.Pod == nil && (now.Group == nil || worlds.IsObserved(now.Group)), err
	})
}

// AwaitFilesPods gives the deleted files pods a few seconds to end. A Server that finds one on its claim looks again
// only at its next poll, which would add to the downtime.
func AwaitFilesPods(ctx context.Context, c *objects.Cluster) {
	_ = wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, 3*time.Second, true, func(ctx context.Context) (bool, error) {
		var pods corev1.PodList
		err := c.Client.List(ctx, &pods, client.InNamespace(c.Client.Namespace), client.MatchingLabels{naming.LabelRole: naming.RoleFiles})
		return !slices.ContainsFunc(pods.Items, func(pod corev1.Pod) bool { return pod.DeletionTimestamp != nil }), err
	})
}
