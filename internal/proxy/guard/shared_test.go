// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"net/netip"
	"testing"
)

func TestSharedPeerIsLimitedByForwardedAddress(t *testing.T) {
	limiter := NewConnLimiter(Limits{Total: 3, Unproven: 3, UnprovenPerAddress: 1})
	peer, player := netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("203.0.113.7")
	var permits []*Permit
	for range 3 {
		permits = append(permits, limiter.AcquireShared(peer, func() {}))
	}
	if limiter.AcquireShared(peer, func() {}) != nil || limiter.Count() != 3 {
		t.Fatalf("%d connections are open, want 3", limiter.Count())
	}
	for i, want := range []bool{true, false} {
		if got := permits[i].Reassign(player); got != want {
			t.Errorf("Reassign() of connection %d = %t, want %t", i, got, want)
		}
	}
	for _, permit := range permits {
		permit.Release()
	}
	if limiter.unproven != 0 || len(limiter.perAddress) != 0 || len(limiter.bySubnet) != 0 {
		t.Errorf("after the release, the limiter still counts %d, %v and %v", limiter.unproven, limiter.perAddress, limiter.bySubnet)
	}
}
