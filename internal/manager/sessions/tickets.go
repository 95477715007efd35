// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

const (
	// maxTicketIDLength is the maximum length of a ticket's ID and of a TicketUse request's ID.
	maxTicketIDLength = 64
	// ticketRetention is how long a used ticket is remembered. A ticket is valid for half of this
	// time. The other half allows for clock skew between proxies.
	ticketRetention = time.Minute
	// maxTickets limits the remembered tickets of one network. The oldest is dropped first.
	maxTickets = 1 << 16
)

// ticketUse identifies the login that used a ticket.
type ticketUse struct {
	proxyUID types.UID // the proxy's pod
	id       string
}

// usedTickets holds the recently used tickets of one network. No operation scans all tickets,
// because hundreds of players can arrive at once and the store's lock is held.
type usedTickets struct {
	uses map[string]ticketUse // by ticket ID
	// inOrder holds the keys of uses, oldest first.
	inOrder []usedTicket
}

type usedTicket struct {
	ticket string
	at     time.Time
}

// use records the use of a ticket. It returns false if a different login has already used the
// ticket.
func (t *usedTickets) use(ticket string, current ticketUse, now time.Time) bool {
	t.expire(now)
	if first, taken := t.uses[ticket]; taken {
		return first == current
	}
	if len(t.inOrder) == maxTickets {
		t.dropOldest()
	}
	t.uses[ticket] = current
	t.inOrder = append(t.inOrder, usedTicket{ticket, now})
	return true
}

// expire drops the tickets that have expired on every proxy.
func (t *usedTickets) expire(now time.Time) {
	for len(t.inOrder) > 0 && now.Sub(t.inOrder[0].at) >= ticketRetention {
		t.dropOldest()
	}
}

func (t *usedTickets) dropOldest() {
	delete(t.uses, t.inOrder[0].ticket)
	t.inOrder[0], t.inOrder = usedTicket{}, t.inOrder[1:]
}

// handleTicketUse responds to a proxy that has received a ticket from a client. The caller holds
// the lock, so only the first of two concurrent uses succeeds.
func (s *Store) handleTicketUse(from *proxy, request *agentv1alpha1.TicketUse, now time.Time) error {
	id, ticket := request.GetId(), string(request.GetTicket())
	if id == "" || ticket == "" || len(id) > maxTicketIDLength || len(ticket) > maxTicketIDLength {
		return fmt.Errorf("invalid ticket use: the ticket has %d bytes and the ID has %d, but both must have 1 to %d", len(ticket), len(id), maxTicketIDLength)
	}
	network := from.network()
	used := s.tickets[network]
	if used == nil {
		used = &usedTickets{uses: map[string]ticketUse{}}
		s.tickets[network] = used
	}
	state := agentv1alpha1.TicketState_TICKET_STATE_USED
	if used.use(ticket, ticketUse{from.pod.UID, id}, now) {
		state = agentv1alpha1.TicketState_TICKET_STATE_FIRST
	}
	from.send(&agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_TicketAnswer{
		TicketAnswer: &agentv1alpha1.TicketAnswer{Id: id, State: state},
	}}, nil, now)
	return nil
}

// expireTickets drops expired tickets, and networks that have no tickets left.
func (s *Store) expireTickets(now time.Time) {
	for network, used := range s.tickets {
		used.expire(now)
		if len(used.inOrder) == 0 {
			delete(s.tickets, network)
		}
	}
}
