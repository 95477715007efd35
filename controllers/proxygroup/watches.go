// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/throttle"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// reconcileInterval returns the time between two reconciles that the proxies' reports trigger. Each
// proxy reports whenever a player joins or leaves.
func reconcileInterval(proxies int) time.Duration {
	return min(time.Duration(proxies)*25*time.Millisecond, time.Second)
}

// SetupWithManager registers the controller. The wakes source enqueues the groups that are affected
// by reports from proxies.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager, wakes source.Source) error {
	r.spacer = throttle.NewSpacer(r.Clock)
	err := ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.ProxyGroup{}, builder.WithPredicates(kube.SpecChanged())).
		Watches(&v1alpha1.ProxyGroup{}, kube.RecheckStatus()).
		Owns(&corev1.Pod{}).
		Owns(&corev1.Service{}).
		Owns(&policyv1.PodDisruptionBudget{}, builder.WithPredicates(kube.ChildChanged())).
		Watches(&corev1.Pod{}, kube.EnqueueFormerGroup()).
		Watches(&corev1.Service{}, kube.EnqueueFormerGroup()).
		Watches(&policyv1.PodDisruptionBudget{}, kube.EnqueueFormerGroup()).
		Watches(&v1alpha1.Network{}, handler.EnqueueRequestsFromMapFunc(r.groupsForNetwork), builder.WithPredicates(kube.NetworkChanged())).
		Watches(&v1alpha1.ServerGroup{}, handler.EnqueueRequestsFromMapFunc(r.groupsForServerGroup), builder.WithPredicates(kube.Changed(authenticationChanged))).
		WatchesRawSource(r.Externals.Source(mgr.GetCache(), handler.EnqueueRequestsFromMapFunc(r.allGroups), kube.CreatedOrDeleted())).
		Watches(&corev1.Node{}, handler.EnqueueRequestsFromMapFunc(r.allGroups), builder.WithPredicates(kube.NodeChanged())).
		WatchesRawSource(r.spacer.Source(wakes, throttle.Routine)).
		WithOptions(kube.ControllerOptions()).
		Named("proxygroup").
		Complete(r.spacer.Reconciler(r.ByName(mgr.GetClient())))
	return kube.Wrap(err, "set up the proxygroup controller")
}

// authenticationChanged accepts the updates that change the default drain timeout.
func authenticationChanged(before, after *v1alpha1.ServerGroup) bool {
	return authentication.InEffect(before).GameAuthenticates() != authentication.InEffect(after).GameAuthenticates()
}

func (r *Reconciler) groupsForNetwork(ctx context.Context, network client.Object) []reconcile.Request {
	groups, err := kube.ListProxyGroups(ctx, r.Client, network.GetNamespace(), network.GetName())
	return kube.RequestsFor(ctx, groups, err)
}

// groupsForServerGroup enqueues the ProxyGroups whose routing may reference the ServerGroup.
func (r *Reconciler) groupsForServerGroup(ctx context.Context, group client.Object) []reconcile.Request {
	serverGroup, ok := group.(*v1alpha1.ServerGroup)
	if !ok {
		return nil
	}
	groups, err := kube.ListProxyGroups(ctx, r.Client, serverGroup.Namespace, serverGroup.Spec.NetworkRef.Name)
	return kube.RequestsFor(ctx, groups, err)
}

// allGroups enqueues all ProxyGroups, because any of them may have or need a proxy on the changed
// node.
func (r *Reconciler) allGroups(ctx context.Context, _ client.Object) []reconcile.Request {
	var groups v1alpha1.ProxyGroupList
	err := r.Client.List(ctx, &groups)
	return kube.RequestsFor(ctx, groups.Items, err)
}
