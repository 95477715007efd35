// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

const (
	// loginClaimTimeout limits the wait for the manager's response to a login claim, which asks
	// whether the player is already on another proxy. The manager can take 9 s if that proxy must
	// check whether its client is still alive.
	loginClaimTimeout = 11 * time.Second
	// loginClaimResendInterval is the interval at which the duplicate session check (the login
	// claim) is sent to the manager again while there is no response.
	loginClaimResendInterval = time.Second
	// evictionTimeout limits the liveness check and the disconnect of a duplicate session.
	evictionTimeout = 8 * time.Second
)

// precedence decides which session stays when a player logs in twice. The new session wins only if
// the player's identity is proven, by online mode or by a transfer ticket.
func precedence(player *player.Player, mode login.Mode) agentv1alpha1.Precedence {
	if mode == login.Online || player.Transferred() {
		return agentv1alpha1.Precedence_PRECEDENCE_NEWEST_WINS
	}
	return agentv1alpha1.Precedence_PRECEDENCE_OLDER_STAYS
}

// claimLogin checks with the manager that no other proxy has the same player, and then confirms the
// player on the roster. It returns the reason for a refusal, or nil. The channel API calls a login
// claim a Newcomer.
func (p *Proxy) claimLogin(ctx context.Context, player *player.Player, rule agentv1alpha1.Precedence) *protocol.Text {
	profile := player.Profile()
	claim := &agentv1alpha1.Newcomer{
		Id: uuid.NewString(), Player: &agentv1alpha1.Player{Uuid: profile.ID[:], Name: profile.Name}, Precedence: rule,
	}
	response, err := p.loginClaims.Do(ctx, channel.Request[agentv1alpha1.ProxyMessage, agentv1alpha1.NewcomerAnswer]{
		ID: claim.GetId(), Capability: agentv1alpha1.CapabilityNewcomers,
		Message: &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_Newcomer{Newcomer: claim}},
		Timeout: cmp.Or(p.config.loginClaimTimeout, loginClaimTimeout), ResendInterval: loginClaimResendInterval,
		OnDisconnect: channel.FailImmediately, Abort: player.Disconnecting(),
		// Confirm the player on the roster before the manager's next order is handled. That order
		// may evict the player, and handleEviction ignores unconfirmed players.
		OnResponse: func(response *agentv1alpha1.NewcomerAnswer) {
			if response.GetWay() == agentv1alpha1.Way_WAY_FREE {
				p.roster.confirm(player)
			}
		},
	})
	switch {
	case err == nil:
		return refusalReason(response)
	case errors.Is(err, channel.ErrAborted):
		return new(messages.Text(messages.LoginElsewhere))
	case errors.Is(err, channel.ErrTimeout):
		p.log.Info("login claim timed out; admitting the player without checking other proxies", "player", profile.Name)
	case errors.Is(err, channel.ErrUnavailable):
		// Without a manager, each proxy checks only its own players.
	default:
		return new(messages.Text(messages.LoginDuplicate, protocol.Plain(profile.Name)))
	}
	p.roster.confirm(player)
	return nil
}

// refusalReason returns the disconnect message if the manager found a duplicate session that takes
// precedence. It returns nil if the player may join.
func refusalReason(response *agentv1alpha1.NewcomerAnswer) *protocol.Text {
	switch response.GetWay() {
	case agentv1alpha1.Way_WAY_TAKEN:
		return new(messages.Text(messages.LoginDuplicate, protocol.Plain(response.GetName())))
	case agentv1alpha1.Way_WAY_OVERTAKEN:
		return new(messages.Text(messages.LoginElsewhere))
	case agentv1alpha1.Way_WAY_UNSPECIFIED, agentv1alpha1.Way_WAY_FREE, agentv1alpha1.Way_WAY_TRYING:
	}
	return nil
}

// handleEviction is called when a player logs in at another proxy. It reports to the manager
// whether this proxy has a session of the same player, and evicts that session if the order's
// precedence allows it. Logins that the manager has not confirmed yet are ignored, because the
// manager itself chooses between them.
func (p *Proxy) handleEviction(ctx context.Context, order *agentv1alpha1.MakeWay, send func(*agentv1alpha1.ProxyMessage)) {
	respond := func(way agentv1alpha1.Way, name string) {
		result := &agentv1alpha1.MakeWayResult{Id: order.GetId(), Way: way, Name: name}
		send(&agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_MakeWayResult{MakeWayResult: result}})
	}
	older := p.roster.findConfirmed(order.GetPlayer())
	if older == nil {
		respond(agentv1alpha1.Way_WAY_FREE, "")
		return
	}
	respond(agentv1alpha1.Way_WAY_TRYING, "")
	go func() {
		ctx, cancel := context.WithTimeout(ctx, evictionTimeout)
		defer cancel()
		if !p.roster.evict(ctx, older, order.GetPrecedence()) {
			respond(agentv1alpha1.Way_WAY_TAKEN, older.Profile().Name)
			return
		}
		respond(agentv1alpha1.Way_WAY_FREE, "")
	}()
}
