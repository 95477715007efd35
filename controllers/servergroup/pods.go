// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// observePods lists the group's pods from the cache.
func (r *Reconciler) observePods(ctx context.Context, group *v1alpha1.ServerGroup, observed *observation) error {
	pods, err := r.Members.GroupPods(ctx, r.Client, group.Namespace, group.Name)
	if err != nil {
		return err
	}
	observed.pods = make(map[types.UID]*corev1.Pod, len(pods))
	for _, pod := range pods {
		observed.pods[pod.UID] = pod
	}
	return nil
}

// podView returns the state of the Server's pod. The state shows whether the pod is in the cache,
// or why it has not been created.
func (o observation) podView(server *v1alpha1.Server) model.PodState {
	if uid := types.UID(server.Status.PodUID); o.pods[uid] != nil {
		return model.PodObserved
	} else if uid != "" {
		return model.PodNotObserved
	}
	switch observe.HoldOf(server) {
	case catalogue.ForName:
		return model.PodNameInUse
	case catalogue.ForClaim:
		return model.PodClaimUnavailable
	case catalogue.ForBackup:
		return model.PodAwaitsBackup
	case catalogue.NoHold:
	}
	return model.PodNone
}

// readinessOf returns whether the Server's pod is known to be unready.
func (o observation) readinessOf(server *v1alpha1.Server) model.PodReadiness {
	if pod := o.pods[types.UID(server.Status.PodUID)]; pod != nil && !podstatus.Available(pod) {
		return model.PodNotReady
	}
	return model.PodReadyOrAbsent
}
