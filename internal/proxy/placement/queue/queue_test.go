// SPDX-License-Identifier: Apache-2.0

package queue

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

const group = "survival"

func newQueues() (*Queues, *clocktesting.FakeClock) {
	clk := clocktesting.NewFakeClock(time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC))
	return New(clk, func() {}), clk
}

func state(length int32, places ...*agentv1alpha1.QueuePlace) *agentv1alpha1.Queues {
	return &agentv1alpha1.Queues{Queues: []*agentv1alpha1.QueueState{{Group: group, Length: length, Places: places}}}
}

func wantPolls(t *testing.T, entries []*Entry, want ...Status) {
	t.Helper()
	var got []Status
	for _, entry := range entries {
		got = append(got, entry.Poll())
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("status (-want +got):\n%s", diff)
	}
}

func TestManagerDecidesUntilItIsSilent(t *testing.T) {
	q, clk := newQueues()
	q.Apply(state(7))
	entries := []*Entry{q.Join(Request{Group: group}, 100), q.Join(Request{Group: group}, 100)}
	wantPolls(t, entries, Status{Length: 9}, Status{Length: 9})

	q.Apply(state(9, &agentv1alpha1.QueuePlace{Id: 1, Position: 8, Number: 20}, &agentv1alpha1.QueuePlace{Id: 2, Position: 1, Number: 10, Turn: true}))
	wantPolls(t, entries, Status{Position: 8, Length: 9}, Status{Position: 1, Length: 9, Turn: true})
	if got := entries[0].Report(clk.Now()).GetNumber(); got != 20 {
		t.Errorf("reported number = %d, want 20", got)
	}

	q.Apply(state(9))
	clk.Step(managerTimeout - time.Millisecond)
	wantPolls(t, entries, Status{Position: 8, Length: 9}, Status{Position: 1, Length: 9})

	clk.Step(time.Millisecond)
	wantPolls(t, entries, Status{Position: 2, Length: 2}, Status{Position: 1, Length: 2, Turn: true})
}

func TestProxyAloneServesInOrder(t *testing.T) {
	q, clk := newQueues()
	first, second, vip := q.Join(Request{Group: group}, 3), q.Join(Request{Group: group}, 3), q.Join(Request{Group: group, Priority: true}, 3)
	wantPolls(t, []*Entry{vip, first, second}, Status{Position: 1, Length: 3, Turn: true}, Status{Position: 2, Length: 3}, Status{Position: 3, Length: 3})
	vip.Leave()
	wantPolls(t, []*Entry{first, second}, Status{Position: 1, Length: 2, Turn: true}, Status{Position: 2, Length: 2})

	clk.Step(busyTimeout)
	if !second.Poll().Turn {
		t.Error("a busy player blocks the next")
	}
}

func TestWaitForOneServerBlocksOnlyThatServer(t *testing.T) {
	q, _ := newQueues()
	var entries []*Entry
	for _, server := range []string{"x", "x", "", "y"} {
		entries = append(entries, q.Join(Request{Group: group, Server: server}, 4))
	}
	wantPolls(t, entries,
		Status{Position: 1, Length: 4, Turn: true}, Status{Position: 2, Length: 4}, Status{Position: 3, Length: 4, Turn: true}, Status{Position: 4, Length: 4})
}

func TestFullQueueTakesOnlyTransferredPlayers(t *testing.T) {
	q, _ := newQueues()
	q.Apply(state(4))
	if q.Join(Request{Group: group}, 5) == nil {
		t.Error("the fifth of five players was refused")
	}
	if q.Join(Request{Group: group}, 5) != nil {
		t.Error("the sixth of five players was accepted")
	}
	if q.Join(Request{Group: group, Number: 1}, 5) == nil {
		t.Error("a player with a number was refused")
	}
}
