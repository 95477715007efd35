// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/owned"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/pdb"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// protect prevents node drains and autoscalers from evicting occupied servers. A server with an
// unknown player count is occupied. protect also runs when the Network is missing, because the
// servers keep their players.
func (r *Reconciler) protect(ctx context.Context, group *v1alpha1.ServerGroup, observed observation) result.Outcome {
	due, err := observed.memory.budget.Reconcile(ctx, r.clients(), pdb.Group{
		Pods:   observed.podOccupancies(),
		Budget: func(occupied int32) *policyv1.PodDisruptionBudget { return podspec.BuildServerBudget(group, occupied) },
	}, observed.now)
	if err != nil {
		return kube.OutcomeOfWrite(err, v1alpha1.ReasonBudgetRefused)
	}
	if wait := result.Soonest(due, result.Until(observed.nextVacancy(), observed.now)); wait > 0 {
		return result.Wait(wait, "", "")
	}
	return result.Continue()
}

// podOccupancies marks each pod as Occupied (protected from eviction) or Vacant. A pod without a
// Server keeps the value in its labels, because its players are unknown.
func (o observation) podOccupancies() []pdb.Pod {
	occupancies := map[types.UID]naming.Occupancy{}
	for i := range o.objects {
		occupancies[types.UID(o.objects[i].Status.PodUID)] = o.occupancyOf(&o.servers[i])
	}
	pods := make([]pdb.Pod, 0, len(o.pods))
	for uid, pod := range o.pods {
		occupancy, known := occupancies[uid]
		if !known {
			occupancy = naming.OccupancyOf(pod)
		}
		pods = append(pods, pdb.Pod{Pod: pod, Occupancy: occupancy})
	}
	return pods
}

// occupancyOf also protects a world that players wait for, because a second start can outlast their wait.
// A world that is being saved or upgraded has no players, but an eviction could leave it half written.
// An upgrade is reported only after it has begun, so a world is protected throughout its first start.
func (o observation) occupancyOf(server *model.Server) naming.Occupancy {
	wanted := !server.Leaving() && server.Phase != v1alpha1.ServerFailed
	opensWorld := server.Ordinal != model.NoOrdinal && server.Phase != v1alpha1.ServerReady && server.ReadySince.IsZero()
	if wanted && (opensWorld || slices.Contains(o.awaited, server.Name)) || server.Writing || server.Occupied(o.now) {
		return naming.Occupied
	}
	return naming.Vacant
}

// nextVacancy returns the earliest time at which an occupied server will count as empty if no new
// report arrives.
func (o observation) nextVacancy() time.Time {
	var first time.Time
	for i := range o.servers {
		first = model.Earliest(first, o.servers[i].ClearsAt(o.now))
	}
	return first
}

// occupancyChanged accepts the pod updates after which the budget or the pod's marks may be wrong, such as
// the removal of the label by hand.
func occupancyChanged() predicate.Predicate {
	return kube.Changed(func(before, after *corev1.Pod) bool {
		was := naming.OccupancyOf(before)
		return naming.HasOccupancy(before, was) != naming.HasOccupancy(after, was)
	})
}

// persistentGroupOfPod enqueues the group of a server's pod, unless that group has a resync.
func (r *Reconciler) persistentGroupOfPod(ctx context.Context, pod client.Object) []reconcile.Request {
	var group v1alpha1.ServerGroup
	key := client.ObjectKey{Namespace: pod.GetNamespace(), Name: pod.GetLabels()[naming.LabelGroup]}
	if pod.GetLabels()[naming.LabelRole] != string(naming.RoleServer) ||
		r.Client.Get(ctx, key, &group, client.UnsafeDisableDeepCopy) != nil || group.IsEphemeral() {
		return nil
	}
	return []reconcile.Request{{NamespacedName: key}}
}

func (r *Reconciler) clients() owned.Clients {
	return owned.Clients{Client: r.Client, Live: r.Live, Owner: fieldOwner}
}
