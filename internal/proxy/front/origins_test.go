// SPDX-License-Identifier: Apache-2.0

package front

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func TestLoginsAreCountedByOrigin(t *testing.T) {
	clk := clocktesting.NewFakePassiveClock(time.Unix(1_000_000_000, 0))
	o := &Origins{Clock: clk}
	cluster := []string{"192.0.2.7/32", "10.244.0.0/16"}
	for _, address := range []string{"192.0.2.7", "10.244.3.1", "::ffff:10.244.3.1", "192.0.2.8", "2001:db8::1"} {
		o.count(netip.MustParseAddr(address), cluster)
	}
	o.count(netip.MustParseAddr("10.244.3.1"), nil)
	o.count(netip.MustParseAddr("198.51.100.1"), []string{"198.51.100.0/24"}) // the cluster's CIDRs have changed
	for _, step := range []struct {
		after time.Duration
		want  *agentv1alpha1.LoginOrigins
	}{
		{0, &agentv1alpha1.LoginOrigins{Logins: 6, FromCluster: 4}},
		{9 * time.Minute, &agentv1alpha1.LoginOrigins{Logins: 6, FromCluster: 4}},
		{time.Minute, &agentv1alpha1.LoginOrigins{}},
	} {
		clk.SetTime(clk.Now().Add(step.after))
		if got := o.Report(); !proto.Equal(got, step.want) {
			t.Errorf("%s later: Report() = %v, want %v", step.after, got, step.want)
		}
	}
	o.count(netip.MustParseAddr("10.244.3.1"), cluster)
	if got, want := o.Report(), (&agentv1alpha1.LoginOrigins{Logins: 1, FromCluster: 1}); !proto.Equal(got, want) {
		t.Errorf("Report() with a reused bucket = %v, want %v", got, want)
	}
}

func TestOnlyManyPlayersMakeAPrivateAddressShared(t *testing.T) {
	o := &Origins{Clock: clocktesting.NewFakeClock(time.Unix(600, 0))}
	for address, names := range map[string]string{"10.1.0.1": "abcdea", "10.1.0.2": "aaaabcd", "10.244.0.1": "abcde", "203.0.113.9": "abcde"} {
		for _, name := range names {
			o.count(netip.MustParseAddr(address), []string{"10.244.0.0/16"})
			o.countPlayer(netip.MustParseAddr(address), string(name))
		}
	}
	if got, want := o.Report(), (&agentv1alpha1.LoginOrigins{Logins: 23, FromCluster: 5, FromShared: 6}); !proto.Equal(got, want) {
		t.Errorf("Report() = %v, want %v", got, want)
	}
}

func TestAPublicAddressIsSharedOnlyIfNearlyAllPlayersUseSuchAddresses(t *testing.T) {
	for name, tt := range map[string]struct {
		players map[string]int
		others  int // players with an address of their own
		want    int32
	}{
		"a rented relay":              {players: map[string]int{"203.0.113.9": 24}, want: 24},
		"a relay with IPv6":           {players: map[string]int{"2001:db8::9": 24}, want: 24},
		"a relay with two addresses":  {players: map[string]int{"203.0.113.9": 12, "203.0.113.10": 12}, want: 24},
		"a relay, and staff past it":  {players: map[string]int{"203.0.113.9": 18}, others: 2, want: 18},
		"a school":                    {players: map[string]int{"203.0.113.9": 17}, others: 3},
		"a household":                 {players: map[string]int{"203.0.113.9": 4}},
		"Tailscale, and other routes": {players: map[string]int{"100.101.102.103": 12}, others: 8, want: 12},
	} {
		t.Run(name, func(t *testing.T) {
			o := &Origins{Clock: clocktesting.NewFakeClock(time.Unix(600, 0))}
			for i := range tt.others {
				tt.players[fmt.Sprint("198.51.100.", i)] = 1
			}
			for address, count := range tt.players {
				for i := range count {
					o.count(netip.MustParseAddr(address), []string{"10.244.0.0/16"})
					o.countPlayer(netip.MustParseAddr(address), fmt.Sprint(address, i))
				}
			}
			if got := o.Report().GetFromShared(); got != tt.want {
				t.Errorf("logins from shared addresses = %d, want %d", got, tt.want)
			}
		})
	}
}
