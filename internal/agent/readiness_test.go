// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

func TestServerIsReadyOnceForwardingIsVerified(t *testing.T) {
	p := newPod(t)
	p.startAgent()
	p.waitForNotReady("nothing listens on port 25565 yet")
	p.startGame(p.gameSettings())
	p.waitForReady()
}

// clockWithoutTicks is a stopped clock on which only After takes its real time.
type clockWithoutTicks struct{ *clocktesting.FakeClock }

func (clockWithoutTicks) After(d time.Duration) <-chan time.Time { return time.After(d) }

func TestOpenedPortIsNoticedBeforeNextPing(t *testing.T) {
	p := newPod(t)
	p.clock = clockWithoutTicks{clocktesting.NewFakeClock(time.Now())}
	p.startAgent()
	// The only regular ping follows the refusal of the management port.
	p.eventually("the management port was refused", func() bool { return strings.Contains(p.log.String(), "is not connected") }, new(string))
	time.Sleep(100 * time.Millisecond)
	p.startGame(p.gameSettings())
	p.waitForReady()
}

func TestEndOfLoadingIsNoticedBeforeNextPing(t *testing.T) {
	p := newPod(t)
	p.clock = clockWithoutTicks{clocktesting.NewFakeClock(time.Now())}
	loading := p.gameSettings()
	loading.Management, loading.Status = nil, mctest.IgnoreStatus
	game := p.startGame(loading)
	p.startAgent()
	p.waitForNotReady("the game is loading")
	game.Stop()
	<-game.Done()
	p.startGame(p.gameSettings())
	p.waitForReady()
}

// probeAsKubelet starts a readiness probe. The channel receives its status code, or 0 after an error.
func (p *pod) probeAsKubelet() <-chan int {
	p.t.Helper()
	request, err := http.NewRequestWithContext(p.t.Context(), http.MethodGet, p.baseURL+serverspec.ReadyPath, nil)
	if err != nil {
		p.t.Fatal(err)
	}
	request.Header.Set("User-Agent", "kube-probe/1.37")
	code := make(chan int, 1)
	go func() {
		defer close(code)
		if response, err := http.DefaultClient.Do(request); err == nil {
			_ = response.Body.Close()
			code <- response.StatusCode
		}
	}()
	return code
}

func TestKubeletProbeIsAnsweredWhenGameBecomesReady(t *testing.T) {
	p := newPod(t)
	p.clock = clocktesting.NewFakeClock(time.Now())
	settings := p.gameSettings()
	gameClock := clocktesting.NewFakeClock(time.Now())
	settings.StartupDelay, settings.Clock = time.Minute, gameClock
	p.startGame(settings)
	p.startAgent()
	p.waitForNotReady("the game is loading")
	code := p.probeAsKubelet()
	select {
	case got := <-code:
		t.Fatalf("the probe of a loading game returned %d at once", got)
	case <-time.After(100 * time.Millisecond):
	}
	p.eventually("the game waits for its world", gameClock.HasWaiters, new(string))
	gameClock.Step(time.Minute)
	if got := <-code; got != http.StatusOK {
		t.Errorf("the held probe returned %d, want 200", got)
	}
}

func TestKubeletProbeFailsIfGameKeepsStarting(t *testing.T) {
	p := newPod(t)
	p.startAgent()
	if got := <-p.probeAsKubelet(); got != http.StatusServiceUnavailable {
		t.Errorf("the held probe returned %d, want 503", got)
	}
}

func TestServerIsNotReadyWhileWorldLoads(t *testing.T) {
	p := newPod(t)
	settings := p.gameSettings()
	clk := clocktesting.NewFakeClock(time.Now())
	settings.StartupDelay, settings.Clock = time.Minute, clk
	p.startGame(settings)
	p.startAgent()
	p.waitForNotReady("the game is loading")
	p.eventually("the game waits for its world", clk.HasWaiters, new(string))
	clk.Step(time.Minute)
	p.waitForReady()
}

func TestMisconfiguredGameIsNotReady(t *testing.T) {
	tests := map[string]struct {
		change func(*mctest.Settings)
		want   string
	}{
		"forwarding is off": {
			func(s *mctest.Settings) { s.ForwardingSecret = "" },
			"set proxies.velocity.enabled to true in config/paper-global.yml",
		},
		"online mode": {
			func(s *mctest.Settings) { s.ForwardingSecret, s.Authentication = "", mctest.Online },
			"set online-mode to false in server.properties",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			settings := p.gameSettings()
			test.change(&settings)
			p.startGame(settings)
			p.startAgent()
			p.waitForNotReady(test.want)
		})
	}
}

func TestForwardingIsVerifiedAgainAfterRestart(t *testing.T) {
	p := newPod(t)
	first := p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	first.Stop()
	p.waitForNotReady("nothing listens")
	changed := p.gameSettings()
	changed.ForwardingSecret = ""
	second := p.startGame(changed)
	p.waitForNotReady("does not ask for forwarding")
	second.Stop()
	<-second.Done()
	p.waitForNotReady("nothing listens")
	p.startGame(p.gameSettings())
	p.waitForReady()
}

func TestGameWithoutForwardingNeedsNoProbe(t *testing.T) {
	p := newPod(t)
	p.spec.Forwarding, p.spec.Flavor = serverspec.ForwardingNone, serverspec.FlavorVanilla
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
}

func TestGameWithoutManagementProtocolIsPinged(t *testing.T) {
	p := newPod(t)
	settings := p.gameSettings()
	settings.Management = nil
	game := p.startGame(settings)
	p.startAgent()
	p.waitForReady()
	game.Stop()
	p.waitForNotReady("nothing listens")
}

func TestLivenessDoesNotDependOnGame(t *testing.T) {
	p := newPod(t)
	p.startAgent()
	response, err := http.Get(p.baseURL + serverspec.LivePath)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Errorf("GET %s = %s, want 200", serverspec.LivePath, response.Status)
	}
}

func TestAgentExitsWithoutWaitingForATimer(t *testing.T) {
	p := newPod(t)
	p.clock = clocktesting.NewFakeClock(time.Now())
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	p.stopAgent()
}

// freezableGame is a fake game with a relay in front of its game port and its management port. A
// test can freeze each relay to simulate a port that hangs.
type freezableGame struct {
	server           *mctest.Server
	game, management *relay
	// clock is the agent's clock.
	clock *clocktesting.FakeClock
}

// startFreezableGame starts a game behind relays, and an agent with a fake clock.
func startFreezableGame(p *pod) freezableGame {
	p.t.Helper()
	settings := p.gameSettings()
	settings.Address, settings.Management.Address = "127.0.0.1:0", "127.0.0.1:0"
	server := p.startGame(settings)
	h := freezableGame{
		server:     server,
		game:       newRelay(p.t, net.JoinHostPort(p.ip, "25565"), server.Address()),
		management: newRelay(p.t, net.JoinHostPort(p.ip, "25585"), server.ManagementAddress()),
		clock:      clocktesting.NewFakeClock(time.Now()),
	}
	p.clock = h.clock
	p.startAgent()
	return h
}

// waitForStale advances the clock until the server is not ready, and checks that it remains not
// ready for 30 seconds.
func waitForStale(p *pod, clk *clocktesting.FakeClock) {
	p.t.Helper()
	last := ""
	p.eventually("the samples are stale", func() bool {
		ready, message := p.ready()
		last = message
		clk.Step(time.Second)
		return !ready
	}, &last)
	for range 30 {
		clk.Step(time.Second)
		if ready, message := p.ready(); ready || !strings.Contains(message, "the game has not answered since") {
			p.t.Fatalf("readiness of a hung game = %t, %q, want not ready because it does not answer", ready, message)
		}
	}
}

func TestHungGameIsNotReadyAndRefusesSeats(t *testing.T) {
	both := func(h freezableGame, do func(*relay)) { do(h.game); do(h.management) }
	tests := map[string]struct{ hang, recover func(freezableGame) }{
		"both ports hang": {
			func(h freezableGame) { both(h, (*relay).freeze) }, func(h freezableGame) { both(h, (*relay).resume) },
		},
		// Network threads keep answering pings while the game's main thread hangs.
		"only the management port hangs": {
			func(h freezableGame) { h.management.freeze() }, func(h freezableGame) { h.management.resume() },
		},
		"only the main thread hangs": {
			func(h freezableGame) { h.server.Hang() }, func(h freezableGame) { h.server.Recover() },
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			h := startFreezableGame(p)
			p.waitForReady()
			t.Cleanup(h.server.Recover)
			test.hang(h)
			waitForStale(p, h.clock)
			client, address := p.seatClient()
			p.expectRefusal(client, address, seatrequest.UnknownCounts)
			test.recover(h)
			last := ""
			p.eventually("the server is ready again", func() bool {
				h.clock.Step(time.Second)
				ready, message := p.ready()
				last = message
				return ready
			}, &last)
		})
	}
}

func TestWrongManagementSecretFallsBackToPing(t *testing.T) {
	p := newPod(t)
	p.spec.Forwarding = serverspec.ForwardingNone
	manager := p.startManager()
	settings := p.gameSettings()
	settings.Management.Secret = strings.Repeat("x", 40)
	p.startGame(settings)
	p.startAgent()
	p.waitForReady()
	p.join("Alice")
	manager.waitForReport("the ping counts one player and the detail names the secret", func(r *agentv1alpha1.ServerReport) bool {
		return r.GetOnline() == 1 && strings.Contains(r.GetDetail(), "management-server-secret in server.properties")
	})
}
