// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"fmt"
	"strings"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// partyEvent is what became of a party.
type partyEvent struct {
	status.Event
	// party is the name of its first player, and note continues a sentence that names the sender.
	party, note string
}

// connectParty moves a plugin's party, and records an event on the plugin's group.
func (h *Handler) connectParty(ctx context.Context, sender serverInfo, request sessions.Request) {
	event := h.moveParty(ctx, request, func(response *agentv1alpha1.PluginResponse) { h.Sessions.Respond(request, response) })
	if event != nil {
		ref := playerSentRef(&sender.server, event.party, request.Ask.GetConnect().GetTo())
		event.RecordForPart(ctx, h.Events, &sender.group, ref, "a plugin "+event.note)
	}
}

// sendParty moves a party for kubectl spawnery send, and records an event on the destination's group.
func (h *Handler) sendParty(ctx context.Context, sender staffRequest) {
	event := h.moveParty(ctx, sender.Request, func(response *agentv1alpha1.PluginResponse) {
		h.Sessions.RespondCloud(sender.Request, &agentv1alpha1.CommandResponse{Result: response.GetResult(), Detail: response.GetDetail(), Party: response.GetParty()})
	})
	if event == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	to := sender.Cloud.GetMovePlayers().GetTo()
	if group, _, err := h.readGroup(ctx, sender, h.groupOf(ctx, sender, to)); err == nil && group != nil {
		event.RecordForPart(ctx, h.Events, group, sender.eventRef(fmt.Sprintf("sends{%s}.to{%s}", event.party, to)), "an administrator "+event.note)
	}
}

// moveParty moves a party, and responds once: with the result, or when the party begins to wait. The
// event is nil if the response was a refusal.
func (h *Handler) moveParty(ctx context.Context, request sessions.Request, respond func(*agentv1alpha1.PluginResponse)) *partyEvent {
	var waited *agentv1alpha1.PartyResult
	response := h.Players.MoveParty(ctx, request, func(waiting *agentv1alpha1.PluginResponse) {
		waited = waiting.GetParty()
		respond(waiting)
	})
	if waited == nil {
		respond(response)
	}
	switch _, to := request.Party(); {
	case response.GetParty() != nil:
		return describeMove(response.GetParty())
	case waited != nil:
		return &partyEvent{refusedEvent, firstName(waited), fmt.Sprintf("requested seats in %s for %s; the party waited but did "+
			"not get the seats: %s", to, describeParty(waited), response.GetDetail())}
	}
	return nil
}

func describeMove(result *agentv1alpha1.PartyResult) *partyEvent {
	parts := []string{fmt.Sprintf("sent %s to %s", describeParty(result), result.GetServer())}
	for _, member := range result.GetMembers() {
		if member.GetResult() != agentv1alpha1.Result_RESULT_DONE {
			parts = append(parts, fmt.Sprintf("%s did not arrive: %s", playerLabel(member.GetPlayer()), member.GetDetail()))
		}
	}
	return &partyEvent{playerSentEvent, firstName(result), strings.Join(parts, "; ")}
}

func describeParty(result *agentv1alpha1.PartyResult) string {
	return fmt.Sprintf("a party of %d with %s", len(result.GetMembers()), firstName(result))
}

func firstName(result *agentv1alpha1.PartyResult) string {
	return playerLabel(result.GetMembers()[0].GetPlayer())
}
