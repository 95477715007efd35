// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// waiting returns the reported number of held players for each group.
func (p *Proxy) waiting() map[string]int32 {
	groups := map[string]int32{}
	for _, w := range p.report().GetReport().GetWaiting() {
		groups[w.GetGroup()] += w.GetPlayers()
	}
	return groups
}

func TestPlayerIsHeldAndReportedUntilServerExists(t *testing.T) {
	n := newNetwork(t)
	n.settings.FallbackGroups = []string{"lobby", "limbo"}
	p := n.startProxy()
	b := n.connect(p, "Ada")
	n.eventually("the player waits", func() bool { return cmp.Equal(p.waiting(), map[string]int32{"lobby": 1}) })
	if b.Server() != "" || b.Err() != nil {
		t.Errorf("server, error = %q, %v, want a held player", b.Server(), b.Err())
	}
	n.addServer("lobby-a", serverOptions{})
	n.waitForServer(b, "lobby-a")
	n.eventually("no player is held", func() bool { return len(p.waiting()) == 0 })
	n.expectNoViolations()
}

// A held player is no longer reported as waiting once an agent has granted a seat, even if the
// login to the server takes a long time. If that login fails, the player is reported as waiting
// again.
func TestHeldPlayerIsNotWaitingDuringBackendLogin(t *testing.T) {
	n := newNetwork(t)
	p := n.startProxy()
	n.connect(p, "Ada")
	n.eventually("the player waits", func() bool { return cmp.Equal(p.waiting(), map[string]int32{"lobby": 1}) })
	silent := listen(t)
	lobby := n.startServer("lobby-a", serverOptions{})
	lobby.entry.Address = silent.Addr().String()
	n.mu.Lock()
	n.servers["lobby-a"] = lobby
	n.mu.Unlock()
	n.publish()
	stop := context.AfterFunc(n.ctx, func() { silent.Close() })
	t.Cleanup(func() { stop(); silent.Close() })
	login, err := silent.Accept()
	if err != nil {
		t.Fatal(err)
	}
	report := p.report().GetReport()
	if got := report.GetRoster()[0].GetDestination(); got != "lobby-a" || len(report.GetWaiting()) != 0 {
		t.Errorf("destination, waiting = %q, %v, want lobby-a and none", got, report.GetWaiting())
	}
	login.Close()
	n.eventually("the player waits again", func() bool { return cmp.Equal(p.waiting(), map[string]int32{"lobby": 1}) })
}

func TestPlayerIsHeldWhileAllSeatsAreTaken(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{playable: 1, slots: 1})
	p := n.startProxy()
	first := n.join(p, "Ada")
	second := n.connect(p, "Ben")
	n.eventually("the second player is held", func() bool { return cmp.Equal(p.waiting(), map[string]int32{"lobby": 1}) })
	first.Leave()
	n.waitForServer(second, "lobby-a")
}

func TestOfflineNameFloodCountsAsOneWaitingPlayer(t *testing.T) {
	n := newNetwork(t)
	p := n.startProxy()
	for i := range 5 {
		n.connect(p, fmt.Sprint("flood", i))
	}
	n.eventually("all players are held", func() bool {
		held := 0
		for _, session := range p.roster.All() {
			if session.Location().WaitingFor != "" {
				held++
			}
		}
		return held == 5
	})
	if got := p.waiting()["lobby"]; got != 1 {
		t.Errorf("waiting players = %d, want 1", got)
	}
}

func TestDisconnectReasonWithoutSeat(t *testing.T) {
	for name, tt := range map[string]struct {
		hold    int32
		prepare func(n *network)
		want    string
	}{
		"no server, not held": {0, func(*network) {}, "No server is available right now. Please try again in a moment."},
		"full, not held":      {0, func(n *network) { n.addServer("lobby-a", serverOptions{}).agent.SetRefusal(refusalFull) }, "This round is full."},
		"no server, held":     {1, func(*network) {}, "No slot became available in lobby. Please try again in a moment."},
		"the server is down":  {0, func(n *network) { s := n.addServer("lobby-a", serverOptions{}); s.Stop(); <-s.Done() }, "No server is available right now. Please try again in a moment."},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.settings.HoldSeconds = tt.hold
			tt.prepare(n)
			if tt.hold == 0 {
				// With a stopped clock, a player who is held is never disconnected.
				n.stopClock()
			}
			p := n.startProxy()
			start := time.Now()
			n.expectDisconnect(n.connect(p, "Ada"), tt.want)
			if took, held := time.Since(start), time.Duration(tt.hold)*time.Second; took < held {
				t.Errorf("the hold took %s, want at least %s", took, held)
			}
		})
	}
}

func TestHoldEndsAtItsDeadline(t *testing.T) {
	n := newNetwork(t)
	n.settings.HoldSeconds = 3
	clk := clocktesting.NewFakeClock(time.Now())
	p := n.startProxy(func(c *Config) { c.Clock, c.DrainTimeout = clk, 0 })
	b := n.connect(p, "Ada")
	n.eventually("the player is held", func() bool { return p.front.Players.Held.Count() == 1 })
	clk.Step(3 * time.Second)
	// A new directory repeats the search, in case the player's timer was set after the step.
	n.eventually("the player is disconnected", func() bool { n.publish(); return b.Err() != nil })
	n.expectDisconnect(b, "No slot became available in lobby. Please try again in a moment.")
}

func TestExpiredHoldUsesNonPlayableSeat(t *testing.T) {
	n := newNetwork(t)
	n.settings.HoldSeconds = 1
	n.addServer("lobby-a", serverOptions{playable: 1, slots: 2})
	p := n.startProxy()
	n.join(p, "Ada")
	start := time.Now()
	n.join(p, "Ben", "lobby-a")
	if took := time.Since(start); took < time.Second {
		t.Errorf("joined after %s, want at least 1s", took)
	}
	n.expectDisconnect(n.connect(p, "Cyd"), "No slot became available in lobby. Please try again in a moment.")
}

func TestHeldClientGetsKeepAlives(t *testing.T) {
	n := newNetwork(t)
	n.settings.HoldSeconds = 60
	p := n.startProxy()
	conn := dial(t, p)
	logIn(t, conn, "Ada")
	seen := map[string]bool{}
	for len(seen) < 2 {
		id, payload := readPacket(t, conn)
		if id != keepAliveInConfiguration {
			t.Fatalf("packet ID = %#x, want a keep-alive", id)
		}
		seen[string(payload)] = true
		if err := conn.WritePacket(keepAliveAnswerInConfiguration, payload); err != nil {
			t.Fatal(err)
		}
	}
}

func TestConcurrentJoinsAreSpread(t *testing.T) {
	n := newSerialNetwork(t)
	a, b := n.addServer("lobby-a", serverOptions{}), n.addServer("lobby-b", serverOptions{})
	proxies := []*Proxy{n.startProxy(), n.startProxy()}
	for i := range 100 {
		n.connect(proxies[i%2], fmt.Sprint("player", i))
	}
	n.eventually("all players have joined", func() bool { return len(a.Players())+len(b.Players()) == 100 })
	t.Logf("players on the lobbies: %d and %d", len(a.Players()), len(b.Players()))
	if d := len(a.Players()) - len(b.Players()); d < -4 || d > 4 {
		t.Errorf("players on the lobbies = %d and %d, want a difference of at most 4", len(a.Players()), len(b.Players()))
	}
	if entry := n.servers["lobby-a"].entry; entry.GetDoor() != agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN {
		t.Errorf("door = %s, want open", entry.GetDoor())
	}
}

func TestPlayerIsNotHeldForGroupPinnedToZero(t *testing.T) {
	n := newNetwork(t)
	n.pins = map[string]*int32{"lobby": new(int32(0)), "limbo": new(int32(1))}
	p := n.startProxy()
	n.expectDisconnect(n.connect(p, "Ada"), "lobby is closed for now. Please try again later.")
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"lobby", "limbo"} })
	n.connect(p, "Ben")
	n.eventually("the player waits for the next group", func() bool { return cmp.Equal(p.waiting(), map[string]int32{"limbo": 1}) })
}
