// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/queue"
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

func TestDemandFarBackInAQueueIsReportedWithoutNames(t *testing.T) {
	clk := clock.RealClock{}
	queues := queue.New(clk, func() {})
	var entries []*queue.Entry
	for range 10000 {
		entries = append(entries, queues.Join(queue.Request{Group: "survival"}, 10000))
	}
	entries[0].Poll()
	counts := newPlayerCounts(&directory.View{Settings: &agentv1alpha1.ProxySettings{OnlineMode: true}}, clk.Now())
	for i, entry := range entries {
		counts.count(protocol.Profile{Name: fmt.Sprint("player", i)}, netip.IPv6Loopback(), player.Location{Queue: entry})
	}
	report, players := &agentv1alpha1.ProxyReport{Waiting: counts.waiting()}, int32(0)
	for _, waiting := range report.GetWaiting() {
		players += waiting.GetPlayers()
	}
	if size := proto.Size(report); players != 10000 || size > 6000 {
		t.Errorf("players, bytes = %d, %d, want 10000 and at most 6000", players, size)
	}
}
