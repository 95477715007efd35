// SPDX-License-Identifier: Apache-2.0

package server

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/throttle"
)

var start = time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)

// tryWrite reports whether a changed status is written now.
func tryWrite(limits *writeLimits, server *writeHistory, previous, current v1alpha1.ServerStatus, now time.Time) bool {
	_, postponed := limits.postpone(server, previous, current, now)
	if !postponed {
		server.record(previous, current, now)
	}
	return !postponed
}

func withPlayers(players int32, conditions ...metav1.Condition) v1alpha1.ServerStatus {
	return v1alpha1.ServerStatus{Phase: v1alpha1.ServerReady, Players: &players, Slots: new(int32(20)), Conditions: conditions}
}

// Every server has a new count every second.
func TestCountWritesShareOneBudget(t *testing.T) {
	const seconds = 120
	tests := map[string]struct {
		servers int
		// players is the new count. The old one is 5, and 20 is full.
		players int32
		wantAge time.Duration
	}{
		"a small network":        {25, 6, 4 * time.Second},
		"a medium network":       {100, 6, throttle.CountInterval},
		"a large network":        {400, 6, 41 * time.Second},
		"a server that fills up": {1, 20, time.Second},
		"many that fill up":      {400, 20, 41 * time.Second},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			limits := writeLimits{pace: &throttle.CountPace{}}
			servers := make([]writeHistory, tt.servers)
			writes, written := 0, slices.Repeat([]time.Time{start}, tt.servers)
			for second := range seconds {
				now := start.Add(time.Duration(second) * time.Second)
				for i := range tt.servers {
					if age := now.Sub(written[i]); age > tt.wantAge {
						t.Fatalf("the count of server %d is %s old, want at most %s", i, age, tt.wantAge)
					}
					if tryWrite(&limits, &servers[i], withPlayers(5), withPlayers(tt.players), now) {
						writes, written[i] = writes+1, now
					}
				}
			}
			if limit := throttle.SharedBurst + 10*seconds; writes > limit {
				t.Errorf("writes = %d, want at most %d", writes, limit)
			}
		})
	}
}

func TestLabelsAndTickRatesKeepTheLongInterval(t *testing.T) {
	for name, change := range map[string]func(*v1alpha1.ServerStatus){
		"labels":    func(s *v1alpha1.ServerStatus) { s.Labels = map[string]string{"map": "castle"} },
		"tick rate": func(s *v1alpha1.ServerStatus) { s.TickRate.Actual = new(int32(19)) },
	} {
		var limits writeLimits
		current := withPlayers(5)
		change(&current)
		var server writeHistory
		server.record(withPlayers(4), withPlayers(5), start)
		if wait, _ := limits.postpone(&server, withPlayers(5), current, start); wait != throttle.CountInterval {
			t.Errorf("%s wait %s, want %s", name, wait, throttle.CountInterval)
		}
	}
}

func TestOtherChangesDoNotWaitForTheBudget(t *testing.T) {
	var limits writeLimits
	for range 2 * throttle.SharedBurst {
		tryWrite(&limits, &writeHistory{}, withPlayers(5), withPlayers(6), start)
	}
	for name, change := range map[string]func(*v1alpha1.ServerStatus){
		"phase":       func(s *v1alpha1.ServerStatus) { s.Phase = v1alpha1.ServerDraining },
		"last player": func(s *v1alpha1.ServerStatus) { s.Players, s.EmptySince = new(int32(0)), &metav1.Time{Time: start} },
		"door":        func(s *v1alpha1.ServerStatus) { s.JoinsOpen = new(false) },
		"slots":       func(s *v1alpha1.ServerStatus) { s.Slots = new(int32(30)) },
		"mismatch": func(s *v1alpha1.ServerStatus) {
			s.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionCountsAgree, Status: metav1.ConditionFalse}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			var server writeHistory
			current := withPlayers(6)
			if tryWrite(&limits, &server, withPlayers(5), current, start) {
				t.Fatal("a count was written, want the budget to be used up")
			}
			change(&current)
			if !tryWrite(&limits, &server, withPlayers(5), current, start) {
				t.Error("the write was postponed")
			}
		})
	}
}

func TestConnectingProxiesCauseFewWrites(t *testing.T) {
	var limits writeLimits
	agree := metav1.Condition{Type: v1alpha1.ConditionCountsAgree, Status: metav1.ConditionTrue}
	writes, servers := 0, make([]writeHistory, 1000)
	for i := range servers {
		wait, postponed := limits.postpone(&servers[i], withPlayers(5), withPlayers(5, agree), start)
		if wait != 0 {
			t.Fatalf("server %d is requeued after %s, want no requeue", i, wait)
		}
		if !postponed {
			writes++
		}
	}
	if writes != throttle.SharedBurst {
		t.Errorf("writes = %d, want %d", writes, throttle.SharedBurst)
	}
	if !tryWrite(&limits, &servers[999], withPlayers(5), withPlayers(6, agree), start) {
		t.Error("the condition was not written with the next count")
	}
}

func TestOnlyEventsOfAMassStartAreOmitted(t *testing.T) {
	var limits writeLimits
	starting, ready := v1alpha1.ServerStatus{Phase: v1alpha1.ServerStarting}, withPlayers(0)
	omitted := 0
	for range 100 {
		omitted += len(limits.omittedEvents(starting, ready, start))
	}
	if want := 100 - throttle.SharedBurst; omitted != want {
		t.Errorf("omitted events = %d, want %d", omitted, want)
	}
	recovering, failed := starting, v1alpha1.ServerStatus{Phase: v1alpha1.ServerFailed}
	recovering.ReadySince = &metav1.Time{Time: start}
	for name, change := range map[string][2]v1alpha1.ServerStatus{
		"recovery": {recovering, ready}, "late start": {failed, ready}, "failure": {starting, failed},
	} {
		if got := limits.omittedEvents(change[0], change[1], start); got != nil {
			t.Errorf("%s: omitted %v, want nothing", name, got)
		}
	}
}

func TestPluginChangesAreRateLimited(t *testing.T) {
	for name, toggle := range map[string]func(*v1alpha1.ServerStatus, time.Time){
		"joins":     func(s *v1alpha1.ServerStatus, _ time.Time) { s.JoinsOpen = new(true) },
		"seats":     func(s *v1alpha1.ServerStatus, _ time.Time) { s.PlayableSlots = new(int32(12)) },
		"round end": func(s *v1alpha1.ServerStatus, now time.Time) { s.RoundEndedAt = &metav1.Time{Time: now} },
		"round and joins": func(s *v1alpha1.ServerStatus, now time.Time) {
			s.RoundEndedAt, s.JoinsOpen = &metav1.Time{Time: now}, new(true)
		},
		"seats and counts": func(s *v1alpha1.ServerStatus, _ time.Time) {
			s.PlayableSlots, s.Players = new(int32(12)), new(int32(6))
		},
	} {
		t.Run(name, func(t *testing.T) {
			var limits writeLimits
			var server writeHistory
			initial := v1alpha1.ServerStatus{JoinsOpen: new(false), Players: new(int32(5)), Slots: new(int32(20))}
			previous, written := initial, 0
			for step := range 100 { // Ten changes a second, for ten seconds.
				now := start.Add(time.Duration(step) * 100 * time.Millisecond)
				desired := *initial.DeepCopy()
				if step%2 == 0 {
					toggle(&desired, now)
				}
				if !pluginChanged(previous, desired) || !tryWrite(&limits, &server, previous, desired, now) {
					continue
				}
				previous = desired
				written++
			}
			if written != throttle.WriteBurst {
				t.Errorf("writes in ten seconds = %d, want %d", written, throttle.WriteBurst)
			}
		})
	}
}
