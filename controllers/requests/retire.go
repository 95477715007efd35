// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/retirement"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
)

// retire retires the server that sent the request. The server then accepts no new players and is
// deleted when it is empty. It reads the Server itself, so that it can be retried after a conflict.
func (h *Handler) retire(ctx context.Context, request sessions.Request) (*agentv1alpha1.PluginResponse, error) {
	sender, err := h.readSender(ctx, request)
	if err != nil {
		return nil, err
	}
	subject := requestrules.Server{
		Name: sender.server.Name, Group: sender.group.Name, Size: sizeOf(&sender.group), Phase: phaseOf(&sender.server),
		ReadySince: model.FromAPITime(sender.server.Status.ReadySince),
	}
	if denial := subject.AdmitRetire(h.Clock.Now()); denial != nil {
		return h.deny(ctx, sender, "its retirement", denial), nil
	}
	next := retirement.Decide(retirement.Retire, &sender.server, &sender.group).Next
	if next == retirement.StateOf(&sender.server) {
		return newResponse(agentv1alpha1.Result_RESULT_DONE, ""), nil
	}
	if err := h.setRetirement(ctx, &sender.server, next); err != nil {
		return nil, err
	}
	retiredEvent.Record(ctx, h.Events, &sender.group, &sender.server, "a plugin of this server requested its retirement")
	return newResponse(agentv1alpha1.Result_RESULT_DONE, ""), nil
}

// setRetirement writes a Server's retirement, and removes the annotations with the given keys. The
// patch fails if the Server has changed since it was read.
func (h *Handler) setRetirement(ctx context.Context, server *v1alpha1.Server, next retirement.State, remove ...string) error {
	// In a merge patch, null removes a field.
	var reason any
	if next.Reason != v1alpha1.RetireNone {
		reason = next.Reason
	}
	annotations := map[string]any{v1alpha1.AnnotationKeepRetired: nil}
	if next.Kept {
		annotations[v1alpha1.AnnotationKeepRetired] = "true"
	}
	for _, key := range remove {
		annotations[key] = nil
	}
	patch := kube.MergePatch{
		"metadata": map[string]any{"uid": server.UID, "resourceVersion": server.ResourceVersion, "annotations": annotations},
		"spec":     map[string]any{"retireReason": reason},
	}
	return kube.Wrap(h.Client.Patch(ctx, server.DeepCopy(), patch, fieldOwner), "patch the retireReason of server %s", server.Name)
}

// phaseOf returns the Server's phase in the form that package requestrules uses. A retired or
// deleted Server counts as leaving.
func phaseOf(server *v1alpha1.Server) requestrules.Phase {
	if server.Spec.RetireReason != v1alpha1.RetireNone || server.DeletionTimestamp != nil {
		return requestrules.Leaving
	}
	switch server.Status.Phase {
	case v1alpha1.ServerReady:
		return requestrules.Serving
	case v1alpha1.ServerRetiring, v1alpha1.ServerDraining, v1alpha1.ServerTerminating, v1alpha1.ServerFailed:
		return requestrules.Leaving
	case v1alpha1.ServerPending, v1alpha1.ServerStarting:
	}
	return requestrules.Starting
}
