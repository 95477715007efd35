// SPDX-License-Identifier: Apache-2.0

package phase_test

import (
	"slices"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

const (
	pending     = v1alpha1.ServerPending
	starting    = v1alpha1.ServerStarting
	ready       = v1alpha1.ServerReady
	retiring    = v1alpha1.ServerRetiring
	draining    = v1alpha1.ServerDraining
	terminating = v1alpha1.ServerTerminating
	failed      = v1alpha1.ServerFailed
)

// transitions lists the allowed transitions from each phase.
var transitions = map[v1alpha1.ServerPhase][]v1alpha1.ServerPhase{
	pending:     {pending, starting, ready, draining, terminating, failed},
	starting:    {starting, ready, draining, terminating, failed},
	ready:       {ready, starting, retiring, draining, terminating, failed},
	retiring:    {retiring, starting, ready, draining, terminating, failed},
	draining:    {draining, terminating},
	terminating: {terminating},
	failed:      {failed, starting, ready, terminating},
}

// livePod reports whether the pod has not stopped, so that it may have players.
func livePod(p phase.Pod) bool {
	return p == phase.PodNotObserved || p == phase.PodWaiting || p == phase.PodRunning || p == phase.PodReady
}

func isNameInUse(p phase.Pod) bool {
	return p == phase.PodNameTerminating || p == phase.PodNameTaken
}

func lostPod(p phase.Pod) bool {
	return p == phase.PodEvicted || p == phase.PodTerminating || p == phase.PodAbsent
}

// mayHavePlayers reimplements model.Presence.Occupied, so that the invariants do not rely on the
// code under test. It ignores the roster, which stateSpace does not vary.
func mayHavePlayers(in *phase.Input) bool {
	fresh := in.Counts.State() == model.CountsFresh
	if fresh {
		return in.Counts.Players() > 0
	}
	return in.Registration != model.NeverRegistered
}

func isPlayed(in *phase.Input) bool {
	return (in.Pod == phase.PodRunning || in.Pod == phase.PodReady) && in.Counts.State() == model.CountsFresh && in.Counts.Players() > 0
}

func expired(start time.Time, limit time.Duration) bool {
	return !start.IsZero() && !start.Add(limit).After(now)
}

// isFrozenWorld reports whether there is evidence that no player can be playing on a world.
func isFrozenWorld(in *phase.Input) bool {
	return in.Kind == phase.World && (in.Silence >= limits.Startup || in.Activity == phase.ActivityDead) && !in.ReadySince.IsZero() && (in.Pod == phase.PodRunning || in.Pod == phase.PodReady)
}

// implies is logical implication: if cond is true, the second argument must be true too.
func implies(cond, then bool) bool { return !cond || then }

type invariant struct {
	name  string
	holds func(in *phase.Input, d *phase.Decision) bool
}

var invariants = []invariant{
	{"only allowed transitions occur", func(in *phase.Input, d *phase.Decision) bool {
		return slices.Contains(transitions[in.Phase], d.Next)
	}},
	{"every decision has a rule name and a note", func(_ *phase.Input, d *phase.Decision) bool {
		return d.Rule != "" && d.Note != ""
	}},
	{"an occupied server terminates only after the drain deadline", func(in *phase.Input, d *phase.Decision) bool {
		atStake := livePod(in.Pod) && mayHavePlayers(in) && in.Registration != model.NeverRegistered
		terminates := d.Next == terminating && in.Phase != terminating
		drained := expired(in.DrainStartedAt, limits.Drain) && (in.Phase == draining || in.Phase == failed)
		return implies(atStake && terminates, drained || isFrozenWorld(in))
	}},
	{"a retired world does not stop by itself before its door is closed", func(in *phase.Input, d *phase.Decision) bool {
		waits := in.Stop == phase.StopAfterClosing && in.Retire == v1alpha1.RetireRequested && in.Deletion == model.DeletionNone && livePod(in.Pod)
		return implies(waits && in.Activity != phase.ActivityDead, d.Next == retiring && (mayHavePlayers(in) || !d.Recheck.IsZero()))
	}},
	{"an unretired world that is playable returns even if it is empty", func(in *phase.Input, d *phase.Decision) bool {
		playable := in.Pod == phase.PodReady && in.Agent == phase.AgentReady && in.Deletion == model.DeletionNone
		return implies(in.Stop == phase.StopAfterClosing && in.Retire == v1alpha1.RetireNone && playable, d.Next == ready)
	}},
	{"a deleted server that was registered and has a live pod is drained first", func(in *phase.Input, d *phase.Decision) bool {
		serving := in.Phase == pending || in.Phase == starting || in.Phase == ready
		known := in.Registration != model.NeverRegistered
		return implies(serving && known && livePod(in.Pod) && in.Deletion == model.DeletionRequested, d.Next == draining)
	}},
	{"a server is registered exactly while it is Ready", func(in *phase.Input, d *phase.Decision) bool {
		registered := in.Registration == model.Registered
		if d.Next == ready {
			return d.Effects.Has(phase.Register) != registered && !d.Effects.Has(phase.Deregister)
		}
		return d.Effects.Has(phase.Deregister) == registered && !d.Effects.Has(phase.Register)
	}},
	{"players are moved while Draining, and off Failed and Terminating servers", func(in *phase.Input, d *phase.Decision) bool {
		left := d.Next == failed || (in.Phase == terminating && !expired(in.DrainStartedAt, limits.Drain) && !isFrozenWorld(in))
		stranded := left && livePod(in.Pod) && mayHavePlayers(in) && in.Registration != model.NeverRegistered
		return d.Effects.Has(phase.MovePlayers) == (d.Next == draining || stranded)
	}},
	{"an occupied pod is deleted only after the drain deadline", func(in *phase.Input, d *phase.Decision) bool {
		atStake := livePod(in.Pod) && mayHavePlayers(in) && in.Registration != model.NeverRegistered
		return implies(d.Effects.Has(phase.DeletePod) && atStake, expired(in.DrainStartedAt, limits.Drain) || isFrozenWorld(in))
	}},
	{"the drain timer runs while players are moved", func(_ *phase.Input, d *phase.Decision) bool {
		return implies(d.Effects.Has(phase.MovePlayers), !d.Clocks.DrainStartedAt.IsZero())
	}},
	{"a server becomes Ready only if its pod and its agent are ready", func(in *phase.Input, d *phase.Decision) bool {
		gate := in.Pod == phase.PodReady && in.Agent == phase.AgentReady
		return implies(d.Next == ready && in.Phase != ready, gate)
	}},
	{"an unreachable agent alone does not end Ready", func(in *phase.Input, d *phase.Decision) bool {
		undisturbed := in.Pod == phase.PodReady && in.Agent == phase.AgentUnreachable && in.Deletion == model.DeletionNone &&
			(in.Retire == v1alpha1.RetireNone || in.Retire == v1alpha1.RetireChangeover)
		flaps := in.Losses >= 3 && in.ReadySince.After(ago(10*time.Minute))
		return implies(in.Phase == ready && undisturbed && !flaps, d.Next == ready)
	}},
	{"a loss is counted exactly when readiness is lost outside an outage", func(in *phase.Input, d *phase.Decision) bool {
		lost := in.Phase == ready && d.Next == starting && in.Outage == ""
		return d.Effects.Has(phase.CountLoss) == lost && implies(lost, d.Clocks.StartedAt.Equal(now) && d.Losses >= 1)
	}},
	{"an outage fails no server and stops the startup deadline", func(in *phase.Input, d *phase.Decision) bool {
		waits := d.Next == pending || d.Next == starting
		return implies(in.Outage != "" && livePod(in.Pod), d.Next != failed && implies(waits, d.Clocks.StartedAt.IsZero()))
	}},
	{"no deadline ends a world that is being written", func(in *phase.Input, d *phase.Decision) bool {
		writes := in.Pod == phase.PodRunning && (in.Activity == phase.ActivitySaving || in.Activity == phase.ActivityUpgrading || in.Upgrade.ProgressAt.After(ago(5*time.Minute)))
		waits := in.Kind == phase.World && in.Deletion == model.DeletionNone && (in.Phase == starting || in.Phase == failed)
		return implies(writes && waits, d.Next == starting && d.Clocks.StartedAt.IsZero())
	}},
	{"a lost pod never fails its server", func(in *phase.Input, d *phase.Decision) bool {
		return implies(lostPod(in.Pod) && in.Phase != failed, d.Next == terminating)
	}},
	{"a finished round never fails its server", func(in *phase.Input, d *phase.Decision) bool {
		return implies(in.Pod == phase.PodFinished && in.Phase != failed, d.Next != failed)
	}},
	{"a server waits for its pod name and does not fail", func(in *phase.Input, d *phase.Decision) bool {
		waiting := in.Phase == pending && isNameInUse(in.Pod) && in.Deletion == model.DeletionNone
		return implies(waiting, d.Next == pending && d.Clocks.StartedAt.IsZero() && !d.Recheck.IsZero())
	}},
	{"a server waits for its claim and does not fail", func(in *phase.Input, d *phase.Decision) bool {
		waiting := in.Phase == pending && in.Pod == phase.PodClaimUnavailable && in.Deletion == model.DeletionNone
		return implies(waiting, d.Next == pending && d.Clocks.StartedAt.IsZero())
	}},
	{"every failure has a known cause and a reason", func(in *phase.Input, d *phase.Decision) bool {
		ended := in.Pod == phase.PodGameExited || in.Pod == phase.PodOutOfMemory || in.Pod == phase.PodPrepareFailed
		late := in.Phase != ready && (expired(in.StartedAt, limits.Startup) || expired(in.Upgrade.ProgressAt, limits.Startup))
		wasReady := in.Phase == ready || (in.Phase == starting && !in.ReadySince.IsZero())
		hangs := wasReady && in.Agent == phase.AgentNotAnswering && expired(in.NotAnsweringSince, limits.Startup)
		fails := d.Next == failed && in.Phase != failed
		return implies(fails, (ended || late || hangs || in.Activity == phase.ActivityDead || in.Losses >= 3) && d.Reason != "" && !d.Clocks.FailedAt.IsZero())
	}},
	{"a server whose pod and agent are ready does not fail on a late reconcile", func(in *phase.Input, d *phase.Decision) bool {
		good := in.Phase == starting && in.Pod == phase.PodReady && in.Agent == phase.AgentReady &&
			in.Deletion == model.DeletionNone && in.Losses < 3
		return implies(good, d.Next == ready)
	}},
	{"a failed server keeps its pod until its retention ends or it is deleted", func(in *phase.Input, d *phase.Decision) bool {
		due := expired(in.FailedAt, limits.Retention) || in.Deletion == model.DeletionRequested
		removed := ((in.Failure == phase.FailureDeadline || in.Kind == phase.World) && lostPod(in.Pod)) || isFrozenWorld(in)
		return implies(in.Phase == failed && !due, (d.Next == terminating) == removed && !d.Effects.Has(phase.DeletePod))
	}},
	{"a playable world is in service, whatever has happened before", func(in *phase.Input, d *phase.Decision) bool {
		playable := in.Pod == phase.PodReady && in.Agent == phase.AgentReady && in.Deletion == model.DeletionNone
		return implies(in.Kind == phase.World && (in.Phase == failed || in.Phase == starting), (d.Next == ready) == playable)
	}},
	{"retention ends no game whose fresh count shows players", func(in *phase.Input, d *phase.Decision) bool {
		return implies(in.Phase == failed && isPlayed(in) && in.Deletion == model.DeletionNone && !isFrozenWorld(in), d.Next != terminating)
	}},
	{"a failed ephemeral server returns exactly if it missed a deadline, is playable and is wanted", func(in *phase.Input, d *phase.Decision) bool {
		playable := in.Pod == phase.PodReady && in.Agent == phase.AgentReady && in.Losses < 3
		wanted := in.Deletion == model.DeletionNone && (in.Retire == v1alpha1.RetireNone || in.Retire == v1alpha1.RetireChangeover)
		return implies(in.Phase == failed && in.Kind == phase.Replaceable, (d.Next == ready) == (in.Failure == phase.FailureDeadline && playable && wanted))
	}},
	{"a server that returns keeps no timer of its failure", func(in *phase.Input, d *phase.Decision) bool {
		fresh := d.Clocks.FailedAt.IsZero() && d.Clocks.DrainStartedAt.IsZero() && d.Clocks.ReadySince.Equal(now)
		return implies(in.Phase == failed && d.Next == ready, fresh)
	}},
	{"a pod is deleted only in Terminating, and only once", func(in *phase.Input, d *phase.Decision) bool {
		return implies(d.Effects.Has(phase.DeletePod), in.Phase == terminating && in.Pod != phase.PodTerminating)
	}},
	{"a Server is released exactly when its pod is gone or overdue", func(in *phase.Input, d *phase.Decision) bool {
		gone := in.Pod == phase.PodNotCreated || in.Pod == phase.PodAbsent || isNameInUse(in.Pod) || in.Pod == phase.PodClaimUnavailable
		overdue := in.Pod == phase.PodTerminating && expired(in.PodGraceEnds, 30*time.Second)
		return d.Effects.Has(phase.Release) == (in.Phase == terminating && (gone || overdue))
	}},
	{"a drain always has a recheck, unless only a new count can end it", func(in *phase.Input, d *phase.Decision) bool {
		moves := d.Next == draining || d.Next == failed || d.Effects.Has(phase.MovePlayers)
		return implies(moves, !d.Recheck.IsZero() || d.Effects == 0 || (d.Next == failed && isPlayed(in)))
	}},
	{"the recheck is never in the past", func(_ *phase.Input, d *phase.Decision) bool {
		return d.Recheck.IsZero() || !d.Recheck.Before(now)
	}},
	{"a phase change is rechecked immediately", func(in *phase.Input, d *phase.Decision) bool {
		return implies(d.Next != in.Phase, d.Recheck.Equal(now))
	}},
}

func phasesToCheck() []v1alpha1.ServerPhase {
	if testing.Short() {
		return []v1alpha1.ServerPhase{v1alpha1.ServerDraining}
	}
	return phases
}

// TestInvariantsHoldForAllInputs checks every invariant for every input in stateSpace. It also
// fails if a rule never matches, which means that an earlier rule shadows it.
func TestInvariantsHoldForAllInputs(t *testing.T) {
	for _, p := range phasesToCheck() {
		t.Run(string(p), func(t *testing.T) {
			t.Parallel()
			start, inputs := stateSpace(p)
			broken, decided := map[string]bool{}, map[string]bool{}
			var in phase.Input // reused to avoid millions of allocations
			var d phase.Decision
			for point, at := range inputs.Points(start) {
				if at.Activity != phase.ActivityUnknown && at.Pod != phase.PodRunning && at.Pod != phase.PodTerminating {
					// One pod that runs and one that does not are enough, and keep the test fast.
					continue
				}
				in, d = at, phase.Decide(at)
				decided[d.Rule] = true
				for i := range invariants {
					if name := invariants[i].name; !invariants[i].holds(&in, &d) && !broken[name] {
						broken[name] = true
						t.Errorf("%s: violated at %s: rule %q leads to %s", name, point, d.Rule, d.Next)
					}
				}
			}
			for _, rule := range phase.Rules() {
				if slices.Contains(rule.From, p) && !decided[rule.Name] {
					t.Errorf("none of %d inputs reaches the rule %q", inputs.Size(), rule.Name)
				}
			}
		})
	}
}
