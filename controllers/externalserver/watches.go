// SPDX-License-Identifier: Apache-2.0

package externalserver

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// SetupWithManager registers the controller. The wakes source enqueues the ExternalServers whose agents
// have reported a change.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager, wakes source.Source) error {
	ofChild := kube.EnqueueNamed(func(child client.Object) string { return naming.ExternalOf(child) })
	// Any of these objects may take or free a name.
	neighbours := handler.EnqueueRequestsFromMapFunc(r.externalsInNamespace)
	takesPlayers := kube.Changed(func(before, after client.Object) bool {
		return observe.TakesPlayers(before) != observe.TakesPlayers(after)
	})
	err := ctrl.NewControllerManagedBy(mgr).
		WatchesRawSource(r.Externals.Source(mgr.GetCache(), &handler.EnqueueRequestForObject{}, kube.SpecChanged())).
		WatchesRawSource(r.Externals.Source(mgr.GetCache(), kube.RecheckStatus())).
		WatchesRawSource(r.Externals.Source(mgr.GetCache(), neighbours, takesPlayers)).
		Watches(&corev1.Pod{}, ofChild).
		Watches(&networkingv1.NetworkPolicy{}, ofChild).
		Watches(&policyv1.PodDisruptionBudget{}, ofChild, builder.WithPredicates(kube.ChildChanged())).
		Watches(&v1alpha1.Network{}, neighbours, builder.WithPredicates(kube.NetworkChanged())).
		Watches(&v1alpha1.ServerGroup{}, neighbours, builder.WithPredicates(takesPlayers)).
		Watches(&v1alpha1.Server{}, neighbours, builder.WithPredicates(takesPlayers)).
		// A node has no namespace, so it wakes all ExternalServers.
		Watches(&corev1.Node{}, neighbours, builder.WithPredicates(kube.NodeChanged())).
		WatchesRawSource(wakes).
		WithOptions(kube.ControllerOptions()).
		Named("externalserver").
		Complete(r)
	return kube.Wrap(err, "set up the externalserver controller")
}

func (r *Reconciler) externalsInNamespace(ctx context.Context, changed client.Object) []reconcile.Request {
	if !r.Externals.Available() {
		return nil
	}
	var list v1alpha1.ExternalServerList
	err := r.Client.List(ctx, &list, client.InNamespace(changed.GetNamespace()), client.UnsafeDisableDeepCopy)
	return kube.RequestsFor(ctx, list.Items, err, "namespace", changed.GetNamespace())
}
