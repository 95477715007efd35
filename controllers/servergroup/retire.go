// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/retirement"
)

// retire sets the retire reason of each server. An error for one server does not stop the others.
func (r *Reconciler) retire(ctx context.Context, group *v1alpha1.ServerGroup, observed observation, actions []model.Action) result.Outcome {
	outcomes := make([]result.Outcome, 0, len(actions))
	for _, action := range actions {
		if server := observed.findServer(action.Name); server != nil {
			outcomes = append(outcomes, r.setRetireReason(ctx, group, observed, server, action.Reason, action.Note))
		}
	}
	return result.Join(outcomes...)
}

// unretire removes the retire reason of each server. The Server controller then decides whether the
// server can accept players again. A server whose retirement was also requested stays retired.
func (r *Reconciler) unretire(ctx context.Context, group *v1alpha1.ServerGroup, observed observation, actions []model.Action) result.Outcome {
	outcomes := make([]result.Outcome, 0, len(actions))
	for _, action := range actions {
		server := observed.findServer(action.Name)
		if server == nil {
			continue
		}
		reason, note := v1alpha1.RetireNone, action.Note
		if retirement.StateOf(server).Kept {
			reason, note = v1alpha1.RetireRequested, server.Name+" stays retired, because a user or a plugin also requested its retirement"
		}
		outcomes = append(outcomes, r.setRetireReason(ctx, group, observed, server, reason, note))
	}
	return result.Join(outcomes...)
}

// setRetireReason sets or removes spec.retireReason and records an event. If the Server has changed
// since the decision, the patch fails and the group is reconciled again.
func (r *Reconciler) setRetireReason(
	ctx context.Context, group *v1alpha1.ServerGroup, observed observation, server *v1alpha1.Server, reason v1alpha1.RetireReason, note string,
) result.Outcome {
	var value any // null removes the field
	event := unretiredEvent
	if reason != v1alpha1.RetireNone {
		value, event = reason, retiredEvent
	}
	patch := kube.MergePatch{
		"metadata": map[string]any{"uid": server.UID, "resourceVersion": server.ResourceVersion},
		"spec":     map[string]any{"retireReason": value},
	}
	observed.memory.writes.ExpectRetire(server.UID, reason, observed.now)
	err := r.Client.Patch(ctx, server.DeepCopy(), patch, fieldOwner)
	if err != nil && kube.IsRejected(err) {
		observed.memory.writes.CancelRetire(server.UID)
	}
	switch {
	case apierrors.IsConflict(err):
		return result.Wait(result.StaleCacheDelay, "", "")
	case client.IgnoreNotFound(err) != nil:
		return result.Retry(fmt.Errorf("patch the retireReason of server %s: %w", server.Name, err))
	}
	event.Record(ctx, r.Events, group, server, note)
	return result.Continue()
}

// findServer returns the observed Server with the given name, or nil.
func (o *observation) findServer(name string) *v1alpha1.Server {
	for i := range o.objects {
		if o.objects[i].Name == name {
			return o.objects[i]
		}
	}
	return nil
}
