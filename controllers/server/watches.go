// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/throttle"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// workers is the number of concurrent reconciles, so that one slow Server does not delay the
// others.
const workers = 8

// SetupWithManager registers the controller. The wakes source enqueues the Servers that are
// affected by reports from agents and proxies, and the counts source those of which only the player count has changed.
func (r *Reconciler) SetupWithManager(ctx context.Context, mgr ctrl.Manager, wakes, counts source.Source) error {
	r.writes.interval, r.writes.pace = r.CountInterval, r.CountPace
	wakeDelay := func(request reconcile.Request) time.Duration { return r.wakeDelay(ctx, request.NamespacedName) }
	countDelay := func(request reconcile.Request) time.Duration { return r.countDelay(ctx, request.NamespacedName) }
	options := kube.ControllerOptions()
	options.MaxConcurrentReconciles = workers
	options.NewQueue = func(name string, limiter workqueue.TypedRateLimiter[reconcile.Request]) throttle.Queue {
		return r.newQueue(ctx, name, limiter)
	}
	err := ctrl.NewControllerManagedBy(mgr).
		For(&v1alpha1.Server{}, builder.WithPredicates(r.notOwnCountWrite())).
		Watches(&corev1.Pod{}, handler.EnqueueRequestsFromMapFunc(r.noteFinalOutput)).
		Watches(&corev1.Pod{}, handler.EnqueueRequestsFromMapFunc(serverForFilesPod)).
		Watches(&corev1.Pod{}, r.proxies.watch()).
		Watches(&corev1.PersistentVolumeClaim{}, handler.EnqueueRequestsFromMapFunc(serverForClaim)).
		Watches(&corev1.PersistentVolumeClaim{}, handler.EnqueueRequestsFromMapFunc(r.serversForExistingClaim)).
		Watches(&v1alpha1.ServerGroup{}, handler.EnqueueRequestsFromMapFunc(r.serversForGroup),
			builder.WithPredicates(predicate.Or(kube.SpecChanged(), restartAnnounced(), preferenceChanged(), freshStartAllowed()))).
		Watches(&v1alpha1.Network{}, handler.EnqueueRequestsFromMapFunc(r.serversForNetwork), builder.WithPredicates(kube.NetworkChanged())).
		Watches(&corev1.Node{}, handler.EnqueueRequestsFromMapFunc(r.startingWorlds), builder.WithPredicates(outageChanged())).
		Watches(&corev1.Node{}, handler.EnqueueRequestsFromMapFunc(r.serversWithCrashedSidecars), builder.WithPredicates(outageChanged())).
		WatchesRawSource(r.Assignments.Source(mgr.GetCache(), &handler.EnqueueRequestForObject{})).
		WatchesRawSource(throttle.MergeWakes(wakes, r.Clock, wakeDelay)).
		WatchesRawSource(throttle.MergeWakes(counts, r.Clock, countDelay)).
		WithOptions(options).
		Named("server").
		Complete(r.ByName(mgr.GetClient()))
	return kube.Wrap(err, "set up the server controller")
}

// notOwnCountWrite rejects the update in which this controller has written a new player count. If another
// writer has replaced that version instead, the write ends in a conflict, which has its own retry.
func (r *Reconciler) notOwnCountWrite() predicate.Predicate {
	return kube.Changed(func(before, after *v1alpha1.Server) bool {
		remembered := r.memories.Find(client.ObjectKeyFromObject(before))
		return remembered == nil || !ptr.Equal(remembered.replacing.Load(), &before.ResourceVersion) || !observe.OnlyNewCount(before, after)
	})
}

// restartAnnounced accepts a change of a group's announced restart, of which an agent may have to warn.
func restartAnnounced() predicate.Predicate {
	return kube.Changed(func(before, after *v1alpha1.ServerGroup) bool {
		return ptr.Deref(after.Status.Replicas, 0) == 1 && !before.Status.ScheduledRestart.AnnouncedTime.Equal(after.Status.ScheduledRestart.AnnouncedTime)
	})
}

// preferenceChanged accepts a change of the servers that a rollout prefers, of which the games learn.
func preferenceChanged() predicate.Predicate {
	return kube.Changed(func(before, after *v1alpha1.ServerGroup) bool { return !observe.SamePreference(before, after) })
}

// freshStartAllowed accepts the status with which an ordinal may get an empty world.
func freshStartAllowed() predicate.Predicate {
	return kube.Changed(func(before, after *v1alpha1.ServerGroup) bool {
		if slices.Equal(before.Status.Integrity.Records, after.Status.Integrity.Records) {
			return false
		}
		return !sets.New(losses.FreshStarts(before)...).HasAll(losses.FreshStarts(after)...)
	})
}

// serverForPod enqueues the Server with the pod's name. That Server owns the pod or waits for the name
// to become free.
func serverForPod(_ context.Context, pod client.Object) []reconcile.Request {
	return []reconcile.Request{{NamespacedName: client.ObjectKeyFromObject(pod)}}
}

// serverForFilesPod enqueues the Server that may wait for a files pod. One with an existing claim polls.
func serverForFilesPod(ctx context.Context, object client.Object) []reconcile.Request {
	pod, ok := object.(*corev1.Pod)
	if !ok || !naming.IsFilesPod(pod) {
		return nil
	}
	return serverForClaim(ctx, &corev1.PersistentVolumeClaim{Namespace: pod.Namespace, Name: podspec.FilesClaim(pod)})
}

// serverForClaim enqueues the Server that mounts a claim. It finds the Server by the claim's name,
// because a claim that a user created may lack the labels that identify the Server.
func serverForClaim(_ context.Context, claim client.Object) []reconcile.Request {
	group, ordinal, ok := naming.OrdinalOfDataClaim(claim.GetName())
	if !ok {
		return nil
	}
	name := naming.PersistentServerName(group, ordinal)
	return []reconcile.Request{{Namespace: claim.GetNamespace(), Name: name}}
}

// serversForExistingClaim enqueues the Servers that mount a claim of storage.existingClaims, or wait
// for it. Only the group that the claim belongs to can have such Servers.
func (r *Reconciler) serversForExistingClaim(ctx context.Context, object client.Object) []reconcile.Request {
	claim, ok := object.(*corev1.PersistentVolumeClaim)
	if !ok {
		return nil
	}
	var group v1alpha1.ServerGroup
	key := client.ObjectKey{Namespace: claim.Namespace, Name: naming.GroupOfClaim(claim)}
	if err := r.Client.Get(ctx, key, &group, client.UnsafeDisableDeepCopy); err != nil {
		return kube.RequestsFor[v1alpha1.Server](ctx, nil, client.IgnoreNotFound(err))
	}
	if len(group.Spec.Storage.ExistingClaims) == 0 && claim.Labels[v1alpha1.LabelWorldOf] == "" {
		return nil
	}
	servers, err := kube.ListGroupServers(ctx, r.Client, group.Namespace, group.Name)
	return kube.RequestsFor(ctx, slices.DeleteFunc(servers, func(server v1alpha1.Server) bool {
		return server.Spec.ClaimName != claim.Name && podspec.ExistingClaimOf(&group, server.Spec.Ordinal).Name != claim.Name
	}), err)
}

func (r *Reconciler) serversForGroup(ctx context.Context, group client.Object) []reconcile.Request {
	servers, err := kube.ListGroupServers(ctx, r.Client, group.GetNamespace(), group.GetName())
	return kube.RequestsFor(ctx, servers, err)
}

func (r *Reconciler) serversForNetwork(ctx context.Context, network client.Object) []reconcile.Request {
	servers, err := kube.ListNetworkServers(ctx, r.Client, network.GetNamespace(), network.GetName())
	return kube.RequestsFor(ctx, servers, err)
}
