// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/limits"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// retryOnConflict handles a request again if the Server changed between the read and the patch.
// That is likely right after a retirement, when the Server's status is updated.
func retryOnConflict[Response any](handle func() (*Response, error)) (*Response, error) {
	var response *Response
	err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		var err error
		response, err = handle()
		return err
	})
	return response, err
}

// readServer returns a Server of the sender's network, with its group. If there is no such Server,
// it returns a NOT_FOUND response.
func (h *Handler) readServer(ctx context.Context, sender staffRequest, name string) (serverInfo, *agentv1alpha1.CloudAnswer, error) {
	var target serverInfo
	notFound := newCloudResponse(agentv1alpha1.Verdict_VERDICT_NOT_FOUND, fmt.Sprintf("there is no server %q in this network", name))
	err := h.Live.Get(ctx, client.ObjectKey{Namespace: sender.Proxy.Pod.Namespace, Name: name}, &target.server)
	if apierrors.IsNotFound(err) {
		return target, notFound, nil
	}
	if err != nil {
		return target, nil, fmt.Errorf("read server %s: %w", name, err)
	}
	group, groupNotFound, err := h.readGroup(ctx, sender, target.server.Spec.GroupRef.Name)
	if err != nil {
		return target, nil, err
	}
	if groupNotFound != nil || !kube.OwnedBy(&target.server, group.UID) {
		return target, notFound, nil
	}
	target.group = *group
	return target, nil, nil
}

// retireForStaff retires a server for a /cloud request. The server then accepts no new players and
// is deleted when it is empty.
func (h *Handler) retireForStaff(ctx context.Context, sender staffRequest, name string) (*agentv1alpha1.CloudAnswer, error) {
	target, notFound, err := h.readServer(ctx, sender, name)
	if err != nil || notFound != nil {
		return notFound, err
	}
	subject := limits.Server{Name: name, Group: target.group.Name, Size: sizeOf(&target.group)}
	if denial := subject.AdmitStaffRetire(); denial != nil {
		return h.denyStaff(ctx, sender, &target.group, "the retirement of "+name, denial), nil
	}
	if leavesForGood(&target.server, &target.group) {
		return newCloudResponse(agentv1alpha1.Verdict_VERDICT_DONE, name+" is already retiring or stopping"), nil
	}
	if err := h.setRetireReason(ctx, &target.server, v1alpha1.RetireRequested); err != nil {
		return nil, err
	}
	h.recordRetirement(ctx, sender, target, retiredEvent)
	return newCloudResponse(agentv1alpha1.Verdict_VERDICT_DONE, ""), nil
}

// unretireForStaff cancels a retirement that staff or a plugin requested. A retirement that the
// group's controller decided cannot be canceled, because the controller would retire the server
// again.
func (h *Handler) unretireForStaff(ctx context.Context, sender staffRequest, name string) (*agentv1alpha1.CloudAnswer, error) {
	target, notFound, err := h.readServer(ctx, sender, name)
	if err != nil || notFound != nil {
		return notFound, err
	}
	switch phase := target.server.Status.Phase; {
	case phase == v1alpha1.ServerDraining, phase == v1alpha1.ServerTerminating, phase == v1alpha1.ServerFailed, target.server.DeletionTimestamp != nil:
		return newCloudResponse(agentv1alpha1.Verdict_VERDICT_REFUSED, name+" is already stopping and cannot be unretired"), nil
	case target.server.Spec.RetireReason == v1alpha1.RetireNone:
		return newCloudResponse(agentv1alpha1.Verdict_VERDICT_DONE, name+" is not retired"), nil
	case target.server.Spec.RetireReason != v1alpha1.RetireRequested:
		return newCloudResponse(agentv1alpha1.Verdict_VERDICT_REFUSED, fmt.Sprintf(
			"%s cannot be unretired: it was retired by its group (%s), and the group would retire it again", name, target.server.Spec.RetireReason)), nil
	}
	if err := h.setRetireReason(ctx, &target.server, v1alpha1.RetireNone); err != nil {
		return nil, err
	}
	h.recordRetirement(ctx, sender, target, unretiredEvent)
	return newCloudResponse(agentv1alpha1.Verdict_VERDICT_DONE, ""), nil
}

func (h *Handler) recordRetirement(ctx context.Context, sender staffRequest, target serverInfo, event status.Event) {
	related := serverRef(&target.server, fmt.Sprintf("staff{%s}", sender.Cloud.GetBy().GetName()))
	event.RecordForPart(ctx, h.Events, &target.group, related, sender.displayName()+" requested this in the game")
}
