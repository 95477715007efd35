// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/observe/nodes"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

// observeOutage sets observed.outage if a persistent server cannot run because a node is down. An
// ephemeral server does not wait for its node, because a new server can replace it.
func (r *Reconciler) observeOutage(ctx context.Context, server *v1alpha1.Server, observed *observation) error {
	pod := observed.pod
	if pod == nil || !hasWorld(server, observed.group) {
		return nil
	}
	down, err := r.isNodeDown(ctx, pod)
	switch {
	case err != nil:
	case down:
		observed.outage = fmt.Sprintf("Node %s is not ready. The server waits until the node returns or the pod is deleted. "+
			"If the machine is permanently off, run: kubectl delete pod %s -n %s --force --grace-period=0. "+
			"If the machine is only unreachable, the game may still be running and using the volume.", pod.Spec.NodeName, pod.Name, pod.Namespace)
	case observed.podState == phase.PodWaiting:
		observed.outage, err = r.volumeOutage(ctx, observed.mount)
	}
	return err
}

// isNodeDown reports whether a pod is on a node that exists and is down.
func (r *Reconciler) isNodeDown(ctx context.Context, pod *corev1.Pod) (bool, error) {
	if pod.Spec.NodeName == "" {
		return false, nil
	}
	node, err := observe.Get[corev1.Node](ctx, r.Client, "node", client.ObjectKey{Name: pod.Spec.NodeName}, client.UnsafeDisableDeepCopy)
	return node != nil && nodes.Down(node), err
}

// volumeOutage returns a message if the server's PersistentVolume requires, or is still attached
// to, a node that is down. Otherwise it returns "". It also returns "" for an unbound claim, so
// that server fails at the startup deadline.
func (r *Reconciler) volumeOutage(ctx context.Context, mount claims.Mount) (string, error) {
	view, err := observe.Nodes(ctx, r.Client, r.DrainTaints)
	if err != nil || !view.AnyDown() {
		return "", err
	}
	claim, err := live.Claim(ctx, r.Client, mount.Namespace, mount.Claim)
	if claim == nil || claim.Status.Phase != corev1.ClaimBound {
		return "", err
	}
	volume, err := observe.Volume(ctx, r.Live, claim)
	if volume == nil {
		return "", err
	}
	if node := view.DownNodeRequiredBy(volume); node != "" {
		return fmt.Sprintf("No ready node can mount volume %s. The server waits until node %s is ready again.", volume.Name, node), nil
	}
	if node := view.DownNodeAttachedTo(volume); node != "" {
		return fmt.Sprintf("Volume %s is still attached to node %s, which is not ready. The server waits until the volume is detached. "+
			"If the machine is off, give the node the taint %s with the effect NoExecute.", volume.Name, node, corev1.TaintNodeOutOfService), nil
	}
	return "", nil
}

// outageChanged accepts the Node updates that can block or unblock a persistent server: the node
// goes down or recovers, or the volumes attached to it change while it is down.
func outageChanged() predicate.Predicate {
	return kube.Changed(func(before, after *corev1.Node) bool {
		return nodes.Down(before) != nodes.Down(after) ||
			(nodes.Down(after) && !slices.Equal(before.Status.VolumesAttached, after.Status.VolumesAttached))
	})
}

// startingWorlds enqueues all persistent Servers that are Pending or Starting, because any of them
// may wait for the changed node. A Ready server is enqueued when its pod is marked as not ready.
func (r *Reconciler) startingWorlds(ctx context.Context, _ client.Object) []reconcile.Request {
	servers, err := kube.ListStartingWorlds(ctx, r.Client)
	return kube.RequestsFor(ctx, servers, err)
}
