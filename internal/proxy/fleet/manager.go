// SPDX-License-Identifier: Apache-2.0

// Package fleet makes this proxy one of a network's proxies. It keeps the roster of players, talks
// to the manager, carries out its orders, and reaches the other proxies through it.
package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/channel"
)

// resendInterval is the interval at which an unanswered ticket check or handover is sent again.
const resendInterval = 500 * time.Millisecond

var (
	// ErrNoTicketManager means that tickets used at other proxies cannot be detected.
	ErrNoTicketManager = errors.New("no manager is connected")
	// errUnknownTicketState means that the manager's response is neither "first use" nor "used".
	errUnknownTicketState = errors.New("the manager returned an unknown ticket state")
)

// Request is a request to the manager. Its response is the order that carries the request's ID.
type Request = channel.Request[agentv1alpha1.ProxyMessage, agentv1alpha1.ProxyOrder]

// Manager is this proxy's connection to the manager. One tracker serves all kinds of requests, whose
// IDs are random.
type Manager struct {
	*channel.Tracker[agentv1alpha1.ProxyMessage, agentv1alpha1.ProxyOrder]

	changed   chan struct{}
	connected atomic.Bool
}

// NewManager returns a Manager that is not connected yet.
func NewManager(clk clock.WithTicker) *Manager {
	return &Manager{Tracker: channel.NewTracker[agentv1alpha1.ProxyMessage, agentv1alpha1.ProxyOrder](clk), changed: make(chan struct{}, 1)}
}

// Peer returns the callbacks with which the channel gets this proxy's reports and delivers the
// manager's orders.
func (m *Manager) Peer(report func() *agentv1alpha1.ProxyMessage, orders *Orders) channel.ProxyPeer {
	return channel.ProxyPeer{
		Report: report, Changed: m.changed,
		OnOrder: func(ctx context.Context, order *agentv1alpha1.ProxyOrder, send func(*agentv1alpha1.ProxyMessage)) {
			if order.GetWelcome() != nil {
				m.Connect(send)
			}
			if id := responseID(order); id != "" {
				m.Deliver(id, order)
			} else if !orders.execute(ctx, order, send) {
				// The manager waits for a report that confirms the directory revision.
				m.RequestReport()
			}
		},
		OnConnection: func(c channel.Connection) {
			m.connected.Store(c == channel.Connected)
			if c == channel.Disconnected {
				m.Disconnect()
			}
		},
	}
}

// responseID returns the ID of the request that an order responds to, or "" if it is no response.
func responseID(order *agentv1alpha1.ProxyOrder) string {
	return cmp.Or(order.GetLoginClaimResponse().GetId(), order.GetRelayResponse().GetId(), order.GetTicketResponse().GetId(),
		order.GetHandoverResponse().GetId(), order.GetCommandResponse().GetId())
}

// Connected reports whether the proxy has a session with the manager.
func (m *Manager) Connected() bool { return m.connected.Load() }

// RequestReport schedules a report to the manager. It never blocks.
func (m *Manager) RequestReport() { waiting.Wake(m.changed) }

// MarkUsed implements ticket.UsedTickets. It checks with the manager whether any proxy has already
// accepted a ticket. A resent request does not count as another use.
func (m *Manager) MarkUsed(ctx context.Context, id uuid.UUID) (bool, error) {
	use := &agentv1alpha1.TicketUse{Id: uuid.NewString(), Ticket: id[:]}
	response, err := m.Do(ctx, Request{
		ID:             use.GetId(),
		Message:        &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_TicketUse{TicketUse: use}},
		ResendInterval: resendInterval, OnDisconnect: channel.FailAtResend,
	})
	switch state := response.GetTicketResponse().GetState(); {
	case errors.Is(err, channel.ErrUnavailable):
		return false, ErrNoTicketManager
	case err != nil:
		return false, fmt.Errorf("checking a ticket with the manager: %w", err)
	case state == agentv1alpha1.TicketState_TICKET_STATE_FIRST:
		return true, nil
	case state == agentv1alpha1.TicketState_TICKET_STATE_USED:
		return false, nil
	}
	return false, errUnknownTicketState
}
