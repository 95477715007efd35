// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/managertest"
)

type proxyStream = grpc.BidiStreamingServer[agentv1alpha1.ProxyMessage, agentv1alpha1.ProxyOrder]

// proxySessions passes each proxy session to the test, and keeps it open until end receives.
type proxySessions struct {
	streams chan proxyStream
	end     chan struct{}
	// rules receives the JoinRules that the proxy is given.
	rules chan *agentv1alpha1.JoinRules
}

func (m *proxySessions) serve(stream proxyStream) error {
	m.streams <- stream
	select {
	case <-m.end:
	case <-stream.Context().Done():
	}
	return nil
}

// startProxy connects a proxy with one player. It reports only when it is told to.
func startProxy(t *testing.T, capabilities []string, changed chan struct{}) *proxySessions {
	t.Helper()
	m := &proxySessions{streams: make(chan proxyStream, 8), end: make(chan struct{}), rules: make(chan *agentv1alpha1.JoinRules, 8)}
	a := newTestClient(t, clock.RealClock{}, Timing{RetryMin: time.Millisecond, ReportSpacing: time.Millisecond, ReportInterval: time.Hour})
	managertest.StartFor(t, a.cfg.Directory, managertest.Hooks{ProxySession: m.serve})
	a.cfg.Capabilities = capabilities
	ended := make(chan error, 1)
	go func() {
		ended <- RunProxy(t.Context(), a.cfg, ProxyPeer{
			Report: func() *agentv1alpha1.ProxyMessage {
				return &agentv1alpha1.ProxyMessage{Message: &agentv1alpha1.ProxyMessage_Report{Report: &agentv1alpha1.ProxyReport{
					Roster: []*agentv1alpha1.RosterEntry{{Player: &agentv1alpha1.Player{Name: "Ada"}}},
				}}}
			},
			Changed: changed, OnOrder: func(_ context.Context, order *agentv1alpha1.ProxyOrder, _ func(*agentv1alpha1.ProxyMessage)) {
				if rules := order.GetJoinRules(); rules != nil {
					m.rules <- rules
				}
			},
		})
	}()
	t.Cleanup(func() {
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Errorf("RunProxy() = %v, want context.Canceled", err)
		}
	})
	return m
}

func TestRosterDeltasNeedBothSides(t *testing.T) {
	deltas := []string{agentv1alpha1.CapabilityRosterDeltas}
	for name, test := range map[string]struct {
		proxy, manager []string
		// want holds the sequence numbers of one session's reports. A whole roster has 0.
		want []uint64
	}{
		"both":             {deltas, deltas, []uint64{0, 1, 2, 0, 1}},
		"only the proxy":   {deltas, nil, []uint64{0, 0, 0}},
		"only the manager": {nil, deltas, []uint64{0, 0, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			changed := make(chan struct{}, 1)
			m := startProxy(t, test.proxy, changed)
			for session := range 2 {
				got, err := readSequences(<-m.streams, test.manager, changed, len(test.want))
				if err != nil || !slices.Equal(got, test.want) {
					t.Fatalf("sequences in session %d = %v, %v, want %v", session, got, err, test.want)
				}
				m.end <- struct{}{}
			}
		})
	}
}

func TestProxyGetsWholeRulesAndADeltaNeedsAListOfItsSession(t *testing.T) {
	m := startProxy(t, []string{agentv1alpha1.CapabilityRuleDeltas}, nil)
	send := func(orders ...*agentv1alpha1.ProxyOrder) {
		stream := <-m.streams
		for _, order := range slices.Insert(orders, 0, &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_Welcome{Welcome: &agentv1alpha1.Welcome{}}}) {
			if err := stream.Send(order); err != nil {
				t.Fatal(err)
			}
		}
	}
	ban := []*agentv1alpha1.JoinRule{{Name: "eve"}}
	whole := &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_JoinRules{JoinRules: &agentv1alpha1.JoinRules{Rules: ban}}}
	delta := &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_JoinRulesDelta{JoinRulesDelta: &agentv1alpha1.JoinRulesDelta{
		RulesEdit: &agentv1alpha1.ListEdit{Inserted: []uint32{0}}, Rules: ban,
	}}}
	send(whole, delta)
	got := []int{len((<-m.rules).GetRules()), len((<-m.rules).GetRules())}
	m.end <- struct{}{}
	// The proxy ends this session, and keeps its rules.
	send(delta)
	send(whole)
	if got = append(got, len((<-m.rules).GetRules())); !slices.Equal(got, []int{1, 2, 1}) {
		t.Errorf("the proxy got lists with %v rules, want 1, 2 and 1", got)
	}
}

// readSequences welcomes a proxy and reads n reports. It causes the fourth with ResendRoster, and the
// others with a change.
func readSequences(stream proxyStream, capabilities []string, changed chan<- struct{}, n int) ([]uint64, error) {
	if _, err := stream.Recv(); err != nil {
		return nil, err
	}
	orders := map[int]*agentv1alpha1.ProxyOrder{
		0: {Order: &agentv1alpha1.ProxyOrder_Welcome{Welcome: &agentv1alpha1.Welcome{Capabilities: capabilities}}},
		3: {Order: &agentv1alpha1.ProxyOrder_ResendRoster{ResendRoster: &agentv1alpha1.ResendRoster{}}},
	}
	var sequences []uint64
	for i := range n {
		if orders[i] == nil {
			changed <- struct{}{}
		} else if err := stream.Send(orders[i]); err != nil {
			return nil, err
		}
		message, err := stream.Recv()
		if err != nil {
			return nil, err
		}
		report := message.GetReport()
		if (report.GetRosterDelta() == nil) == (len(report.GetRoster()) == 0) {
			return nil, fmt.Errorf("want either a roster or a delta in %v", report)
		}
		sequences = append(sequences, report.GetRosterDelta().GetSequence())
	}
	return sequences, nil
}
