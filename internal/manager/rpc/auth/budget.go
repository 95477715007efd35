// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"sync"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/utils/lru"
)

// A pod needs one review for each session, which lasts up to ten minutes. So an address's share is
// also enough for the pods of a node behind a NAT.
const (
	addressReviewsPerSecond = 0.5
	addressReviewBurst      = 16
	maxTrackedAddresses     = 16384
)

// reviewBudget limits the TokenReviews. Any address may use the first half of the budget. The other half
// is a reserve, of which each address gets a small share, so that a few pods cannot use it up.
type reviewBudget struct {
	mu    sync.Mutex
	total *rate.Limiter
	// shares holds a *rate.Limiter for each address that has used the reserve.
	shares *lru.Cache
}

func newReviewBudget(perSecond float64, burst int) *reviewBudget {
	return &reviewBudget{total: rate.NewLimiter(rate.Limit(perSecond), burst), shares: lru.New(maxTrackedAddresses)}
}

// take reports whether one more token from an address may be reviewed.
func (b *reviewBudget) take(now time.Time, address string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	left := b.total.TokensAt(now)
	if left < 1 || left <= float64(b.total.Burst())/2 && !b.shareOf(address).AllowN(now, 1) {
		return false
	}
	return b.total.AllowN(now, 1)
}

func (b *reviewBudget) shareOf(address string) *rate.Limiter {
	found, _ := b.shares.Get(address)
	share, known := found.(*rate.Limiter)
	if !known {
		share = rate.NewLimiter(addressReviewsPerSecond, addressReviewBurst)
		b.shares.Add(address, share)
	}
	return share
}
