// SPDX-License-Identifier: Apache-2.0

package proxy

import (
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
	logins, lists, failures *guard.Turnstile
}

func newRates(clk clock.PassiveClock) rates {
	return rates{logins: guard.NewTurnstile(clk), lists: guard.NewTurnstile(clk), failures: guard.NewTurnstile(clk)}
}

// login counts one login, and returns 0; or how long to wait for the next.
func (r rates) login(from netip.Addr, limits *agentv1alpha1.RateLimits) time.Duration {
	if exempt(from, limits) {
		return 0
	}
	if wait := r.failures.Owed(from, guard.FailedLogins()); wait > 0 {
		return wait
	}
	return r.logins.Pass(from, guard.DefaultLogins().Or(int(limits.GetLoginsPerSecond()), int(limits.GetLoginBurst())))
}

// failed counts a login that the session server did not know of. To count a hidden
// address would let anybody lock everybody out.
func (r rates) failed(from netip.Addr, settings *agentv1alpha1.ProxySettings) {
	if !exempt(from, settings.GetRateLimits()) && !guard.Hidden(from, guard.ParseRanges(settings.GetClusterCidrs())) {
		r.failures.Charge(from, guard.FailedLogins())
	}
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
