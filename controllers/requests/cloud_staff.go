// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/players/staff"
)

// staffEvents holds the event of each staff command. Its note follows the staff member's name.
var staffEvents = map[*staff.Command]struct {
	status.Event
	note func(text string, response *agentv1alpha1.CommandResponse) string
}{
	staff.Kick:     {status.Event{Reason: v1alpha1.EventPlayerKicked, Action: v1alpha1.EventActionKick}, kickNote},
	staff.Announce: {status.Event{Reason: v1alpha1.EventAnnounced, Action: v1alpha1.EventActionAnnounce}, announcementNote},
}

// runStaffCommand carries out a command, and records an event that names the staff member.
func (h *Handler) runStaffCommand(ctx context.Context, sender staffRequest, command *staff.Command, text string) *agentv1alpha1.CommandResponse {
	requestCtx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	// The Network is read first, so that nothing happens without a record.
	network, err := h.networkOf(requestCtx, sender)
	if err != nil {
		return newCloudResponse(agentv1alpha1.Result_RESULT_FAILED, fmt.Sprintf("nothing was done: %v", err))
	}
	response := h.Players.RunStaffCommand(requestCtx, sender.Request)
	if response.GetResult() != agentv1alpha1.Result_RESULT_DONE {
		return h.explainNotFound(ctx, sender, response)
	}
	if !command.OnePlayer {
		response.Unreached = append(response.Unreached, h.unknownProxies(ctx, sender)...)
	}
	event := staffEvents[command]
	note := sender.displayName() + " " + event.note(staff.Clean(text), response)
	// With the ID, the recorder does not merge events that have different texts.
	event.RecordForPart(ctx, h.Events, network, sender.eventRef(fmt.Sprintf("notices{%s}", sender.Cloud.GetId())), note)
	return response
}

// explainNotFound adds the proxies that could not be searched for a player.
func (h *Handler) explainNotFound(ctx context.Context, sender staffRequest, response *agentv1alpha1.CommandResponse) *agentv1alpha1.CommandResponse {
	if response.GetResult() == agentv1alpha1.Result_RESULT_NOT_FOUND {
		for _, unknown := range h.unknownProxies(ctx, sender) {
			response.Detail += "; " + unknown.GetDetail()
		}
	}
	return response
}

// unknownProxies names the running proxies of whose players the manager knows nothing, as after a change of the leader.
func (h *Handler) unknownProxies(ctx context.Context, sender staffRequest) []*agentv1alpha1.UnreachedPlayers {
	var pods corev1.PodList
	proxies := client.MatchingLabels{naming.LabelRole: string(naming.RoleProxy), naming.LabelNetwork: sender.Proxy.Network}
	if err := h.Client.List(ctx, &pods, client.InNamespace(sender.Proxy.Pod.Namespace), proxies, client.UnsafeDisableDeepCopy); err != nil {
		return []*agentv1alpha1.UnreachedPlayers{{Detail: "the proxies cannot be listed: " + err.Error()}}
	}
	var unknown []*agentv1alpha1.UnreachedPlayers
	for i := range pods.Items {
		pod := &pods.Items[i]
		if state := h.Players.Proxy(pod.UID); pod.Status.Phase == corev1.PodRunning && !state.Connected && state.Players == 0 {
			unknown = append(unknown, &agentv1alpha1.UnreachedPlayers{Detail: staff.NotConnected(pod.Name)})
		}
	}
	return unknown
}

func kickNote(reason string, response *agentv1alpha1.CommandResponse) string {
	verb := "kicked"
	if response.GetReached() == 0 {
		verb = "tried to kick"
	}
	note := fmt.Sprintf("%s %s in the game", verb, response.GetLocation().GetPlayer().GetName())
	if reason != "" {
		note += fmt.Sprintf(", with the reason %q", reason)
	}
	return note
}

func announcementNote(text string, response *agentv1alpha1.CommandResponse) string {
	players := response.GetReached()
	for _, missed := range response.GetUnreached() {
		players += missed.GetPlayers()
	}
	return fmt.Sprintf("announced in the game, to %d of %s: %q", response.GetReached(), staff.Who(nil, int(players)), text)
}
