// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func reportWith(names string) *agentv1alpha1.ServerMessage {
	message := report(0)
	for name := range strings.FieldsSeq(names) {
		message.GetReport().Players = append(message.GetReport().GetPlayers(), &agentv1alpha1.Player{Name: name})
	}
	return message
}

func TestOnlyRepeatedPlayersAreOmitted(t *testing.T) {
	var list playerList
	var got []bool
	for _, names := range []string{"", "", "Ada", "Ada", "Ben", "", "Ben", "Ben", "Ben", "Ben", "Ben", "Ben", "Ben"} {
		sent := reportWith(names).GetReport()
		list.omitIfUnchanged(sent)
		if lost := names != "" && len(sent.GetPlayers()) == 0; lost != sent.GetSamePlayers() {
			t.Errorf("the report for %q is %v", names, sent)
		}
		got = append(got, sent.GetSamePlayers())
	}
	want := []bool{false, false, false, true, false, false, false, true, true, true, true, true, false}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("same_players (-want +got):\n%s", diff)
	}
}

func TestEachSessionSendsThePlayersAndOnlyACapableManagerGetsThemOnce(t *testing.T) {
	got := make(chan [2]bool, 3)
	capabilities := [][]string{{agentv1alpha1.CapabilitySamePlayers}, {agentv1alpha1.CapabilitySamePlayers}, nil}
	sessions := make(chan []string, len(capabilities))
	for _, next := range capabilities {
		sessions <- next
	}
	m := startManager(t, func(_ int, stream serverStream) error {
		select {
		case welcome := <-sessions:
			return readTwoReports(stream, welcome, got)
		default:
			return greet(stream, ignore)
		}
	})
	a := newTestClient(t, clock.RealClock{}, fastTiming)
	a.peer.Report = func() *agentv1alpha1.ServerMessage { return reportWith("Ada") }
	a.pointAt(m)
	a.start()
	for i, want := range [][2]bool{{false, true}, {false, true}, {false, false}} {
		if same := <-got; same != want {
			t.Errorf("same_players in session %d = %v, want %v", i, same, want)
		}
	}
}

func readTwoReports(stream serverStream, capabilities []string, results chan<- [2]bool) error {
	var same [2]bool
	defer func() { results <- same }()
	if _, err := stream.Recv(); err != nil {
		return err
	}
	welcome := &agentv1alpha1.ServerOrder_Welcome{Welcome: &agentv1alpha1.Welcome{Capabilities: capabilities}}
	if err := stream.Send(&agentv1alpha1.ServerOrder{Order: welcome}); err != nil {
		return err
	}
	for i := range same {
		message, err := stream.Recv()
		if err != nil {
			return err
		}
		same[i] = message.GetReport().GetSamePlayers()
	}
	return nil
}
