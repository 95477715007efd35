// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// maxListedServers is the maximum number of servers that a message lists by name.
const maxListedServers = 5

// leavingServer is a server whose node is leaving, which means that the node is cordoned or tainted
// for removal.
type leavingServer struct {
	server string
	node   string
	// nodeState is NodeDeparting if another node could run the server.
	nodeState model.NodeState
}

// observeNodes finds the servers whose nodes are leaving.
func (r *Reconciler) observeNodes(ctx context.Context, group *v1alpha1.ServerGroup, observed *observation) error {
	// The view of all nodes is expensive in a large cluster.
	if leaving, err := kube.AnyOnLeavingNode(ctx, r.Client, maps.Values(observed.pods), r.DrainTaints); !leaving {
		return err
	}
	view, err := observe.Nodes(ctx, r.Client, r.DrainTaints)
	if err != nil {
		return err
	}
	for i := range observed.objects {
		pod := observed.pods[types.UID(observed.objects[i].Status.PodUID)]
		if pod == nil || pod.DeletionTimestamp != nil || !view.Departing(pod.Spec.NodeName) {
			continue
		}
		volume, err := r.volumeAffinity(ctx, group, observed.objects[i])
		if err != nil {
			return err
		}
		observed.servers[i].Node = observed.nodeState(view, group, pod, volume)
		observed.leavingServers = append(observed.leavingServers, leavingServer{observed.objects[i].Name, pod.Spec.NodeName, observed.servers[i].Node})
		if observed.servers[i].Alive() && view.Stranded(pod) {
			observed.stranded = append(observed.stranded, observed.objects[i].Name)
		}
	}
	return nil
}

// standbyServers returns the names of the servers that have AnnotationStandby and have not been
// Ready yet. They were created so that a node autoscaler sees a Pending pod.
func (o observation) standbyServers() []string {
	var names []string
	for i := range o.objects {
		if s := &o.servers[i]; o.objects[i].Annotations[naming.AnnotationStandby] != "" && s.Alive() && s.FirstStart() {
			names = append(names, s.Name)
		}
	}
	return names
}

// volumeAffinity returns the node affinity of the volume that a persistent server's next pod would
// mount. Nil means any node.
func (r *Reconciler) volumeAffinity(ctx context.Context, group *v1alpha1.ServerGroup, server *v1alpha1.Server) (*corev1.VolumeNodeAffinity, error) {
	if server.Spec.Ordinal == nil {
		return nil, nil
	}
	var claim corev1.PersistentVolumeClaim
	key := client.ObjectKey{Namespace: server.Namespace, Name: podspec.NextClaim(group, server)}
	if err := r.Client.Get(ctx, key, &claim); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	volume, err := observe.Volume(ctx, r.Live, &claim)
	if volume == nil {
		return nil, err
	}
	return volume.Spec.NodeAffinity, nil
}

// reportNodes sets the NodeDraining condition. It lists the servers on leaving nodes, and what the
// next move is waiting for.
func reportNodes(conditions *status.Conditions, observed observation, decided plan.Plan) {
	if len(observed.leavingServers) == 0 {
		conditions.False(v1alpha1.ConditionNodeDraining, v1alpha1.ReasonNoNodesDraining, "no server is on a node that is being drained")
		return
	}
	var messages []string
	canMove := func(nodeState model.NodeState) bool { return nodeState == model.NodeDeparting }
	if movable, nodes := observed.listLeaving(canMove); movable != "" {
		messages = append(messages, fmt.Sprintf("%s: on nodes that are cordoned or tainted for removal (%s)", movable, nodes))
		if decided.NodeWait != "" {
			messages = append(messages, decided.NodeWait+observed.deletionAdvice())
		}
	}
	cannotMove := func(nodeState model.NodeState) bool { return !canMove(nodeState) }
	if stuck, nodes := observed.listLeaving(cannotMove); stuck != "" {
		messages = append(messages, fmt.Sprintf("%s: on nodes that are cordoned or tainted for removal (%s), but no other node can run these servers, "+
			"so they keep serving. Add or uncordon a suitable node%s", stuck, nodes, observed.deletionAdvice()))
		if standby := observed.standbyServers(); len(standby) > 0 {
			messages = append(messages, standby[0]+" is waiting for a node; it was created so that a node autoscaler sees a Pending pod and adds a node")
		}
	}
	conditions.True(v1alpha1.ConditionNodeDraining, v1alpha1.ReasonNodeDraining, strings.Join(messages, ". "))
}

// deletionAdvice says what the owner's shortcut does. It is empty if that could delete a world.
func (o observation) deletionAdvice() string {
	if slices.ContainsFunc(o.servers, func(s model.Server) bool { return s.Claim == model.ClaimTerminating || s.Disk.OffClaim }) {
		return ""
	}
	mode := v1alpha1.AuthenticationProxy
	if slices.ContainsFunc(o.objects, (*v1alpha1.Server).GameAuthenticates) {
		mode = v1alpha1.AuthenticationGame
	}
	return ". If you delete a Server, its players are " + authentication.DrainEffect(mode)
}

// listLeaving returns two lists for a message: the servers on leaving nodes for which matches
// returns true, and the nodes of those servers.
func (o observation) listLeaving(matches func(model.NodeState) bool) (string, string) {
	var servers, nodes []string
	for _, entry := range o.leavingServers {
		if matches(entry.nodeState) {
			servers, nodes = append(servers, entry.server), append(nodes, entry.node)
		}
	}
	slices.Sort(nodes)
	return shorten.Join(servers, maxListedServers), shorten.Join(slices.Compact(nodes), maxListedServers)
}
