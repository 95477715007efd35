// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"context"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/utils/clock"
	"k8s.io/utils/lru"
)

// FailedLogins is how often an address may log in without an account. Each time
// costs a request to the session server, of which a proxy has one a second for
// everybody.
func FailedLogins() Allowance { return Allowance{PerSecond: 1.0 / 60, Burst: 10} }

// Outcome is how an attempt ended.
type Outcome int

const (
	// Blameless attempts cost their address nothing.
	Blameless Outcome = iota
	// Failed attempts use up one of what their address is allowed.
	Failed
)

// Exhausted says that an address or its neighbourhood has failed as often as it
// may.
type Exhausted struct {
	// Wait is how long it takes until it may try again.
	Wait time.Duration
}

// Error implements error.
func (e *Exhausted) Error() string {
	return fmt.Sprintf("too many attempts have failed; the next is allowed in %s", e.Wait)
}

// Failures bounds how often addresses fail at one thing, however many attempts they
// begin at once: no more are under way than may still fail. Its memory is bounded.
type Failures struct {
	clock   clock.PassiveClock
	allowed Allowance

	mu        sync.Mutex
	own, wide *lru.Cache // of *account by netip.Prefix, as in a Turnstile
}

// account is that of an address or of a neighbourhood.
type account struct {
	left     *rate.Limiter
	underWay int
	// ended is closed, and replaced, whenever an attempt ends.
	ended chan struct{}
}

// NewFailures has seen nobody fail.
func NewFailures(clk clock.PassiveClock, allowed Allowance) *Failures {
	return &Failures{clock: clk, allowed: allowed, own: lru.New(remembered), wide: lru.New(remembered)}
}

// Owed is how long it takes until an address may try again; 0: it may. It counts
// nothing, and has nobody forgotten.
func (f *Failures) Owed(from netip.Addr) time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	owed := func(known any, ok bool) time.Duration {
		if !ok {
			return 0
		}
		return missing(known.(*account).left, f.clock.Now())
	}
	return max(owed(f.own.Get(PrefixOf(from))), owed(f.wide.Get(neighbourhoodOf(from))))
}

// Try makes an attempt for an address, after waiting for earlier ones that could use
// up its allowance: many who share an address and do not fail all get their turn.
// With an error, an *Exhausted or the cause of ctx, the attempt was not made.
func (f *Failures) Try(ctx context.Context, from netip.Addr, attempt func() Outcome) error {
	f.mu.Lock()
	accounts := f.accountsOf(from)
	f.mu.Unlock()
	for {
		earlier, err := f.begin(accounts)
		if err != nil {
			return err
		}
		if earlier == nil {
			f.end(accounts, attempt())
			return nil
		}
		select {
		case <-earlier:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// begin counts an attempt as under way, or returns what to wait for first.
func (f *Failures) begin(accounts [2]*account) (<-chan struct{}, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := f.clock.Now()
	if wait := max(missing(accounts[0].left, now), missing(accounts[1].left, now)); wait > 0 {
		return nil, &Exhausted{Wait: wait}
	}
	for _, a := range accounts {
		if a.underWay >= int(a.left.TokensAt(now)) {
			return a.ended, nil
		}
	}
	for _, a := range accounts {
		a.underWay++
	}
	return nil, nil
}

func (f *Failures) end(accounts [2]*account, outcome Outcome) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, a := range accounts {
		if outcome == Failed {
			a.left.AllowN(f.clock.Now(), 1)
		}
		a.underWay--
		close(a.ended)
		a.ended = make(chan struct{})
	}
}

// accountsOf are those of an address and of its neighbourhood.
func (f *Failures) accountsOf(from netip.Addr) [2]*account {
	return [2]*account{accountOf(f.own, PrefixOf(from), f.allowed), accountOf(f.wide, neighbourhoodOf(from), f.allowed.wide())}
}

func accountOf(accounts *lru.Cache, prefix netip.Prefix, allowed Allowance) *account {
	if known, ok := accounts.Get(prefix); ok {
		return known.(*account)
	}
	opened := &account{left: rate.NewLimiter(rate.Limit(allowed.PerSecond), allowed.Burst), ended: make(chan struct{})}
	accounts.Add(prefix, opened)
	return opened
}
