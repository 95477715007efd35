// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/memory"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/throttle"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// workers is the number of concurrent reconciles, so that one slow group does not delay the
// others.
const workers = 4

// runInterval returns the time between two reconciles for events of a group's runs. A reconcile reads every
// run, so an interval that grows with their number keeps the cost constant.
func runInterval(runs int) time.Duration {
	return min(time.Duration(runs)*250*time.Microsecond, 2*time.Second)
}

// SetupWithManager registers the controller. The wakes source enqueues the groups that are affected
// by reports from agents and proxies, and the seats source those in which only players have moved.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager, wakes, seats source.Source) error {
	r.limits.interval, r.limits.pace = r.CountInterval, r.CountPace
	r.spacer = throttle.NewSpacer(r.Clock)
	options := kube.ControllerOptions()
	options.MaxConcurrentReconciles = workers
	options.NewQueue = r.newQueue
	ofBackup := kube.EnqueueNamed(func(backup *v1alpha1.Backup) string { return backup.Spec.GroupRef.Name })
	ofRestore := kube.EnqueueNamed(func(restore *v1alpha1.Restore) string { return restore.Spec.GroupRef.Name })
	err := ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.ServerGroup{}, builder.WithPredicates(kube.SpecChanged())).
		Watches(&v1alpha1.ServerGroup{}, kube.RecheckStatus(), builder.WithPredicates(withoutResync())).
		Owns(&v1alpha1.Server{}, builder.WithPredicates(moreThanPlayersChanged())).
		Owns(&policyv1.PodDisruptionBudget{}, builder.WithPredicates(kube.ChildChanged())).
		Owns(&networkingv1.NetworkPolicy{}, builder.WithPredicates(kube.ChildChanged())).
		Owns(&corev1.Service{}).
		Watches(&corev1.Service{}, kube.EnqueueFormerGroup()).
		Watches(&v1alpha1.Server{}, kube.EnqueueFormerGroup()).
		Watches(&policyv1.PodDisruptionBudget{}, kube.EnqueueFormerGroup()).
		Watches(&networkingv1.NetworkPolicy{}, kube.EnqueueFormerGroup()).
		Watches(&corev1.Pod{}, handler.EnqueueRequestsFromMapFunc(groupForWaitingPod)).
		Watches(&corev1.Pod{}, kube.EnqueueNamed(groupOfFilesPod)).
		Watches(&corev1.Pod{}, kube.EnqueueNamed(groupOfTrial)).
		Watches(&corev1.Pod{}, handler.EnqueueRequestsFromMapFunc(r.persistentGroupOfPod), builder.WithPredicates(occupancyChanged())).
		Watches(&v1alpha1.ProxyGroup{}, handler.EnqueueRequestsFromMapFunc(r.groupsThatNeedProxies), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&v1alpha1.JoinRule{}, handler.EnqueueRequestsFromMapFunc(r.groupsForAllowlist)).
		Watches(&v1alpha1.ScaleBoost{}, kube.EnqueueNamed(func(boost *v1alpha1.ScaleBoost) string { return boost.Spec.GroupRef.Name })).
		Watches(&v1alpha1.Backup{}, r.spacer.Handler(ofBackup, throttle.Routine)).
		Watches(&v1alpha1.Restore{}, r.spacer.Handler(ofRestore, throttle.Routine), builder.WithPredicates(drillOrResult())).
		Watches(&v1alpha1.Network{}, handler.EnqueueRequestsFromMapFunc(r.groupsForNetwork), builder.WithPredicates(kube.NetworkChanged())).
		Watches(&corev1.Node{}, handler.EnqueueRequestsFromMapFunc(r.allGroups), builder.WithPredicates(kube.NodeChanged())).
		Watches(&corev1.PersistentVolumeClaim{}, handler.EnqueueRequestsFromMapFunc(groupOfClaim)).
		WatchesRawSource(r.Assignments.Source(mgr.GetCache(), kube.EnqueueNamed(func(a *v1alpha1.WorldAssignment) string { return a.Spec.GroupRef.Name }))).
		WatchesRawSource(throttle.MergeWakes(wakes, r.Clock, r.wakeDelay)).
		WatchesRawSource(throttle.MergeWakes(seats, r.Clock, r.seatsDelay)).
		WithOptions(options).
		Named("servergroup").
		Complete(r.spacer.Reconciler(r.ByName(mgr.GetClient())))
	return kube.Wrap(err, "set up the servergroup controller")
}

// ByName returns the reconciler that reads each group from a cache, and forgets the deleted ones. It makes
// no deep copy for the frequent reconciles of an Ephemeral group. They set its resource version, and change
// nothing that it shares with the cache.
func (r *Reconciler) ByName(cache client.Reader) reconcile.Reconciler {
	return memory.Reconciler(&r.memories, cache, func(ctx context.Context, group *v1alpha1.ServerGroup) (reconcile.Result, error) {
		if !group.IsEphemeral() {
			group = group.DeepCopy()
		}
		return r.Reconcile(ctx, group)
	}, client.UnsafeDisableDeepCopy)
}

// groupOfFilesPod names the group whose world an owner may be changing, so that it plans a new backup.
func groupOfFilesPod(pod *corev1.Pod) string {
	if !naming.IsFilesPod(pod) {
		return ""
	}
	return pod.Labels[v1alpha1.LabelWorldOf]
}

// moreThanPlayersChanged rejects the updates of a Server that change only status.players, and figures that
// the group does not read. That count repeats a report, which has already woken the group.
func moreThanPlayersChanged() predicate.Predicate {
	return kube.Changed(func(before, after *v1alpha1.Server) bool { return !observe.OnlyNewCount(before, after) })
}

// allGroups enqueues all ServerGroups, because any of them may have or need a server on the
// changed node.
func (r *Reconciler) allGroups(ctx context.Context, _ client.Object) []reconcile.Request {
	var groups v1alpha1.ServerGroupList
	err := r.Client.List(ctx, &groups, client.UnsafeDisableDeepCopy)
	return kube.RequestsFor(ctx, groups.Items, err)
}

func (r *Reconciler) groupsForNetwork(ctx context.Context, network client.Object) []reconcile.Request {
	groups, err := kube.ListServerGroups(ctx, r.Client, network.GetNamespace(), network.GetName())
	return kube.RequestsFor(ctx, groups, err)
}

// withoutResync accepts the updates of groups that are not reconciled periodically.
func withoutResync() predicate.Predicate {
	return kube.Changed(func(_, after *v1alpha1.ServerGroup) bool { return !after.IsEphemeral() })
}

// groupsThatNeedProxies enqueues the groups whose conditions depend on a ProxyGroup.
func (r *Reconciler) groupsThatNeedProxies(ctx context.Context, changed client.Object) []reconcile.Request {
	return r.groupsBeside(ctx, changed, func(group *v1alpha1.ServerGroup) bool {
		return group.Sleeps() || authentication.InEffect(group).GameAuthenticates()
	})
}

// groupsForAllowlist enqueues the groups with spec.expose, which an allowlist closes.
func (r *Reconciler) groupsForAllowlist(ctx context.Context, changed client.Object) []reconcile.Request {
	if rule, ok := changed.(*v1alpha1.JoinRule); !ok || rule.Spec.Type != v1alpha1.JoinRuleAllowlistOnly {
		return nil
	}
	return r.groupsBeside(ctx, changed, authentication.IsExposed)
}

// groupsBeside enqueues the matching groups in the namespace of an object.
func (r *Reconciler) groupsBeside(ctx context.Context, changed client.Object, matches func(*v1alpha1.ServerGroup) bool) []reconcile.Request {
	var groups v1alpha1.ServerGroupList
	err := r.Client.List(ctx, &groups, client.InNamespace(changed.GetNamespace()), client.UnsafeDisableDeepCopy)
	return kube.RequestsFor(ctx, slices.DeleteFunc(groups.Items, func(group v1alpha1.ServerGroup) bool { return !matches(&group) }), err)
}

// groupOfClaim enqueues the group whose world a claim may hold. A resting world has no Server that would
// notice a change.
func groupOfClaim(_ context.Context, object client.Object) []reconcile.Request {
	claim, ok := object.(*corev1.PersistentVolumeClaim)
	if !ok || naming.GroupOfClaim(claim) == "" {
		return nil
	}
	return []reconcile.Request{{Namespace: claim.Namespace, Name: naming.GroupOfClaim(claim)}}
}

// drillOrResult accepts drills, and other Restores once they may have reported the repository's ID.
func drillOrResult() predicate.Predicate {
	return predicate.NewPredicateFuncs(func(object client.Object) bool {
		restore, ok := object.(*v1alpha1.Restore)
		return ok && (restore.IsDrill() || restore.Status.Phase.Ended())
	})
}
