// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/configmaps"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// metricValue returns the value of one series from the proxy's /metrics page.
func (p *Proxy) metricValue(t testing.TB, series string) float64 {
	t.Helper()
	text := p.metricText(t, series)
	if text == "" {
		t.Fatalf("series %s does not exist", series)
	}
	value, err := strconv.ParseFloat(text, 64)
	if err != nil {
		t.Fatal(err)
	}
	return value
}

// metricText returns the value of a series as /metrics prints it, or "" if the series does not
// exist.
func (p *Proxy) metricText(t testing.TB, series string) string {
	t.Helper()
	_, body := p.get(t, "/metrics")
	for line := range strings.Lines(body) {
		if text, ok := strings.CutPrefix(strings.TrimSpace(line), series+" "); ok {
			return text
		}
	}
	return ""
}

func TestMetricsCountPlayerActivity(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.addServer("survival-0", serverOptions{})
	p := n.startProxy()
	n.join(p, "Ada", "lobby-a")
	b := n.connect(p, "Ben", func(s *mctest.BotSettings) { s.Protocol = 767 })
	n.waitForServer(b, "lobby-a")
	if err := p.player("Ben").Switch(n.ctx, "survival-0"); err != nil {
		t.Fatal(err)
	}
	n.waitForServer(b, "survival-0")
	n.eventually("the switch is over", func() bool { return p.metricValue(t, `spawnery_proxy_switch_seconds_count{outcome="in"}`) == 1 })
	p.expectMetric(t, `spawnery_proxy_sessions{protocol="767"} 1`)
	p.expectMetric(t, `spawnery_proxy_sessions{protocol="769"} 1`)
	p.expectMetric(t, `spawnery_proxy_sessions{protocol="766"} 0`)
	p.expectMetric(t, `spawnery_proxy_seat_seconds_count{outcome="granted"} 3`)
	for _, direction := range []string{"from_clients", "to_clients", "from_servers", "to_servers"} {
		if got := p.metricValue(t, fmt.Sprintf("spawnery_proxy_bytes_total{direction=%q}", direction)); got < 100 || got > 10<<20 {
			t.Errorf("%g bytes %s, want between 100 and 10 MiB", got, direction)
		}
	}
	n.servers["lobby-a"].agent.Close()
	if err := p.player("Ben").Switch(n.ctx, "lobby-a"); err == nil {
		t.Fatal("Switch() to a server without an agent = nil, want an error")
	}
	p.expectMetric(t, `spawnery_proxy_switch_seconds_count{outcome="stayed"} 1`)
	p.expectMetric(t, `spawnery_proxy_seat_seconds_count{outcome="silent"} 1`)
}

func TestDisconnectsAreCountedByReason(t *testing.T) {
	n := newNetwork(t)
	n.settings.HoldSeconds = 0
	p := n.startProxy()
	if got := n.waitForDisconnect(n.connect(p, "Ada")); got != "No server is available right now. Please try again in a moment." {
		t.Fatalf("disconnect reason = %q, want the message join.none", got)
	}
	p.expectMetric(t, `spawnery_proxy_refusals_total{reason="join.none"} 1`)
	n.eventually("the kick is counted", func() bool { return p.metricValue(t, `spawnery_proxy_disconnects_total{cause="kicked"}`) == 1 })
}

func TestLeavingPlayerIsCounted(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.connect(p, "Ada")
	n.waitForServer(b, "lobby-a")
	p.expectMetric(t, `spawnery_proxy_disconnects_total{cause="left"} 0`)
	b.Leave()
	// A write to the closed connection can end the session before the read sees its end.
	n.eventually("the disconnect is counted", func() bool {
		return p.metricValue(t, `spawnery_proxy_disconnects_total{cause="left"}`)+
			p.metricValue(t, `spawnery_proxy_disconnects_total{cause="broken"}`) == 1
	})
}

type endedSession struct {
	disconnecting chan struct{}
	leaving       bool
}

func (s endedSession) Disconnecting() <-chan struct{} { return s.disconnecting }
func (s endedSession) Leaving() bool                  { return s.leaving }

func TestDisconnectCause(t *testing.T) {
	closed := make(chan struct{})
	close(closed)
	for want, test := range map[string]struct {
		session endedSession
		errs    []error
	}{
		"kicked":      {endedSession{closed, true}, []error{io.EOF, os.ErrDeadlineExceeded}},
		"transferred": {endedSession{leaving: true}, []error{io.EOF, os.ErrDeadlineExceeded}},
		"left":        {errs: []error{io.EOF, &net.OpError{Op: "read", Err: syscall.ECONNRESET}}},
		"timed_out":   {errs: []error{os.ErrDeadlineExceeded}},
		"broken":      {errs: []error{net.ErrClosed, io.ErrUnexpectedEOF}},
	} {
		for _, err := range test.errs {
			if got := disconnectCause(test.session, fmt.Errorf("reading from the client: %w", err)); got != want {
				t.Errorf("cause after %q = %s, want %s", err, got, want)
			}
		}
	}
}

func TestOnlyKnownMessagesBecomeLabels(t *testing.T) {
	configMaps, err := configmaps.New("")
	if err != nil {
		t.Fatal(err)
	}
	m := newMetrics(&Proxy{roster: newRoster(), configMaps: configMaps, gate: guard.NewConnLimiter(guard.Limits{})})
	for _, reason := range []protocol.Text{
		messages.Text(messages.LimitPackets), messages.Text(messages.LimitPackets), {Translate: "multiplayer.disconnect.server_full"}, protocol.Plain("Ada"),
	} {
		m.Disconnected(reason)
	}
	families, err := m.registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]float64{}
	for _, family := range families {
		if family.GetName() != "spawnery_proxy_refusals_total" {
			continue
		}
		for _, metric := range family.GetMetric() {
			got[metric.GetLabel()[0].GetValue()] = metric.GetCounter().GetValue()
		}
	}
	if len(got) != len(disconnectMessages())+1 || got["limit.packets"] != 2 || got["other"] != 2 {
		t.Errorf("refusals = %v, want only known reasons, with limit.packets=2 and other=2", got)
	}
}

func TestEveryLoginHasOneOutcome(t *testing.T) {
	rejected := &login.RejectedError{Reason: protocol.Plain("why")}
	for want, err := range map[string]error{outcomeIn: nil, outcomeRejected: rejected, outcomeBroken: errors.New("connection reset")} {
		if got := outcomeOf(err); got != want {
			t.Errorf("outcomeOf(%v) = %s, want %s", err, got, want)
		}
	}
	for want, is := range loginErrors() {
		err := &login.RejectedError{Reason: protocol.Plain("why"), Cause: fmt.Errorf("letting in: %w", is)}
		if got := outcomeOf(err); got != want {
			t.Errorf("outcomeOf(%v) = %s, want %s", err, got, want)
		}
	}
}
