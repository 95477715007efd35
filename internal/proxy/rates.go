// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
	"net/netip"
	"time"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
)

// errTooOften: an address did something more often than it may.
var errTooOften = errors.New("too often from this address")

// rates bound what single addresses may do, before anybody is authenticated.
type rates struct {
	logins, lists *guard.Turnstile
	failures      *guard.Failures
}

func newRates(clk clock.PassiveClock) rates {
	return rates{logins: guard.NewTurnstile(clk), lists: guard.NewTurnstile(clk), failures: guard.NewFailures(clk, guard.FailedLogins())}
}

// login counts one login, and returns 0; or how long to wait for the next.
func (r rates) login(from netip.Addr, limits *agentv1alpha1.RateLimits) time.Duration {
	if exempt(from, limits) {
		return 0
	}
	if wait := r.failures.Owed(from); wait > 0 {
		return wait
	}
	return r.logins.Pass(from, guard.DefaultLogins().Or(int(limits.GetLoginsPerSecond()), int(limits.GetLoginBurst())))
}

// authenticate asks the session server by guard.Failures.Try. To count the failures
// of a hidden address would let anybody lock everybody out.
func (r rates) authenticate(ctx context.Context, from netip.Addr, settings *agentv1alpha1.ProxySettings, ask func() guard.Outcome) error {
	if exempt(from, settings.GetRateLimits()) || guard.Hidden(from, guard.ParseRanges(settings.GetClusterCidrs())) {
		ask()
		return nil
	}
	return r.failures.Try(ctx, from, ask)
}

// list counts one request of the server list like a login.
func (r rates) list(from netip.Addr, limits *agentv1alpha1.RateLimits) time.Duration {
	if exempt(from, limits) {
		return 0
	}
	return r.lists.Pass(from, guard.DefaultStatuses().Or(int(limits.GetStatusPerSecond()), int(limits.GetStatusBurst())))
}

// exempt reports whether no rate holds for an address.
func exempt(from netip.Addr, limits *agentv1alpha1.RateLimits) bool {
	return guard.ParseRanges(limits.GetExemptCidrs()).Contain(from)
}
