// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Lister returns the cached runs of one kind in a namespace that have not ended.
type Lister func(ctx context.Context, namespace string) ([]*Run, error)

// NewController returns the builder of a controller for a kind of run. It has one worker, so two runs
// of that kind never start at the same moment. A write of the status triggers no reconcile, because
// each refused pod causes two.
func NewController(mgr ctrl.Manager, kind client.Object, list Lister) *builder.Builder {
	return ctrl.NewControllerManagedBy(mgr).
		For(kind, builder.WithPredicates(kube.SpecChanged())).
		Owns(&corev1.Pod{}).
		Watches(&corev1.Pod{}, handler.EnqueueRequestsFromMapFunc(list.runsForPod), builder.WithPredicates(kube.PodProgressed())).
		WithOptions(kube.ControllerOptions())
}

// runsForPod enqueues the runs on the claim of a server's pod. When the pod of another run changes, it
// enqueues the runs that wait for their turn, and the drills, which may have to give way.
func (list Lister) runsForPod(ctx context.Context, object client.Object) []reconcile.Request {
	pod, ok := object.(*corev1.Pod)
	if !ok || (podspec.WorldClaim(pod) == "" && !naming.IsRunPod(pod)) {
		return nil
	}
	all, err := list(ctx, pod.Namespace)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Could not list the runs to enqueue")
	}
	var requests []reconcile.Request
	for _, run := range all {
		if !run.Over() && (naming.IsRunPod(pod) && (run.Waiting() || run.Drill) || run.Status.ClaimName == podspec.WorldClaim(pod)) {
			requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(run)})
		}
	}
	return requests
}
