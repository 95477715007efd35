// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/retirement"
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
func (h *Handler) readServer(ctx context.Context, sender staffRequest, name string) (serverInfo, *agentv1alpha1.CommandResponse, error) {
	var target serverInfo
	notFound := newCloudResponse(agentv1alpha1.Result_RESULT_NOT_FOUND, fmt.Sprintf("there is no server %q in this network", name))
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

// retireForStaff retires or unretires a server for a /cloud request.
func (h *Handler) retireForStaff(ctx context.Context, sender staffRequest, name string, request retirement.Request) (*agentv1alpha1.CommandResponse, error) {
	target, notFound, err := h.readServer(ctx, sender, name)
	if err != nil || notFound != nil {
		return notFound, err
	}
	decision := retirement.Decide(request, &target.server, &target.group)
	switch {
	case decision.Denial != nil && request == retirement.Retire:
		return h.denyStaff(ctx, sender, &target.group, "the retirement of "+name, decision.Denial), nil
	case decision.Denial != nil:
		return newCloudResponse(agentv1alpha1.Result_RESULT_REFUSED, decision.Denial.Message), nil
	case decision.Next != retirement.StateOf(&target.server):
		if err := h.setRetirement(ctx, &target.server, decision.Next); err != nil {
			return nil, err
		}
		related := serverRef(&target.server, fmt.Sprintf("staff{%s}", sender.Cloud.GetBy().GetName()))
		eventFor(request).RecordForPart(ctx, h.Events, &target.group, related, sender.displayName()+" requested this in the game")
	}
	return newCloudResponse(agentv1alpha1.Result_RESULT_DONE, decision.Note), nil
}
