// SPDX-License-Identifier: Apache-2.0

package ticket

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

const (
	// maxUsed limits the number of used tickets that are remembered. It is far more than the number
	// of tickets that a network signs within one Lifetime. The oldest ticket is evicted first.
	maxUsed = 1 << 16
	// usedCheckTimeout limits the time to check whether another proxy has redeemed a ticket.
	usedCheckTimeout = 2 * time.Second
)

// UsedTickets tracks the tickets that any proxy of the network has redeemed.
type UsedTickets interface {
	// MarkUsed marks a ticket as used. It returns false if the ticket was already used, and an error
	// if the result is unknown.
	MarkUsed(ctx context.Context, id uuid.UUID) (bool, error)
}

// Authority issues and redeems tickets. It is safe for concurrent use.
type Authority struct {
	// own is derived from the ticket key, which only proxies hold. It is empty on a proxy without
	// that key. forwarding is derived from the forwarding secret, which every server holds too.
	own, forwarding atomic.Pointer[keySet]

	clock       clock.WithTicker
	networkUsed UsedTickets

	mu   sync.Mutex
	used map[uuid.UUID]time.Time // expiry times of the tickets redeemed here
}

// keySet holds the keys that are derived from one Secret. Tickets are also signed with the retired
// keys, for proxies that have not seen the change yet. A signature with a retired key is not
// accepted, because that key may have leaked.
type keySet struct {
	current, retired []key
}

// NewAuthority returns an Authority that signs with the network's current and previous forwarding
// secrets. If networkUsed is nil or fails, the Authority detects only the reuse of tickets that this
// proxy has redeemed.
func NewAuthority(secrets [][]byte, clk clock.WithTicker, networkUsed UsedTickets) (*Authority, error) {
	a := &Authority{clock: clk, networkUsed: networkUsed, used: map[uuid.UUID]time.Time{}}
	a.own.Store(&keySet{})
	if err := a.SetSecrets(secrets, nil); err != nil {
		return nil, err
	}
	return a, nil
}

// SetSecrets replaces the forwarding secrets.
func (a *Authority) SetSecrets(current, retired [][]byte) error {
	return storeKeys(&a.forwarding, current, retired)
}

// SetTicketKeys replaces the ticket keys. From then on, the forwarding secret is accepted only from
// a Bearer with FromOldProxy.
func (a *Authority) SetTicketKeys(current, retired [][]byte) error {
	return storeKeys(&a.own, current, retired)
}

func storeKeys(set *atomic.Pointer[keySet], current, retired [][]byte) error {
	keys, err := deriveKeys(slices.Concat(current, retired))
	if err != nil {
		return err
	}
	count := min(len(current), len(keys))
	set.Store(&keySet{current: keys[:count], retired: keys[count:]})
	return nil
}

// signingKeys always includes the forwarding secret, because the next proxy may lack the ticket key.
// That signature reveals nothing. If there are too many keys, the retired ones are left out first.
func (a *Authority) signingKeys() []key {
	own, forwarding := a.own.Load(), a.forwarding.Load()
	keys := slices.Concat(own.current, forwarding.current, own.retired, forwarding.retired)
	return keys[:min(len(keys), maxKeys)]
}

func (a *Authority) acceptedKeys(bearer Bearer) []key {
	own := a.own.Load().current
	if len(own) > 0 && !bearer.FromOldProxy {
		return own
	}
	return slices.Concat(own, a.forwarding.Load().current)
}

// Seal sets the ID and expiry of a ticket and signs it. It shortens the messages if the ticket is
// too large for a cookie, and fails if that is not enough.
func (a *Authority) Seal(t Ticket) ([]byte, error) {
	t.ID, t.Expires = uuid.New(), a.clock.Now().Add(Lifetime)
	return t.seal(a.signingKeys())
}

// Redeem verifies a ticket and marks it as used, so that it is accepted only once.
func (a *Authority) Redeem(ctx context.Context, sealed []byte, bearer Bearer) (*Ticket, error) {
	t, err := a.verify(sealed, bearer)
	if err != nil {
		return nil, err
	}
	if !bearer.matchesAddress(t.Address) {
		return nil, ErrOtherAddress
	}
	ctx, cancel := context.WithTimeout(ctx, usedCheckTimeout)
	defer cancel()
	redeemed, err := a.use(ctx, t)
	if err == nil && bearer.Authentication != permissions.Authenticated {
		// Use up its second ID too. It does not matter if another address has already done so.
		demoted := *t
		demoted.demote()
		_, _ = a.use(ctx, &demoted)
	}
	return redeemed, err
}

// Resume redeems a ticket from any address. The bearer must have logged in without the ticket, as the
// player with this UUID.
func (a *Authority) Resume(ctx context.Context, sealed []byte, bearer Bearer, player uuid.UUID) (*Ticket, error) {
	t, err := a.verify(sealed, bearer)
	if err != nil {
		return nil, err
	}
	if t.Profile.ID != player {
		return nil, ErrWrongBearer
	}
	if bearer.Authentication != permissions.Authenticated {
		t.demote()
	}
	return a.use(ctx, t)
}

// Restrict gives a ticket that a proxy has remembered the limits that Resume would apply to the bearer.
func (t *Ticket) Restrict(bearer Bearer) {
	if bearer.Authentication != permissions.Authenticated && !bearer.matchesAddress(t.Address) {
		t.demote()
	}
}

// demote removes what a thief could gain or destroy. The ticket gets a second ID, so that it stays
// valid at the player's own address.
func (t *Ticket) demote() {
	t.ID, t.Unproven = uuid.NewSHA1(t.ID, nil), true
	// A player who returns to a world is first in its queue.
	t.Bypass, t.Return = Bypass{}, nil
	if t.Queue != nil {
		t.Queue = &QueuePlace{Group: t.Queue.Group, Server: t.Queue.Server}
	}
}

// verify checks all but the bearer's address and earlier uses.
func (a *Authority) verify(sealed []byte, bearer Bearer) (*Ticket, error) {
	t, err := open(a.acceptedKeys(bearer), sealed)
	if err != nil {
		return nil, err
	}
	now := a.clock.Now()
	if !now.Before(t.Expires) {
		return nil, ErrExpired
	}
	if t.Expires.After(now.Add(Lifetime + maxClockSkew)) {
		return nil, ErrTooLong
	}
	if !t.belongsTo(bearer) {
		return nil, ErrWrongBearer
	}
	return t, nil
}

func (a *Authority) use(ctx context.Context, t *Ticket) (*Ticket, error) {
	if !a.markUsedLocally(t, a.clock.Now()) || !a.isFirstUse(ctx, t.ID) {
		return nil, ErrUsed
	}
	return t, nil
}

// markUsedLocally marks a ticket as used on this proxy. It returns false if it was already used.
func (a *Authority) markUsedLocally(t *Ticket, now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if _, used := a.used[t.ID]; used {
		return false
	}
	oldest := t.ID
	for id, expires := range a.used {
		if !now.Before(expires) {
			delete(a.used, id)
		} else if len(a.used) >= maxUsed && (oldest == t.ID || expires.Before(a.used[oldest])) {
			oldest = id
		}
	}
	if len(a.used) >= maxUsed {
		delete(a.used, oldest)
	}
	a.used[t.ID] = t.Expires
	return true
}

// isFirstUse reports whether no other proxy has redeemed the ticket. It returns true if that is
// unknown, because transfers must work without a manager. The risk is small: the ticket is
// short-lived, bound to an address or a login, and unused on this proxy.
func (a *Authority) isFirstUse(ctx context.Context, id uuid.UUID) bool {
	if a.networkUsed == nil {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, usedCheckTimeout)
	defer cancel()
	first, err := a.networkUsed.MarkUsed(ctx, id)
	return first || err != nil
}
