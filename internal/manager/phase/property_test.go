// SPDX-License-Identifier: Apache-2.0

package phase_test

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

func TestMain(m *testing.M) {
	err := errors.Join(flag.Set("rapid.checks", "3000"), flag.Set("rapid.nofailfile", "true"))
	if err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}

// anyInput draws a random input from stateSpace and gives its non-zero timestamps random values.
func anyInput(t *rapid.T) phase.Input {
	in, axes := stateSpace(rapid.SampledFrom(phases).Draw(t, "phase"))
	for _, a := range axes {
		names := []string{}
		for _, v := range a.Values {
			names = append(names, v.Name)
		}
		slices.Sort(names)
		name := rapid.SampledFrom(names).Draw(t, a.Name)
		i := slices.IndexFunc(a.Values, func(v value) bool { return v.Name == name })
		a.Values[i].Set(&in)
	}
	for i, clock := range []*time.Time{
		&in.StartedAt, &in.ReadySince, &in.RetiringSince, &in.DrainStartedAt, &in.FailedAt,
		&in.PodGraceEnds, &in.NotAnsweringSince, &in.LeaderSince,
	} {
		if !clock.IsZero() {
			*clock = ago(time.Duration(rapid.IntRange(-120, 4000).Draw(t, fmt.Sprint("clock", i))) * time.Second)
		}
	}
	if rapid.Bool().Draw(t, "rosterAgrees") {
		in.Roster = model.EmptyRosterSince(ago(time.Duration(rapid.IntRange(0, 90).Draw(t, "agreed")) * time.Second))
	}
	return in
}

// failures holds what the next reconcile reads from the reason of the Ready condition. Any other reason is final.
var failures = map[string]phase.Failure{
	v1alpha1.ReasonStartupTimeout:  phase.FailureDeadline,
	v1alpha1.ReasonRecoveryTimeout: phase.FailureDeadline,
	v1alpha1.ReasonUnresponsive:    phase.FailureDeadline,
	v1alpha1.ReasonGameCrashed:     phase.FailureDead,
}

// applied returns the input after the decision was applied.
func applied(in phase.Input, d phase.Decision) phase.Input {
	in.Phase, in.Clocks, in.Losses = d.Next, d.Clocks, d.Losses
	if d.Reason != "" {
		in.Failure = failures[d.Reason]
	}
	if d.Effects.Has(phase.Register) {
		in.Registration = model.Registered
	}
	if d.Effects.Has(phase.Deregister) {
		in.Registration = model.Deregistered
	}
	return in
}

// settle applies decisions until the phase stays the same. It returns the phases on the way, and the last input.
func settle(t rapid.TB, in phase.Input) ([]v1alpha1.ServerPhase, phase.Input) {
	t.Helper()
	path := []v1alpha1.ServerPhase{in.Phase}
	for range phases {
		d := phase.Decide(in)
		settled := d.Next == in.Phase
		if in = applied(in, d); settled {
			return path, in
		}
		path = append(path, d.Next)
	}
	t.Fatalf("the phases did not converge: %v", path)
	return nil, in
}

func TestRepeatedDecisionsConverge(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { settle(t, anyInput(t)) })
}

func TestRaisedDeadlineDoesNotReviveADeadWorld(t *testing.T) {
	in, _ := stateSpace(failed)
	in.Kind, in.Acceptance, in.Pod = phase.World, phase.Accepted, phase.PodRunning
	in.Failure, in.StartedAt = phase.FailureDeadline, ago(limits.Startup-time.Second)
	doing(phase.ActivityDead)(&in)

	path, got := settle(t, in)
	if got.Phase != failed || got.Failure != phase.FailureDead {
		t.Errorf("the phases are %v and the failure is %v, want Failed with a dead game", path, got.Failure)
	}
}

func TestDecisionIsConstantUntilRecheck(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyInput(t)
		first := phase.Decide(in)
		if first.Next != in.Phase {
			return
		}
		in = applied(in, first)
		before := phase.Decide(in)
		until := before.Recheck
		if until.IsZero() {
			until = now.Add(24 * time.Hour)
		}
		in.Now = now.Add(time.Duration(rapid.Int64Range(0, int64(until.Sub(now))-1).Draw(t, "wait")))
		later := phase.Decide(in)
		if later.Rule != before.Rule || later.Next != before.Next || later.Effects != before.Effects || later.Losses != before.Losses {
			t.Fatalf("%v before the recheck at %v, rule %q changed to %q", until.Sub(in.Now), until, before.Rule, later.Rule)
		}
	})
}

func BenchmarkDecide(b *testing.B) {
	in := server()
	b.ReportAllocs()
	for b.Loop() {
		_ = phase.Decide(in)
	}
}
