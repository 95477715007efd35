// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// In offline mode a client can choose any name. Many held players from one address must therefore
// count as one, or a single attacker could cause a scale-up.
func TestHeldPlayersCountOncePerAddressInOfflineMode(t *testing.T) {
	tests := map[string]struct {
		online bool
		from   []string
		want   int32
	}{
		"names from one address":            {from: []string{"192.0.2.1", "192.0.2.1", "192.0.2.1"}, want: 1},
		"the same address as IPv4 and IPv6": {from: []string{"192.0.2.1", "::ffff:192.0.2.1"}, want: 1},
		"names from one IPv6 network":       {from: []string{"2001:db8::1", "2001:db8::2", "2001:db8::ffff:1"}, want: 1},
		"names from two IPv6 networks":      {from: []string{"2001:db8::1", "2001:db8:0:1::1"}, want: 2},
		"authenticated, from one address":   {online: true, from: []string{"192.0.2.1", "192.0.2.1"}, want: 2},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			store := directory.NewStore()
			store.SetSettings(&agentv1alpha1.ProxySettings{OnlineMode: test.online})
			c := newPlayerCounts(store.View(), time.Time{})
			for i, from := range test.from {
				profile := protocol.Profile{Name: fmt.Sprint("Name", i)}
				c.count(profile, netip.MustParseAddr(from), player.Location{WaitingFor: "lobby"})
			}
			counted, named := int32(0), 0
			for _, waiting := range c.waiting() {
				counted, named = counted+waiting.GetPlayers(), named+len(waiting.GetNames())
			}
			if counted != test.want || named != len(test.from) {
				t.Errorf("counted, named = %d, %d, want %d, %d", counted, named, test.want, len(test.from))
			}
		})
	}
}

func TestPlayerWithSeatIsNotCountedAsWaiting(t *testing.T) {
	c := newPlayerCounts(directory.NewStore().View(), time.Time{})
	c.count(protocol.Profile{Name: "Ada"}, netip.MustParseAddr("192.0.2.1"), player.Location{WaitingFor: "lobby"})
	c.count(protocol.Profile{Name: "Ben"}, netip.MustParseAddr("192.0.2.1"), player.Location{WaitingFor: "lobby", Destination: "lobby-a"})
	c.count(protocol.Profile{Name: "Cyd"}, netip.MustParseAddr("192.0.2.2"), player.Location{WaitingFor: "lobby", Destination: "lobby-a"})
	c.count(protocol.Profile{Name: "Dan"}, netip.MustParseAddr("192.0.2.1"), player.Location{WaitingFor: "game"})
	want := []*agentv1alpha1.WaitingPlayers{
		{Group: "game", Players: 1, Names: []string{"Dan"}},
		{Group: "lobby", Players: 1, Names: []string{"Ada"}},
	}
	if diff := cmp.Diff(want, c.waiting(), protocmp.Transform()); diff != "" {
		t.Errorf("waiting (-want +got):\n%s", diff)
	}
}

func TestServerListPingIsNotCountedAsWaiting(t *testing.T) {
	n := newNetwork(t)
	n.publish()
	p := n.startProxy()
	for range 20 {
		serverList(t, p, 777)
	}
	if report := p.report().GetReport(); len(report.GetWaiting()) != 0 || len(report.GetRoster()) != 0 {
		t.Errorf("report = %v, want no waiting players and an empty roster", report)
	}
	n.connect(p, "Ada")
	n.eventually("a joining player is reported as waiting", func() bool { return len(p.report().GetReport().GetWaiting()) == 1 })
}
