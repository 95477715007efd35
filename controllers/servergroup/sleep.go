// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// wakeRetryDelay replaces result.StaleCacheDelay before a wake, because a player is waiting.
const wakeRetryDelay = 50 * time.Millisecond

// sleepObservation is what a group with spec.sleep or spec.stoppedOrdinals depends on.
type sleepObservation struct {
	plan.Sleep
	proxyGroups []v1alpha1.ProxyGroup
}

// observeSleep reads what wants the group's worlds, and whether the proxies can wake them.
func (r *Reconciler) observeSleep(ctx context.Context, group *v1alpha1.ServerGroup, observed *observation) error {
	if !group.Sleeps() && len(group.Spec.StoppedOrdinals) == 0 {
		return nil
	}
	sleep := &observed.sleep
	for _, pod := range observed.pods {
		sleep.Pods = append(sleep.Pods, pod.Name)
	}
	if !group.Sleeps() {
		return nil
	}
	sleep.Awaited = r.Sessions.AwaitedWorlds(client.ObjectKeyFromObject(group))
	for i := range observed.objects {
		observed.servers[i].AwakeUntil = r.Sessions.Server(types.UID(observed.objects[i].Status.PodUID)).AwakeUntil
	}
	proxies, err := kube.ListProxyPods(ctx, r.Client, group.Namespace, group.Spec.NetworkRef.Name)
	if err != nil {
		return err
	}
	for i := range proxies {
		switch pod, state := &proxies[i], r.Sessions.Proxy(proxies[i].UID); {
		case pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded:
		case state.Pod.UID == "":
			sleep.UnknownProxies++
		case !slices.Contains(state.Capabilities, capabilityToWake(group)):
			sleep.OutdatedProxies = append(sleep.OutdatedProxies, pod.Name)
		}
	}
	slices.Sort(sleep.OutdatedProxies)
	sleep.proxyGroups, err = kube.ListProxyGroups(ctx, r.Client, group.Namespace, group.Spec.NetworkRef.Name)
	return err
}

// capabilityToWake returns what a proxy needs to wake the group's worlds.
func capabilityToWake(group *v1alpha1.ServerGroup) string {
	if group.HasPrivateWorlds() {
		return agentv1alpha1.CapabilityPrivateWorlds
	}
	return agentv1alpha1.CapabilitySleep
}

// recordAndCreate creates the planned Servers. If the group has status.worlds, it writes that field
// first, so that no stoppedAt remains for a world that runs, whichever write is lost afterwards. The
// write also happens if the cache shows no change, because it fails if the cache is stale.
func (r *Reconciler) recordAndCreate(ctx context.Context, group *v1alpha1.ServerGroup, observed observation, decided plan.Plan) result.Outcome {
	if len(decided.Create) == 0 || len(group.Status.Worlds)+len(decided.Worlds.Status) == 0 {
		return outcomeOfCreate(r.createAll(ctx, group, observed, decided))
	}
	if r.versions.Outdated(group) {
		return result.Wait(wakeRetryDelay, "", "")
	}
	status, version := group.Status, group.ResourceVersion
	status.Worlds, status.SleepingReplicas = decided.Worlds.Status, decided.Worlds.Sleeping
	switch err := kube.ApplyStatus(ctx, r.Client, fieldOwner, group, nil, &status); {
	case apierrors.IsConflict(err):
		return result.Wait(wakeRetryDelay, "", "")
	case err != nil:
		return result.Retry(err)
	}
	r.versions.RecordWrite(group, version)
	r.recordWorldEvents(ctx, group, group.Status.Worlds, status.Worlds)
	r.Metrics.RecordWorlds(group, status.Worlds, observed.now)
	group.Status = status
	return outcomeOfCreate(r.createAll(ctx, group, observed, decided))
}

// proxyDeleted accepts the deletion of a proxy pod, which may have kept the worlds awake.
func proxyDeleted() predicate.Predicate {
	deleted := predicate.NewPredicateFuncs(func(client.Object) bool { return false })
	deleted.DeleteFunc = func(e event.DeleteEvent) bool {
		return e.Object.GetLabels()[podspec.LabelRole] == string(podspec.RoleProxy)
	}
	return deleted
}

// sleepingGroups enqueues the groups with spec.sleep in the namespace of a proxy or a ProxyGroup.
func (r *Reconciler) sleepingGroups(ctx context.Context, changed client.Object) []reconcile.Request {
	var groups v1alpha1.ServerGroupList
	err := r.Client.List(ctx, &groups, client.InNamespace(changed.GetNamespace()), client.UnsafeDisableDeepCopy)
	return kube.RequestsFor(ctx, slices.DeleteFunc(groups.Items, func(group v1alpha1.ServerGroup) bool { return !group.Sleeps() }), err)
}
