// SPDX-License-Identifier: Apache-2.0

package fleet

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

// Handovers carries a player's state across a failover of the upstream proxy. The manager stores
// it, because Velocity drops cookie responses while a player has no server (69ee655,
// ClientPlaySessionHandler). While no manager responds, a proxy knows only its own handovers.
type Handovers struct {
	clock   clock.PassiveClock
	manager *Manager
	local   *lru.Cache // uuid.UUID → localHandover
}

type localHandover struct {
	content *agentv1alpha1.Handover
	expires time.Time
}

// NewHandovers returns Handovers that the manager stores.
func NewHandovers(manager *Manager, clk clock.PassiveClock) *Handovers {
	return &Handovers{clock: clk, manager: manager, local: lru.New(maxLocalHandovers)}
}

// Continue implements player.Handovers.
func (h *Handovers) Continue(ctx context.Context, id uuid.UUID, t ticket.Ticket) {
	h.put(ctx, id, t, &agentv1alpha1.Handover{})
}

// Refuse implements player.Handovers.
func (h *Handovers) Refuse(ctx context.Context, id uuid.UUID, reason protocol.Text) {
	h.put(ctx, id, ticket.Ticket{Reason: &reason}, &agentv1alpha1.Handover{Final: true})
}

func (h *Handovers) put(ctx context.Context, id uuid.UUID, t ticket.Ticket, content *agentv1alpha1.Handover) {
	var err error
	if content.Ticket, err = t.Encode(); err == nil {
		h.local.Add(id, localHandover{content, h.clock.Now().Add(content.Lifetime())})
		request := &agentv1alpha1.PutHandover{Id: uuid.NewString(), Uuid: id[:], Handover: content}
		_, err = h.request(ctx, request.GetId(), &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_PutHandover{PutHandover: request}})
	}
	if err != nil {
		logr.FromContextOrDiscard(ctx).Info("cannot store a handover; other proxies will treat the player as new", "cause", err.Error())
	}
}

// Take returns the session that a login continues, or the reason to refuse it. Both are nil for a
// new player.
func (h *Handovers) Take(ctx context.Context, id uuid.UUID) (*ticket.Ticket, *protocol.Text) {
	request := &agentv1alpha1.TakeHandover{Id: uuid.NewString(), Uuid: id[:]}
	response, err := h.request(ctx, request.GetId(), &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_TakeHandover{TakeHandover: request}})
	content, own := response.GetHandoverResponse().GetHandover(), h.takeLocal(id)
	if err != nil {
		content = own
	}
	return openHandover(ctx, content)
}

// openHandover returns the session to continue, or the reason for a refusal. content may be nil.
func openHandover(ctx context.Context, content *agentv1alpha1.Handover) (*ticket.Ticket, *protocol.Text) {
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

func (h *Handovers) takeLocal(id uuid.UUID) *agentv1alpha1.Handover {
	cached, _ := h.local.Get(id)
	own, found := cached.(localHandover)
	if !found || !h.clock.Now().Before(own.expires) {
		return nil
	}
	if !own.content.GetFinal() {
		h.local.Remove(id)
	}
	return own.content
}

func (h *Handovers) request(ctx context.Context, id string, message *agentv1alpha1.ProxyMessage) (*agentv1alpha1.ProxyOrder, error) {
	return h.manager.Do(ctx, Request{
		ID: id, Message: message,
		Timeout: handoverTimeout, ResendInterval: resendInterval, OnDisconnect: channel.FailAtResend,
	})
}
