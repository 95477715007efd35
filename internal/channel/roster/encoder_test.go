// SPDX-License-Identifier: Apache-2.0

package roster

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

type (
	entry   = agentv1alpha1.RosterEntry
	entries = []*entry
	delta   = agentv1alpha1.RosterDelta
)

var supportsDeltas = &agentv1alpha1.Welcome{Capabilities: []string{agentv1alpha1.CapabilityRosterDeltas}}

func on(name, server string) *entry {
	return &entry{Player: &agentv1alpha1.Player{Name: name}, Server: server}
}

// wantEncoded encodes a roster. If want is nil, the roster must stay whole.
func wantEncoded(t *testing.T, e *Encoder, roster entries, want *delta) {
	t.Helper()
	got, wantReport := &agentv1alpha1.ProxyReport{Roster: roster}, &agentv1alpha1.ProxyReport{RosterDelta: want}
	if want == nil {
		wantReport.Roster = roster
	}
	e.Encode(got)
	if diff := cmp.Diff(wantReport, got, protocmp.Transform()); diff != "" {
		t.Errorf("report (-want +got):\n%s", diff)
	}
}

func TestRosterIsSentWholeThenAsChanges(t *testing.T) {
	e := NewEncoder(supportsDeltas)
	wantEncoded(t, e, entries{on("Ada", "a"), on("Ben", "a")}, nil)
	wantEncoded(t, e, entries{on("Ben", "a"), on("Ada", "a")}, &delta{Sequence: 1, Players: 2})
	wantEncoded(t, e, entries{on("Ada", "b"), on("Cyd", "a")},
		&delta{Sequence: 2, Players: 2, Removed: []string{"Ben"}, Changed: entries{on("Ada", "b"), on("Cyd", "a")}})
	e.Reset()
	wantEncoded(t, e, entries{on("Ada", "b")}, nil)
	wantEncoded(t, e, nil, &delta{Sequence: 1, Removed: []string{"Ada"}})
}

func TestEveryFieldOfAnEntryIsCompared(t *testing.T) {
	changes := []func(*entry){
		func(e *entry) { e.Player.Uuid = []byte{1} },
		func(e *entry) { e.Server = "b" },
		func(e *entry) { e.Destination = "b" },
		func(e *entry) { e.Watches = true },
		func(e *entry) { e.Queue = &agentv1alpha1.QueueEntry{Id: 1} },
	}
	ada := on("Ada", "a")
	// The player and the player's name are the two fields without a change.
	if fields := ada.ProtoReflect().Descriptor().Fields().Len() + ada.GetPlayer().ProtoReflect().Descriptor().Fields().Len(); fields != len(changes)+2 {
		t.Fatalf("an entry has %d fields; add the new field to sentEntry, to the manager's rosterEntry and to this test", fields)
	}
	e := NewEncoder(supportsDeltas)
	wantEncoded(t, e, entries{ada}, nil)
	for i, change := range changes {
		change(ada)
		wantEncoded(t, e, entries{ada}, &delta{Sequence: uint64(i + 1), Players: 1, Changed: entries{ada}})
	}
}

func TestQueuedPlayerIsSentAgainOnlyWithNews(t *testing.T) {
	queued := func(queue *agentv1alpha1.QueueEntry) entries {
		return entries{{Player: &agentv1alpha1.Player{Name: "Ada"}, Queue: queue}}
	}
	e := NewEncoder(supportsDeltas)
	wantEncoded(t, e, queued(&agentv1alpha1.QueueEntry{Id: 1, WaitedMicroseconds: 1}), nil)
	wantEncoded(t, e, queued(&agentv1alpha1.QueueEntry{Id: 1, WaitedMicroseconds: 2}), &delta{Sequence: 1, Players: 1})
	for i, news := range []*agentv1alpha1.QueueEntry{{Id: 1, Number: 7}, {Id: 1, Number: 7, Server: "a"}, nil} {
		wantEncoded(t, e, queued(news), &delta{Sequence: uint64(i + 2), Players: 1, Changed: queued(news)})
	}
}

func TestRostersStayWholeForManagerWithoutCapability(t *testing.T) {
	e := NewEncoder(&agentv1alpha1.Welcome{})
	for range 2 {
		wantEncoded(t, e, entries{on("Ada", "a")}, nil)
	}
}

func TestRosterWithRepeatedNameStaysWhole(t *testing.T) {
	e := NewEncoder(supportsDeltas)
	wantEncoded(t, e, entries{on("Ada", "a")}, nil)
	wantEncoded(t, e, entries{on("Ada", "a"), on("Ada", "b")}, nil)
	wantEncoded(t, e, entries{on("Ada", "b")}, nil)
}

func TestUnchangedRosterTakesFewBytes(t *testing.T) {
	var roster entries
	for i := range 2500 {
		roster = append(roster, on(fmt.Sprint("Player", i), "a"))
	}
	e := NewEncoder(supportsDeltas)
	e.Encode(&agentv1alpha1.ProxyReport{Roster: roster})
	report := &agentv1alpha1.ProxyReport{Roster: roster}
	e.Encode(report)
	if size := proto.Size(report); size > 8 {
		t.Errorf("the report has %d bytes, want at most 8", size)
	}
}
