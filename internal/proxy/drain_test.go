// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet/drain"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// drainProgress returns the reported drain progress of lobby-a, or nil if it is not draining.
func (p *Proxy) drainProgress() *agentv1alpha1.MoveProgress {
	for _, m := range p.report().GetReport().GetMoves() {
		if m.GetServer() == "lobby-a" {
			return m
		}
	}
	return nil
}

func TestServerDrainMovesAllPlayers(t *testing.T) {
	const players = 100
	n := newSerialNetwork(t)
	leaving := n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	bots := make([]*mctest.Bot, players)
	for i := range bots {
		bots[i] = n.connect(p, fmt.Sprint("player", i), func(s *mctest.BotSettings) { s.Moves = 20 })
	}
	for _, b := range bots {
		n.waitForServer(b, "lobby-a")
	}
	n.addServer("lobby-b", serverOptions{playable: 60, slots: 60})
	n.addServer("lobby-c", serverOptions{playable: 60, slots: 60})
	start := time.Now()
	n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	for _, b := range bots {
		n.waitForServer(b, "lobby-b", "lobby-c")
		n.expectChat(b, "You were moved here from lobby-a: the server is shutting down")
	}
	t.Logf("%d players were moved in %s", players, time.Since(start))
	n.eventually("the draining server is empty", func() bool { return len(leaving.Players()) == 0 })
	if m := p.drainProgress(); m == nil || m.GetRemaining() != 0 || m.GetWithoutSeat() != 0 {
		t.Errorf("progress = %v, want no remaining players", m)
	}
	if b, c := len(n.servers["lobby-b"].Players()), len(n.servers["lobby-c"].Players()); b != 50 || c != 50 {
		t.Errorf("players on the lobbies = %d and %d, want 50 each", b, c)
	}
	for _, b := range bots {
		if b.Err() != nil {
			t.Errorf("%s: %v", b.Name(), b.Err())
		}
	}
	n.expectNoViolations()
}

func TestServerDrainRetriesUntilSeatsExist(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	n.eventually("the missing seat is reported", func() bool {
		return p.drainProgress().GetRemaining() == 1 && p.drainProgress().GetWithoutSeat() == 1
	})
	if b.Server() != "lobby-a" {
		t.Errorf("server = %q, want lobby-a", b.Server())
	}
	n.addServer("lobby-b", serverOptions{})
	n.waitForServer(b, "lobby-b")
	n.expectNoViolations()
}

func TestCanceledServerDrainMovesNoPlayers(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	n.eventually("the missing seat is reported", func() bool { return p.drainProgress().GetWithoutSeat() == 1 })
	n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN)
	n.addServer("lobby-b", serverOptions{})
	time.Sleep(drain.MoveRetryInterval + 100*time.Millisecond) // the player must not be moved in this time
	if b.Server() != "lobby-a" {
		t.Errorf("server = %q, want lobby-a", b.Server())
	}
	if p.drainProgress() != nil {
		t.Error("progress is reported for a server that is not draining")
	}
}

func TestCanceledServerDrainDropsQueuedMoves(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	n.addServer("lobby-b", serverOptions{})
	for range cap(p.front.Players.MoveSlots) {
		p.front.Players.MoveSlots <- struct{}{}
	}
	n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	p.player("Ada").MoveOff("lobby-a")
	time.Sleep(100 * time.Millisecond) // let the move start to wait for a free MoveSlots entry
	n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN)
	<-p.front.Players.MoveSlots
	time.Sleep(500 * time.Millisecond) // the player must not be moved in this time
	if b.Server() != "lobby-a" {
		t.Errorf("server = %q, want lobby-a", b.Server())
	}
}

// get sends a GET request to the proxy's HTTP port and returns the status and the body.
func (p *Proxy) get(t testing.TB, path string) (int, string) {
	t.Helper()
	resp, err := http.Get("http://" + p.config.HTTP.Addr().String() + path)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(body)
}

func TestCordonedProxyServesButIsNotReady(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	if status, body := p.get(t, "/readyz"); status != http.StatusOK {
		t.Errorf("/readyz before the cordon = %d %s, want 200", status, body)
	}
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.Withdrawn = true })
	if status, body := p.get(t, "/readyz"); status != http.StatusServiceUnavailable || !strings.Contains(body, "withdrawn") {
		t.Errorf("/readyz after the cordon = %d %s, want 503 withdrawn", status, body)
	}
	if status, _ := p.get(t, "/healthz"); status != http.StatusOK {
		t.Errorf("/healthz after the cordon = %d, want 200", status)
	}
	if !p.report().GetReport().GetWithdrawn() {
		t.Error("the report does not show the cordon")
	}
	n.join(p, "Ada", "lobby-a")
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.RefuseWhileWithdrawn = true })
	n.expectDisconnect(n.connect(p, "Bob"), "This proxy is restarting. Please join again in a moment.")
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.Withdrawn = false })
	if status, _ := p.get(t, "/readyz"); status != http.StatusOK {
		t.Errorf("/readyz after the uncordon = %d, want 200", status)
	}
	p.expectMetric(t, "spawnery_proxy_players 1")
	p.expectMetric(t, `spawnery_proxy_logins_total{outcome="in"} 1`)
}

// The test terminates the proxy by canceling the context of Run.
func TestTerminatingProxyWaitsForPlayers(t *testing.T) {
	for name, tt := range map[string]struct {
		timeout        time.Duration
		managerSeconds int32 // drainSeconds in the manager's settings
		leave          bool
		cordonedFor    time.Duration // how long the proxy was cordoned before it terminates
	}{
		"ends when the players have left":    {timeout: time.Minute, leave: true},
		"ends at the configured timeout":     {timeout: 300 * time.Millisecond},
		"ends at the manager's timeout":      {timeout: time.Hour, managerSeconds: 1},
		"counts the timeout from the cordon": {timeout: time.Hour, cordonedFor: time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.addServer("lobby-a", serverOptions{})
			config := n.config()
			config.DrainTimeout, n.settings.DrainSeconds = tt.timeout, tt.managerSeconds
			p, err := New(config, n.log())
			if err != nil {
				t.Fatal(err)
			}
			n.proxies = append(n.proxies, p)
			ctx, terminate := context.WithCancel(n.ctx)
			ended := make(chan error, 1)
			go func() { ended <- p.Run(ctx) }()
			n.publish()
			older := n.join(p, "Ada")
			if tt.cordonedFor == 0 {
				terminate()
			} else {
				n.cordon(p, 0)
				n.eventually("the proxy has recorded the cordon", func() bool { return p.drainer.CordonedAt.Load() != nil })
				p.drainer.CordonedAt.Store(new(time.Now().Add(-tt.cordonedFor)))
			}
			n.eventually("the proxy is not ready", func() bool { return p.ready() != nil })
			newer := n.join(p, "Ben")
			terminate()
			if tt.leave {
				older.Leave()
				newer.Leave()
			} else {
				for _, b := range []*mctest.Bot{older, newer} {
					n.expectDisconnect(b, "The network is restarting. Please join again in a moment.")
				}
			}
			select {
			case err := <-ended:
				if err != nil {
					t.Error(err)
				}
			case <-n.ctx.Done():
				t.Fatal("Run did not return")
			}
		})
	}
}

func TestRestartedProxyServesWithoutManager(t *testing.T) {
	dir := t.TempDir()
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	first := n.startProxy(func(c *Config) { c.StateDir = dir })
	n.join(first, "Ada").Leave()
	restarted := func() *Proxy {
		config := n.config()
		config.StateDir = dir
		p, err := New(config, n.log())
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	var p *Proxy
	n.eventually("the directory is saved", func() bool { p = restarted(); return p.store.View().Complete() })
	ctx, cancel := context.WithCancel(n.ctx)
	ended := make(chan error, 1)
	go func() { ended <- p.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	if p.ready() != nil {
		t.Errorf("ready() = %v, want nil", p.ready())
	}
	b := n.join(p, "Ben", "lobby-a")
	if p.report().GetReport().GetDirectoryRevision() != 0 {
		t.Error("the proxy reports a directory revision that it only loaded from disk")
	}
	b.Leave()
}
