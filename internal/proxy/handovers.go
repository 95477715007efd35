// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/uuid"
	"k8s.io/utils/clock"
	"k8s.io/utils/lru"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
)

const (
	// handoverTimeout limits the wait for the manager's response about a handover.
	handoverTimeout = 2 * time.Second
	// maxLocalHandovers limits the proxy's own copies. The oldest is dropped first.
	maxLocalHandovers = 1 << 12
)

// handovers carries a player's state across a failover of the upstream proxy. The manager stores
// it, because Velocity drops cookie responses while a player has no server (69ee655,
// ClientPlaySessionHandler). While no manager responds, a proxy knows only its own handovers.
type handovers struct {
	clock   clock.PassiveClock
	tracker *channel.Tracker[agentv1alpha1.ProxyMessage, agentv1alpha1.HandoverAnswer]
	local   *lru.Cache // uuid.UUID → localHandover
}

type localHandover struct {
	content *agentv1alpha1.Handover
	expires time.Time
}

func newHandovers(clk clock.WithTicker) *handovers {
	return &handovers{
		clock: clk, tracker: channel.NewTracker[agentv1alpha1.ProxyMessage, agentv1alpha1.HandoverAnswer](clk), local: lru.New(maxLocalHandovers),
	}
}

// Continue implements session.Handovers.
func (h *handovers) Continue(ctx context.Context, player uuid.UUID, t ticket.Ticket) {
	h.put(ctx, player, t, &agentv1alpha1.Handover{})
}

// Refuse implements session.Handovers.
func (h *handovers) Refuse(ctx context.Context, player uuid.UUID, reason protocol.Text) {
	h.put(ctx, player, ticket.Ticket{Reason: &reason}, &agentv1alpha1.Handover{Final: true})
}

func (h *handovers) put(ctx context.Context, player uuid.UUID, t ticket.Ticket, content *agentv1alpha1.Handover) {
	var err error
	if content.Ticket, err = t.Encode(); err == nil {
		h.local.Add(player, localHandover{content, h.clock.Now().Add(content.Lifetime())})
		request := &agentv1alpha1.PutHandover{Id: uuid.NewString(), Uuid: player[:], Handover: content}
		_, err = h.request(ctx, request.GetId(), &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_PutHandover{PutHandover: request}})
	}
	if err != nil {
		logr.FromContextOrDiscard(ctx).Info("cannot store a handover; other proxies will treat the player as new", "cause", err.Error())
	}
}

// take returns the session that a login continues, or the reason to refuse it. Both are nil for a
// new player.
func (h *handovers) take(ctx context.Context, player uuid.UUID) (*ticket.Ticket, *protocol.Text) {
	request := &agentv1alpha1.TakeHandover{Id: uuid.NewString(), Uuid: player[:]}
	response, err := h.request(ctx, request.GetId(), &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_TakeHandover{TakeHandover: request}})
	content, own := response.GetHandover(), h.takeLocal(player)
	if err != nil {
		content = own
	}
	if content == nil {
		return nil, nil
	}
	t, err := ticket.Decode(content.GetTicket())
	if err != nil {
		logr.FromContextOrDiscard(ctx).Error(err, "ignoring an invalid handover")
		return nil, nil
	}
	if content.GetFinal() {
		return nil, t.Reason
	}
	return t, nil
}

func (h *handovers) takeLocal(player uuid.UUID) *agentv1alpha1.Handover {
	cached, _ := h.local.Get(player)
	own, found := cached.(localHandover)
	if !found || !h.clock.Now().Before(own.expires) {
		return nil
	}
	if !own.content.GetFinal() {
		h.local.Remove(player)
	}
	return own.content
}

func (h *handovers) request(ctx context.Context, id string, message *agentv1alpha1.ProxyMessage) (*agentv1alpha1.HandoverAnswer, error) {
	return h.tracker.Do(ctx, channel.Request[agentv1alpha1.ProxyMessage, agentv1alpha1.HandoverAnswer]{
		ID: id, Capability: agentv1alpha1.CapabilityHandovers, Message: message,
		Timeout: handoverTimeout, ResendInterval: ticketResendInterval, OnDisconnect: channel.FailAtResend,
	})
}

// available reports whether another proxy can get a handover.
func (h *handovers) available() bool {
	return h.tracker.Check(agentv1alpha1.CapabilityHandovers) == nil
}
