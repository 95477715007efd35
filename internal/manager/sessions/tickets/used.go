// SPDX-License-Identifier: Apache-2.0

// Package tickets holds what a player needs to log in through another proxy: the transfer tickets
// that were already used, and the handovers. It uses no clock, and is not safe for concurrent use.
package tickets

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

const (
	// MaxIDLength is the maximum length of a ticket's ID and of a request's ID.
	MaxIDLength = 64
	// Retention is how long a used ticket is remembered. A ticket is valid for half of this
	// time. The other half allows for clock skew between proxies.
	Retention = time.Minute
	// MaxUsed limits the remembered tickets of one network. The oldest is dropped first.
	MaxUsed = 1 << 16
)

// Sender is the proxy pod that sent a request.
type Sender struct {
	Network types.NamespacedName
	Proxy   types.UID
}

// requestKey identifies a request, because a proxy may repeat it.
type requestKey struct {
	proxy types.UID
	id    string
}

// Used holds the recently used tickets of each network.
type Used map[types.NamespacedName]*usedTickets

// usedTickets holds the recently used tickets of one network. No operation scans all tickets,
// because hundreds of players can arrive at once and the store's lock is held.
type usedTickets struct {
	uses map[string]requestKey // by ticket ID
	// inOrder holds the keys of uses, oldest first.
	inOrder []usedTicket
}

type usedTicket struct {
	ticket string
	at     time.Time
}

// use records the use of a ticket. It returns false if a different login has already used the
// ticket.
func (t *usedTickets) use(ticket string, current requestKey, now time.Time) bool {
	t.expire(now)
	if first, taken := t.uses[ticket]; taken {
		return first == current
	}
	if len(t.inOrder) == MaxUsed {
		t.dropOldest()
	}
	t.uses[ticket] = current
	t.inOrder = append(t.inOrder, usedTicket{ticket, now})
	return true
}

// expire drops the tickets that have expired on every proxy.
func (t *usedTickets) expire(now time.Time) {
	for len(t.inOrder) > 0 && now.Sub(t.inOrder[0].at) >= Retention {
		t.dropOldest()
	}
}

func (t *usedTickets) dropOldest() {
	delete(t.uses, t.inOrder[0].ticket)
	t.inOrder[0], t.inOrder = usedTicket{}, t.inOrder[1:]
}

// Use returns the response to a proxy that has received a ticket from a client.
func (u Used) Use(from Sender, request *agentv1alpha1.TicketUse, now time.Time) (*agentv1alpha1.ProxyOrder, error) {
	id, ticket := request.GetId(), string(request.GetTicket())
	if id == "" || ticket == "" || len(id) > MaxIDLength || len(ticket) > MaxIDLength {
		return nil, fmt.Errorf("invalid ticket use: the ticket has %d bytes and the ID has %d, but both must have 1 to %d", len(ticket), len(id), MaxIDLength)
	}
	used := u[from.Network]
	if used == nil {
		used = &usedTickets{uses: map[string]requestKey{}}
		u[from.Network] = used
	}
	state := agentv1alpha1.TicketState_TICKET_STATE_USED
	if used.use(ticket, requestKey{from.Proxy, id}, now) {
		state = agentv1alpha1.TicketState_TICKET_STATE_FIRST
	}
	return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_TicketResponse{
		TicketResponse: &agentv1alpha1.TicketResponse{Id: id, State: state},
	}}, nil
}

// Expire drops expired tickets, and networks that have no tickets left.
func (u Used) Expire(now time.Time) {
	for network, used := range u {
		used.expire(now)
		if len(used.inOrder) == 0 {
			delete(u, network)
		}
	}
}
