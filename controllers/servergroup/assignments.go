// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/savedworlds"
)

// +kubebuilder:rbac:groups="",resources=configmaps,resourceNames=spawnery-assignments,verbs=get;patch
// +kubebuilder:rbac:groups=spawnery.cloud,resources=worldassignments,verbs=create

// inheritBatch limits the assignments that one reconcile creates.
const inheritBatch = 200

var inheritedEvent = status.Event{Reason: v1alpha1.EventWorldAssigned, Action: v1alpha1.EventActionCreate}

// inheritAssignments gives private worlds back to the members that they had before an uninstallation.
func (p *persistent) inheritAssignments(ctx context.Context) result.Outcome {
	r, memory := p.r, p.observed.memory
	if memory.hasInherited || !p.group.HasPrivateWorlds() || !r.Assignments.Available() {
		return result.Continue()
	}
	stored, err := observe.Get[corev1.ConfigMap](ctx, r.Live, "config map", client.ObjectKey{Namespace: p.group.Namespace, Name: savedworlds.ConfigMap})
	if stored == nil || stored.BinaryData[p.group.Name] == nil {
		memory.hasInherited = err == nil
		return result.FromError(err)
	}
	saved, err := savedworlds.Of(stored, p.group.Name)
	if err != nil {
		return result.Retry(err)
	}
	present, _, err := r.Assignments.ListWithClaims(ctx, r.Client, p.group)
	if missing := savedworlds.Missing(saved, present); err == nil && len(missing) > 0 {
		// The watch of the assignments brings the reconcile for the next batch.
		return result.FromError(p.createAssignments(ctx, missing[:min(len(missing), inheritBatch)]))
	}
	if err == nil {
		// An assignment that the owner deletes from now on must not come back.
		err = r.Client.Patch(ctx, stored, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"binaryData":{%q:null}}`, p.group.Name)), fieldOwner)
	}
	memory.hasInherited = err == nil
	return result.FromError(kube.Wrap(err, "remove the restored assignments from ConfigMap %s", savedworlds.ConfigMap))
}

func (p *persistent) createAssignments(ctx context.Context, assignments []v1alpha1.WorldAssignment) error {
	for i := range assignments {
		if err := p.r.Client.Create(ctx, &assignments[i], fieldOwner); client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("restore WorldAssignment %s from ConfigMap %s: %w", assignments[i].Name, savedworlds.ConfigMap, err)
		}
	}
	inheritedEvent.Record(ctx, p.r.Events, p.group, &assignments[0],
		fmt.Sprintf("restored this assignment and %d more from ConfigMap %s", len(assignments)-1, savedworlds.ConfigMap))
	return nil
}
