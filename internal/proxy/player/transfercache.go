// SPDX-License-Identifier: Apache-2.0

package player

import (
	"time"

	"github.com/google/uuid"
	"k8s.io/utils/lru"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
)

const (
	// transferCacheTTL is the time for which a ticket stays in the cache. A player who returns
	// later is treated as a new player.
	transferCacheTTL = 2 * time.Minute
	// transferCacheSize limits the size of the cache. The oldest entry is evicted first.
	transferCacheSize = 1 << 12
)

// TransferCache caches the tickets of the players that this proxy transferred. A client's ticket
// can be lost, too large or expired. If such a client returns, the cached Hops and Retries still
// prevent a transfer loop.
type TransferCache struct{ byID *lru.Cache } // uuid.UUID → *cachedTransfer

type cachedTransfer struct {
	ticket ticket.Ticket
	at     time.Time
}

// NewTransferCache returns an empty cache.
func NewTransferCache() *TransferCache { return &TransferCache{lru.New(transferCacheSize)} }

func (s *TransferCache) add(id uuid.UUID, t ticket.Ticket, now time.Time) {
	t.Profile = protocol.Profile{} // The next login provides the profile.
	s.byID.Add(id, &cachedTransfer{t, now})
}

// take removes and returns the player's recent ticket, or returns nil.
func (s *TransferCache) take(id uuid.UUID, now time.Time) *ticket.Ticket {
	cached, ok := s.byID.Get(id)
	if !ok {
		return nil
	}
	s.byID.Remove(id)
	if entry := cached.(*cachedTransfer); now.Sub(entry.at) < transferCacheTTL {
		return &entry.ticket
	}
	return nil
}

// incomingTicket returns the ticket that the player joined with. For a transferred client without a
// valid ticket it returns the cached ticket, if any.
func (s *TransferCache) incomingTicket(client *login.Client, now time.Time) *ticket.Ticket {
	cached := s.take(client.Profile.ID, now)
	switch {
	case client.Ticket != nil:
		return client.Ticket
	case client.Handshake.Intent == protocol.IntentTransfer && cached != nil:
		cached.Restrict(client.Bearer)
		return cached
	}
	return nil
}
