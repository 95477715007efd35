// SPDX-License-Identifier: Apache-2.0

package ordinals_test

import (
	"slices"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

// simulation simulates a persistent group in steps of five seconds. The production packages decide
// phases, backoff and size, and the simulation applies their decisions.
type simulation struct {
	clock    time.Time
	replicas int
	// runs reports whether an ordinal's pod can start with the given spec.
	runs func(ordinal int, spec model.SpecState) bool
	// notReady is the largest number of ordinals that were not Ready at the same time. deleted
	// lists the deleted servers in order. edit resets both.
	notReady           int
	deleted            []string
	servers            []model.Server
	streak             backoff.Streak
	observedGeneration int64
	generation         int64
	attempts           []time.Time
	// worlds is the zero value unless the group has spec.sleep.
	worlds ordinals.Worlds
}

const resyncInterval = 5 * time.Second

func (w *simulation) step() {
	w.clock = w.clock.Add(resyncInterval)
	for i := range w.servers {
		w.advancePhase(&w.servers[i])
	}
	w.servers = slices.DeleteFunc(w.servers, func(s model.Server) bool { return s.Phase == v1alpha1.ServerTerminating })
	rule, required := w.required()
	w.streak = backoff.CountFailures(backoff.History{
		Streak: w.streak, ObservedGeneration: w.observedGeneration, Generation: w.generation,
		ResetRule: rule, Servers: w.servers,
	}, required)
	w.observedGeneration, w.worlds.Failures = w.generation, w.streak.Failures
	plan := ordinals.DecidePersistentSize(ordinals.Input{
		Now: w.clock, Replicas: w.replicas, Servers: w.servers, Worlds: w.worlds,
		Gate: backoff.MayCreate(backoff.DecideBackoff(w.streak, w.clock)),
	})
	w.notReady = max(w.notReady, len(plan.Unready))
	for _, ordinal := range plan.CreateOrdinals {
		w.servers = append(w.servers, server(ordinal, v1alpha1.ServerPending))
		if ordinal == 1 {
			w.attempts = append(w.attempts, w.clock)
		}
	}
	w.worlds.Records = plan.Worlds.Records
	removals := plan.Worlds.Remove
	if plan.Removal != nil {
		removals = append(removals, *plan.Removal)
	}
	for i := range w.servers {
		if s := &w.servers[i]; model.HasAction(removals, s.Name) {
			s.Deletion, w.deleted = model.DeletionRequested, append(w.deleted, s.Name)
		}
	}
}

func (w *simulation) required() (backoff.ResetRule, []int) {
	var all, failed []int
	for ordinal := range w.replicas {
		all = append(all, ordinal)
	}
	if w.worlds.After == 0 {
		return backoff.AllRequiredReady, all
	}
	for _, record := range w.worlds.Records {
		hasFailed := func(s model.Server) bool { return s.Ordinal == record.Ordinal && !s.FailedAt.IsZero() }
		if !record.FailedAt.IsZero() || slices.ContainsFunc(w.servers, hasFailed) {
			failed = append(failed, record.Ordinal)
		}
	}
	return backoff.AllFailedReady, failed
}

// edit simulates a spec change, after which all existing servers have an old spec. It also replaces
// w.runs.
func (w *simulation) edit(runs func(ordinal int, spec model.SpecState) bool) {
	for i := range w.servers {
		w.servers[i].Spec = model.SpecOld
	}
	w.generation, w.runs, w.notReady, w.deleted = w.generation+1, runs, 0, nil
}

// advancePhase applies phase transitions until the server's phase is stable.
func (w *simulation) advancePhase(s *model.Server) {
	for range 7 {
		in := phase.Input{
			Now: w.clock, Phase: s.Phase, Acceptance: phase.Accepted, Clocks: s.Clocks, Deletion: s.Deletion,
			Limits: phase.Limits{Startup: 300 * time.Second, Drain: time.Minute, Retention: 3600 * time.Second},
			Pod:    phase.PodWaiting,
		}
		if w.runs(s.Ordinal, s.Spec) {
			in.Pod, in.Agent = phase.PodReady, phase.AgentReady
		}
		d := phase.Decide(in)
		moved := d.Next != s.Phase
		s.Phase, s.Clocks = d.Next, d.Clocks
		if s.Phase == v1alpha1.ServerFailed {
			s.Counts = model.Counts{} // Its game has never run.
		}
		if !moved {
			return
		}
	}
}

func (w *simulation) run(until func() bool) bool {
	for range 24 * 720 {
		if w.step(); until() {
			return true
		}
	}
	return false
}

func newSimulation(replicas int, runs func(int, model.SpecState) bool) *simulation {
	return &simulation{clock: now, generation: 1, observedGeneration: 1, replicas: replicas, runs: runs}
}

func broken(s model.Server) bool { return s.Ordinal == 1 }

// runUntilGivenUp simulates a group whose ordinal 1 never starts, until the group gives up. It
// returns the simulation and the time of the first failure.
func runUntilGivenUp(t *testing.T) (*simulation, time.Time) {
	t.Helper()
	w := newSimulation(2, func(ordinal int, _ model.SpecState) bool { return ordinal != 1 })
	if !w.run(func() bool { return w.streak.Failures == 1 }) {
		t.Fatal("the first failure was never counted")
	}
	first := w.clock
	if !w.run(func() bool { return w.streak.Failures == backoff.GiveUpAfter }) {
		t.Fatalf("the group never gave up; streak = %+v", w.streak)
	}
	return w, first
}

// The expected times are those in the documentation. One attempt takes 3900 s: the retention of the
// failed server (3600 s) plus the startup deadline (300 s). The group gives up five attempts after
// the first failure.
func TestGroupWithBrokenVolumeGivesUpAfterSixAttempts(t *testing.T) {
	w, first := runUntilGivenUp(t)
	if got, want := w.clock.Sub(first), 5*3900*time.Second; got < want || got > want+time.Minute {
		t.Errorf("gave up %v after the first failure, want %v plus at most a minute", got, want)
	}
	for i := 1; i < len(w.attempts); i++ {
		if gap := w.attempts[i].Sub(w.attempts[i-1]); gap < 3900*time.Second || gap > 3910*time.Second {
			t.Errorf("interval before attempt %d = %v, want 3900 s", i, gap)
		}
	}
	if !slices.ContainsFunc(w.servers, broken) {
		t.Error("the sixth failed server was deleted immediately")
	}
}

func TestGroupThatGaveUpWaitsForEdit(t *testing.T) {
	w, _ := runUntilGivenUp(t)
	gaveUp := w.clock
	if !w.run(func() bool { return !slices.ContainsFunc(w.servers, broken) }) {
		t.Fatal("the sixth failed server was never deleted")
	}
	if keptFor := w.clock.Sub(gaveUp); keptFor < 3595*time.Second || keptFor > 3605*time.Second {
		t.Errorf("the sixth failed server was kept for %v, want its retention", keptFor)
	}
	if w.run(func() bool { return len(w.attempts) > 6 }) {
		t.Fatal("a seventh attempt started without an edit or a retry")
	}
	w.generation = 2
	w.step()
	if w.streak.Failures != 0 || len(w.attempts) != 7 {
		t.Errorf("after an edit: %d failures and %d attempts, want 0 and 7", w.streak.Failures, len(w.attempts))
	}
}

func TestBrokenWorldGivesUpAloneAndWakesAfterEdit(t *testing.T) {
	w := newSimulation(2, func(ordinal int, _ model.SpecState) bool { return ordinal != 1 })
	w.worlds = sleepingGroup(2).Worlds
	w.worlds.Awaited = map[int]bool{1: true}
	if !w.run(func() bool { return w.worlds.Records[1].Delay == v1alpha1.WakeFailed }) || len(w.attempts) != backoff.GiveUpAfter {
		t.Fatalf("the world is %+v after %d attempts, want it to give up after six", w.worlds.Records[1], len(w.attempts))
	}
	w.worlds.Awaited[0] = true
	w.step()
	if w.step(); w.worlds.Records[0].State != v1alpha1.WorldAwake || w.streak.Failures != backoff.GiveUpAfter {
		t.Errorf("the healthy world is %+v, with %d failures in the group", w.worlds.Records[0], w.streak.Failures)
	}
	edited := w.clock
	w.edit(func(int, model.SpecState) bool { return true })
	if !w.run(func() bool { return w.worlds.Records[1].State == v1alpha1.WorldAwake }) || w.clock.Sub(edited) > time.Minute {
		t.Errorf("the world is %+v, %v after the edit", w.worlds.Records[1], w.clock.Sub(edited))
	}
}

// The players of a restarted world may not wait for it. If it slept at once, the rollout would take all
// worlds from their players before any had tried the new spec.
func TestBrokenRolloutStopsAtFirstWorldThatCouldSleep(t *testing.T) {
	w := newSimulation(3, func(int, model.SpecState) bool { return true })
	w.worlds.After = time.Minute
	w.step()
	w.step()
	edited := w.clock
	w.edit(func(_ int, spec model.SpecState) bool { return spec == model.SpecOld })
	w.run(func() bool { return w.clock.Sub(edited) > 3*time.Hour })
	if !slices.Equal(w.deleted, []string{"survival-2"}) || w.streak.Failures != 1 {
		t.Errorf("deleted %q with %d failures, want only survival-2 and one failure", w.deleted, w.streak.Failures)
	}
}
