// SPDX-License-Identifier: Apache-2.0

package refusals

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/backend"
)

var (
	start           = time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	home, elsewhere = netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("198.51.100.1")
)

func TestEvidenceOfAFailedLogin(t *testing.T) {
	for name, tt := range map[string]struct {
		err  error
		want Evidence
	}{
		"a hung game":          {errors.Join(context.DeadlineExceeded, &net.OpError{Op: "read", Err: net.ErrClosed}), Anyone},
		"a plugin's refusal":   {&backend.RefusedError{Reason: protocol.Plain("no database")}, KnownPlayer},
		"a closed connection":  {io.EOF, KnownPlayer},
		"a wrong secret":       {&backend.RefusedError{Reason: protocol.Plain("Unable to verify player details")}, Excused},
		"no forwarding":        {&backend.ForwardingError{}, Excused},
		"an unreachable port":  {&net.OpError{Op: "dial", Err: context.DeadlineExceeded}, Excused},
		"the proxy's shutdown": {context.Canceled, Excused},
	} {
		if got := OfLogin("lobby", fmt.Errorf("logging in: %w", tt.err)).Evidence; got != tt.want {
			t.Errorf("%s: evidence = %d, want %d", name, got, tt.want)
		}
	}
}

func TestCauseOfAFailedConfiguration(t *testing.T) {
	for err, want := range map[error]agentv1alpha1.RefusalCause{
		&net.OpError{Op: "read", Err: os.ErrDeadlineExceeded}: agentv1alpha1.RefusalCause_REFUSAL_CAUSE_GAME_SILENT,
		io.EOF: agentv1alpha1.RefusalCause_REFUSAL_CAUSE_GAME_REFUSED,
	} {
		if got := OfConfiguration("lobby", err); got != (Fault{KnownPlayer, want, "lobby"}) {
			t.Errorf("%v: fault = %v, want %v for a known player", err, got, want)
		}
	}
}

func TestOutcomesCountAStrangerOnlyForAFaultThatHitsAnyone(t *testing.T) {
	for evidence, want := range map[Evidence][]string{Excused: nil, KnownPlayer: {"ada"}, Anyone: {"ada", "scanner"}} {
		outcomes, fault := NewOutcomes(clocktesting.NewFakeClock(start), func() {}), Fault{Evidence: evidence}
		outcomes.Refused("Earlier", fault)
		outcomes.Joined("Ada")
		outcomes.Refused("Meanwhile", fault)
		outcomes.Left()
		outcomes.Refused("Ada", fault)
		outcomes.Refused("ADA", fault)
		outcomes.Refused("Scanner", fault)
		var got []string
		for _, login := range outcomes.Report().GetRefused() {
			got = append(got, login.GetPlayer())
		}
		if !slices.Equal(got, want) {
			t.Errorf("with evidence %d, the report has %v, want %v", evidence, got, want)
		}
	}
}

func TestOutcomesKeepTheLastPlayers(t *testing.T) {
	outcomes := NewOutcomes(clocktesting.NewFakeClock(start), func() {})
	for i := range 100 {
		outcomes.Refused(strconv.Itoa(i), Fault{Evidence: Anyone})
	}
	if got := outcomes.Report().GetRefused(); len(got) != maxRefused || got[maxRefused-1].GetPlayer() != "99" {
		t.Errorf("the report has %v, want the last %d players", got, maxRefused)
	}
}

func TestLogAllowsABurstAndCountsTheRest(t *testing.T) {
	var lines []string
	clk := clocktesting.NewFakeClock(start)
	log := NewLog(funcr.NewJSON(func(line string) { lines = append(lines, line) }, funcr.Options{}), clk)
	for range addressBurst + 7 {
		log.Write(Client{Attempt: Ping, From: elsewhere}, "flood")
	}
	log.Write(Client{Attempt: Login, From: home}, "banned")
	if len(lines) != addressBurst+1 || !strings.Contains(lines[addressBurst], `"omitted":7`) {
		t.Errorf("got %d lines, the last being %s; want the burst, and the other address with 7 omitted", len(lines), lines[len(lines)-1])
	}
	for i := range 2 * totalBurst {
		log.Write(Client{From: netip.AddrFrom4([4]byte{10, byte(i >> 8), byte(i), 1})}, "flood")
	}
	clk.Step(time.Second)
	log.Write(Client{From: home}, "banned")
	if len(lines) != totalBurst+1 {
		t.Errorf("got %d lines from many addresses, want %d", len(lines), totalBurst+1)
	}
}

func TestUntrustedHeadersAreForgotten(t *testing.T) {
	var headers UntrustedHeaders
	headers.Record(elsewhere, start)
	headers.Record(home, start.Add(time.Minute))
	headers.Record(home, start.Add(time.Minute))
	for name, tt := range map[string]struct{ got, want []string }{
		"at first":          {headers.Peers(nil, start), []string{"192.0.2.1", "198.51.100.1"}},
		"once trusted":      {headers.Peers([]string{"192.0.2.0/24"}, start), []string{"198.51.100.1"}},
		"after ten minutes": {headers.Peers(nil, start.Add(headerMemory)), []string{"192.0.2.1"}},
	} {
		if !slices.Equal(tt.got, tt.want) {
			t.Errorf("%s: peers = %v, want %v", name, tt.got, tt.want)
		}
	}
}
