// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/retirement"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/players/staff"
)

// staffRequest is a /cloud request. The player who ran the command is called a staff member.
type staffRequest struct {
	sessions.Request
}

// displayName returns the staff member's name and UUID, for events.
func (s staffRequest) displayName() string {
	sender := s.Cloud.GetBy()
	if id, err := uuid.FromBytes(sender.GetUuid()); err == nil {
		return fmt.Sprintf("%s (%s)", sender.GetName(), id)
	}
	return sender.GetName()
}

// eventRef returns a reference to the proxy pod, for use as an event's related object. Its
// FieldPath names the staff member and the action, so that the event recorder does not merge
// different actions into one event.
func (s staffRequest) eventRef(fieldPath string) *corev1.ObjectReference {
	return &corev1.ObjectReference{
		APIVersion: "v1", Kind: "Pod", Namespace: s.Proxy.Pod.Namespace, Name: s.Proxy.Pod.Name, UID: s.Proxy.UID,
		FieldPath: fmt.Sprintf("players{%s}.%s", s.Cloud.GetBy().GetName(), fieldPath),
	}
}

// handleStaffRequest handles a /cloud request and sends the response.
func (h *Handler) handleStaffRequest(ctx context.Context, request sessions.Request) {
	sender := staffRequest{request}
	if request.Cloud.GetMovePlayers().GetParty() != nil {
		h.moves.Go(func() { h.sendParty(ctx, sender) })
		return
	}
	if request.Cloud.GetMovePlayers() != nil {
		h.moves.Go(func() { h.handleMove(ctx, sender) })
		return
	}
	if command, _, text := staff.FromChannel(request.Cloud); command != nil {
		h.moves.Go(func() { h.Sessions.RespondCloud(request, h.runStaffCommand(ctx, sender, command, text)) })
		return
	}
	requestCtx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, err := h.dispatchStaffRequest(requestCtx, sender)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Could not handle a /cloud request",
			"namespace", request.Proxy.Pod.Namespace, "proxy", request.Proxy.Pod.Name, "player", request.Cloud.GetBy().GetName())
		response = newCloudResponse(agentv1alpha1.Result_RESULT_FAILED, failureDetail(err))
	}
	h.Sessions.RespondCloud(request, response)
}

func (h *Handler) dispatchStaffRequest(ctx context.Context, sender staffRequest) (*agentv1alpha1.CommandResponse, error) {
	switch body := sender.Cloud.GetRequest().(type) {
	case *agentv1alpha1.CommandRequest_ScaleGroup:
		return h.boostForStaff(ctx, sender, body.ScaleGroup, v1alpha1.BoostExact)
	case *agentv1alpha1.CommandRequest_StartServers:
		return h.boostForStaff(ctx, sender, body.StartServers, v1alpha1.BoostAdd)
	case *agentv1alpha1.CommandRequest_ResetGroup:
		return h.endBoostsForStaff(ctx, sender, body.ResetGroup.GetGroup(), v1alpha1.BoostExact)
	case *agentv1alpha1.CommandRequest_StopBoosts:
		return h.endBoostsForStaff(ctx, sender, body.StopBoosts.GetGroup(), "")
	case *agentv1alpha1.CommandRequest_RetireServer:
		return retryOnConflict(func() (*agentv1alpha1.CommandResponse, error) {
			return h.retireForStaff(ctx, sender, body.RetireServer.GetServer(), retirement.Retire)
		})
	case *agentv1alpha1.CommandRequest_UnretireServer:
		return retryOnConflict(func() (*agentv1alpha1.CommandResponse, error) {
			return h.retireForStaff(ctx, sender, body.UnretireServer.GetServer(), retirement.Unretire)
		})
	case *agentv1alpha1.CommandRequest_AssignWorld:
		return h.assignForStaff(ctx, sender, body.AssignWorld)
	case *agentv1alpha1.CommandRequest_AddRule, *agentv1alpha1.CommandRequest_RemoveRule, *agentv1alpha1.CommandRequest_IdentifyBan:
		return h.changeRules(ctx, sender)
	case *agentv1alpha1.CommandRequest_NamePlayers:
		return h.Players.ListPlayers(sender.Request), nil
	case *agentv1alpha1.CommandRequest_FindPlayer:
		return h.explainNotFound(ctx, sender, h.Players.FindPlayer(sender.Request)), nil
	}
	return newCloudResponse(agentv1alpha1.Result_RESULT_MALFORMED, unsupportedRequest), nil
}

func newCloudResponse(verdict agentv1alpha1.Result, detail string) *agentv1alpha1.CommandResponse {
	return &agentv1alpha1.CommandResponse{Result: verdict, Detail: detail}
}

// readGroup returns a group of the sender's network. If there is no such group, it returns a
// NOT_FOUND response.
func (h *Handler) readGroup(ctx context.Context, sender staffRequest, name string) (*v1alpha1.ServerGroup, *agentv1alpha1.CommandResponse, error) {
	group, err := observe.Get[v1alpha1.ServerGroup](ctx, h.Live, "group", client.ObjectKey{Namespace: sender.Proxy.Pod.Namespace, Name: name})
	if err != nil {
		return nil, nil, err
	}
	if group == nil || group.Spec.NetworkRef.Name != sender.Proxy.Network {
		return nil, newCloudResponse(agentv1alpha1.Result_RESULT_NOT_FOUND, fmt.Sprintf("there is no group %q in this network", name)), nil
	}
	return group, nil, nil
}

// findDestination is like readGroup, but also accepts an ExternalServer.
func (h *Handler) findDestination(ctx context.Context, sender staffRequest, name string) (*agentv1alpha1.CommandResponse, error) {
	externals, err := h.Externals.List(ctx, h.Client, sender.Proxy.Pod.Namespace, sender.Proxy.Network)
	if err != nil || slices.ContainsFunc(externals, func(external v1alpha1.ExternalServer) bool { return external.Name == name }) {
		return nil, err
	}
	_, notFound, err := h.readGroup(ctx, sender, name)
	return notFound, err
}

// denyStaff builds the response to a denied /cloud request. It records an event unless the
// request is malformed.
func (h *Handler) denyStaff(
	ctx context.Context, sender staffRequest, group *v1alpha1.ServerGroup, description string, denial *requestrules.Denial,
) *agentv1alpha1.CommandResponse {
	if denial.Cause == requestrules.Malformed {
		return newCloudResponse(agentv1alpha1.Result_RESULT_MALFORMED, denial.Message)
	}
	refusedEvent.RecordForPart(ctx, h.Events, group, sender.eventRef(fmt.Sprintf("asks{%s}.refused{%s}", description, denial.Cause)),
		fmt.Sprintf("%s requested %s in the game: %s", sender.displayName(), description, denial.Message))
	return newCloudResponse(agentv1alpha1.Result_RESULT_REFUSED, denial.Message)
}

// handleMove moves players and responds within requestTimeout. Moving many players may take longer.
// Such a move continues after the response is sent.
func (h *Handler) handleMove(ctx context.Context, sender staffRequest) {
	responseCtx, stop := context.WithTimeout(ctx, requestTimeout)
	defer stop()
	if sender.Cloud.GetMovePlayers().GetPlayer() != nil {
		h.Sessions.RespondCloud(sender.Request, h.movePlayers(responseCtx, sender))
		return
	}
	cancelEarlyResponse := context.AfterFunc(responseCtx, func() {
		h.Sessions.RespondCloud(sender.Request, newCloudResponse(agentv1alpha1.Result_RESULT_DONE,
			"players are being moved, which takes up to a minute; /glist shows where they are"))
	})
	moveCtx, cancel := context.WithTimeout(ctx, bulkMoveTimeout)
	defer cancel()
	if response := h.movePlayers(moveCtx, sender); cancelEarlyResponse() {
		h.Sessions.RespondCloud(sender.Request, response)
	}
}

// movePlayers moves players and records an event that names the staff member.
func (h *Handler) movePlayers(ctx context.Context, sender staffRequest) *agentv1alpha1.CommandResponse {
	response, moved := h.Players.MovePlayers(ctx, sender.Request)
	if len(moved) == 0 {
		return response
	}
	// Record the event even if the request has timed out.
	eventCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	to := sender.Cloud.GetMovePlayers().GetTo()
	subject, err := h.eventSubject(eventCtx, sender, to)
	if err != nil {
		return response
	}
	players := playerLabel(moved[0])
	if len(moved) > 1 {
		players = fmt.Sprintf("%d players", len(moved))
	}
	playerSentEvent.RecordForPart(eventCtx, h.Events, subject, sender.eventRef(fmt.Sprintf("sends{%s}.to{%s}", players, to)), fmt.Sprintf("%s sent %s to %s in the game", sender.displayName(), players, to))
	return response
}

// eventSubject returns the object that gets the event of a move. This is the destination's group, or
// the Network if the destination is an ExternalServer.
func (h *Handler) eventSubject(ctx context.Context, sender staffRequest, destination string) (client.Object, error) {
	group, notFound, err := h.readGroup(ctx, sender, h.groupOf(ctx, sender, destination))
	if notFound == nil {
		return group, err
	}
	return h.networkOf(ctx, sender)
}

func (h *Handler) networkOf(ctx context.Context, sender staffRequest) (*v1alpha1.Network, error) {
	var network v1alpha1.Network
	err := h.Client.Get(ctx, client.ObjectKey{Namespace: sender.Proxy.Pod.Namespace, Name: sender.Proxy.Network}, &network)
	return &network, kube.Wrap(err, "read network %s", sender.Proxy.Network)
}

// groupOf returns the group of the server with the given name. If there is no such server, the name
// is assumed to be a group's name and is returned unchanged.
func (h *Handler) groupOf(ctx context.Context, sender staffRequest, name string) string {
	var server v1alpha1.Server
	if err := h.Live.Get(ctx, client.ObjectKey{Namespace: sender.Proxy.Pod.Namespace, Name: name}, &server); err == nil {
		return server.Spec.GroupRef.Name
	}
	return name
}
