// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"context"
	"slices"

	policyv1 "k8s.io/api/policy/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/owned"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/pdb"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// protect prevents node drains and autoscalers from evicting proxies that may have players. A
// cordoned proxy is not protected, so it never blocks a node drain. A spared proxy is protected until
// its node is leaving. protect also runs when the Network is missing, because the proxies keep their players.
func (r *Reconciler) protect(ctx context.Context, group *v1alpha1.ProxyGroup, observed observation, decided plan) result.Outcome {
	due, err := observed.memory.budget.Reconcile(ctx, r.clients(), pdb.Group{
		Pods:   observed.occupancies(decided),
		Budget: func(occupied int32) *policyv1.PodDisruptionBudget { return podspec.BuildProxyBudget(group, occupied) },
	}, observed.now)
	if err == nil && due > 0 {
		return result.Wait(due, "", "")
	}
	return kube.OutcomeOfWrite(err, v1alpha1.ReasonBudgetRefused)
}

// occupancies marks each pod as Occupied (protected from eviction) or Vacant. A pod that this plan
// cordons is already Vacant, unless it is spared.
func (o observation) occupancies(decided plan) []pdb.Pod {
	pods := make([]pdb.Pod, 0, len(o.pods))
	for _, pod := range o.pods {
		member := o.proxyOf(pod)
		occupancy := naming.Vacant
		stays := member.state == stateServing && !decided.cordons(pod.Name)
		if member.players != 0 && (stays || slices.Contains(decided.spared, pod.Name)) {
			occupancy = naming.Occupied
		}
		pods = append(pods, pdb.Pod{Pod: pod.Pod, Occupancy: occupancy})
	}
	return pods
}

func (r *Reconciler) clients() owned.Clients {
	return owned.Clients{Client: r.Client, Live: r.Live, Owner: fieldOwner}
}
