// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"bytes"
	"context"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// switchTimeout limits the wait for the manager, which gives another proxy 9 s to answer.
const switchTimeout = 10 * time.Second

// Switches finds the session that a login of the upstream proxy continues, on this proxy or another.
type Switches struct {
	Roster  *Roster
	Manager *Manager
}

// Offer returns the session that a login continues, or the reason to refuse it. Both are nil if the
// login is not a switch, or if no manager can say.
func (s Switches) Offer(ctx context.Context, profile protocol.Profile, login *agentv1alpha1.UpstreamSwitch) (*ticket.Ticket, *protocol.Text) {
	who := &agentv1alpha1.Player{Uuid: profile.ID[:], Name: profile.Name}
	if older := s.Roster.FindConfirmed(who); older != nil {
		return openHandover(ctx, offerSwitch(ctx, older, who, login))
	}
	// With this precedence, a proxy that does not know switches keeps its player.
	claim := &agentv1alpha1.LoginClaim{Id: uuid.NewString(), Player: who, Precedence: agentv1alpha1.Precedence_PRECEDENCE_OLDER_STAYS, UpstreamSwitch: login}
	response, err := s.Manager.Do(ctx, Request{
		ID:      claim.GetId(),
		Message: &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_LoginClaim{LoginClaim: claim}},
		Timeout: switchTimeout, ResendInterval: resendInterval, OnDisconnect: channel.FailImmediately,
	})
	if err != nil {
		return nil, nil
	}
	return openHandover(ctx, response.GetLoginClaimResponse().GetHandover())
}

// offerSwitch returns the answer of an older session, or nil if the login does not continue it.
func offerSwitch(ctx context.Context, older *player.Player, who *agentv1alpha1.Player, login *agentv1alpha1.UpstreamSwitch) *agentv1alpha1.Handover {
	if id := older.Profile().ID; !bytes.Equal(id[:], who.GetUuid()) {
		return nil
	}
	answer := older.OfferSwitch(ctx, login.GetGroup(), login.GetAddress())
	if answer == nil {
		return nil
	}
	t := answer.Ticket
	if t == nil {
		t = &ticket.Ticket{Reason: answer.Refusal}
	}
	encoded, err := t.Encode()
	if err != nil {
		logr.FromContextOrDiscard(ctx).Error(err, "cannot hand a session over; treating the login as a second one")
		return nil
	}
	return &agentv1alpha1.Handover{Ticket: encoded, Final: answer.Refusal != nil}
}

func switchResult(id string, handover *agentv1alpha1.Handover) *agentv1alpha1.ProxyMessage {
	result := &agentv1alpha1.EvictSessionResponse{Id: id, Result: agentv1alpha1.LoginClaimResult_LOGIN_CLAIM_RESULT_FREE, Handover: handover}
	if handover != nil {
		result.Result = agentv1alpha1.LoginClaimResult_LOGIN_CLAIM_RESULT_TAKEN
	}
	return &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_EvictSessionResponse{EvictSessionResponse: result}}
}
