// SPDX-License-Identifier: Apache-2.0

package phase_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

func world(in *phase.Input) { in.Kind = phase.World }

func restarting(in *phase.Input) { in.Run = phase.RunRestarting }

// silentFor makes the server a world that has lost readiness, and whose agent has measured a silence.
func silentFor(d time.Duration) func(*phase.Input) {
	return func(in *phase.Input) {
		in.Kind, in.Phase, in.Registration, in.Pod = phase.World, starting, model.Deregistered, phase.PodRunning
		in.Agent, in.Silence, in.Counts = phase.AgentNotAnswering, d, model.Stale(5, ago(time.Minute))
	}
}

func TestFrozenWorld(t *testing.T) {
	frozen, waits := silentFor(limits.Startup), outcome{starting, 0, "GameNotReady", now.Add(3 * time.Minute)}
	check(t, map[string]testCase{
		"is restarted at the deadline":      {server(frozen), outcome{terminating, 0, "Unresponsive", now}},
		"is restarted if it has failed":     {server(frozen, inPhase(failed), failedFor(time.Second)), outcome{terminating, 0, "Unresponsive", now}},
		"waits for no drain":                {server(frozen, inPhase(terminating), drainingFor(0)), outcome{terminating, phase.DeletePod, "", time.Time{}}},
		"is kept before the deadline":       {server(silentFor(limits.Startup - time.Second)), waits},
		"is not a new run that loads":       {server(frozen, restarting), waits},
		"is not a first start":              {server(frozen, func(in *phase.Input) { in.ReadySince = time.Time{} }), waits},
		"is kept if it could not come back": {server(frozen, func(in *phase.Input) { in.Kept.IfFrozen = true }), waits},
		"is not a lost node":                {server(frozen, func(in *phase.Input) { in.Outage = "The node is down." }), outcome{starting, 0, "NodeNotReady", time.Time{}}},
		"only fails with an older agent": {
			server(silentFor(0), func(in *phase.Input) { in.NotAnsweringSince = ago(limits.Startup) }), outcome{failed, phase.MovePlayers, "Unresponsive", now},
		},
	})
}

func TestDeadGame(t *testing.T) {
	dead, down, fails := doing(phase.ActivityDead), silentFor(0), outcome{failed, phase.MovePlayers, "GameCrashed", now}
	check(t, map[string]testCase{
		"of a world is restarted":           {server(down, dead), outcome{terminating, 0, "GameCrashed", now}},
		"waits for no drain":                {server(down, dead, inPhase(terminating), drainingFor(0)), outcome{terminating, phase.DeletePod, "", time.Time{}}},
		"is kept if it could not come back": {server(down, dead, func(in *phase.Input) { in.Kept.IfFrozen = true }), fails},
		"fails an ephemeral server":         {server(down, dead, func(in *phase.Input) { in.Kind = phase.Replaceable }), fails},
		"is a failed start in a later run":  {server(down, dead, restarting), outcome{failed, 0, "GameCrashed", now}},
		"returns if it accepts players": {
			server(inPhase(failed), failedFor(time.Minute), func(in *phase.Input) { in.Failure = phase.FailureDead }), outcome{ready, phase.Register, "GameReady", now},
		},
		"needs a connected agent": {server(down, dead, agent(phase.AgentUnreachable)), outcome{starting, 0, "GameNotReady", now.Add(3 * time.Minute)}},
	})
}

func TestWorldAfterAnExitOrAFailure(t *testing.T) {
	back := outcome{ready, phase.Register, "GameReady", now}
	slow := func(in *phase.Input) { in.Failure, in.FailedAt = phase.FailureDeadline, ago(time.Minute) }
	exited := func(in *phase.Input) {
		in.Run, in.Pod, in.Agent, in.Counts = phase.RunRestarting, phase.PodWaiting, phase.AgentNotReady, model.Counts{}
	}
	overdue := func(in *phase.Input) {
		in.Pod, in.FailedAt, in.DrainStartedAt = phase.PodRunning, ago(time.Hour), ago(time.Hour)
	}
	check(t, map[string]testCase{
		"returns after three stops":           {server(world, inPhase(starting), losses(3, time.Minute)), back},
		"returns after a crash loop":          {server(world, inPhase(failed), failedFor(time.Minute), losses(3, time.Minute)), back},
		"outlasts its retention with players": {server(world, inPhase(failed), overdue), outcome{failed, phase.MovePlayers, "", time.Time{}}},
		"outlasts it on a deleted claim": {
			server(world, inPhase(failed), overdue, unreachable, func(in *phase.Input) { in.Kept.AfterRetention = true }), outcome{failed, phase.MovePlayers, "", time.Time{}},
		},
		"is drained if players are counted": {
			server(world, inPhase(draining), drainingFor(0), restarting, pod(phase.PodRunning), agent(phase.AgentNotReady)), outcome{draining, phase.MovePlayers, "Draining", now.Add(time.Minute)},
		},
		"does not with an unknown count":       {server(world, inPhase(failed), overdue, unreachable), outcome{terminating, 0, "", now}},
		"continues under a raised deadline":    {server(world, neverReady(failed, phase.PodRunning), slow), outcome{starting, 0, "GameNotReady", now}},
		"stays Failed under the same deadline": {server(world, neverReady(failed, phase.PodRunning), slow, started(6*time.Minute)), outcome{failed, 0, "", now.Add(59 * time.Minute)}},
		"has no players to drain":              {server(world, inPhase(draining), drainingFor(0), exited), outcome{terminating, 0, "", now}},
		"is drained if its agent is silent":    {server(world, inPhase(draining), drainingFor(0), exited, unreachable), outcome{draining, phase.MovePlayers, "Draining", now.Add(time.Minute)}},
	})
}

func TestUnretiredWorldThatStaysSilentMeetsTheStartupDeadline(t *testing.T) {
	for _, silent := range []phase.Agent{phase.AgentNotAnswering, phase.AgentUnreachable} {
		in := server(silentFor(0), inPhase(retiring), agent(silent), started(time.Hour), func(in *phase.Input) { in.Stop = phase.StopAfterClosing })
		if in = applied(in, phase.Decide(in)); in.Phase != starting || !phase.Deadline(in).Equal(now.Add(limits.Startup)) {
			t.Errorf("agent %d: %s until %s, want Starting with a whole deadline", silent, in.Phase, phase.Deadline(in))
		}
		if in.Now = now.Add(limits.Startup); phase.Decide(in).Next != failed {
			t.Errorf("agent %d: the world has not failed at its deadline", silent)
		}
	}
}

func TestOutcomeOfADecision(t *testing.T) {
	for name, tt := range map[string]struct {
		in   phase.Input
		want v1alpha1.RunOutcome
	}{
		"a crash while Retiring":        {server(inPhase(retiring), retire(v1alpha1.RetireChangeover, 0), pod(phase.PodGameExited)), v1alpha1.RunCrash},
		"a freeze":                      {server(silentFor(limits.Startup)), v1alpha1.RunFreeze},
		"a silent agent":                {server(silentFor(0), unreachable, started(time.Hour)), v1alpha1.RunUnready},
		"a restart that takes too long": {server(silentFor(time.Hour), restarting, started(time.Hour)), v1alpha1.RunFailedStart},
		"a failure that was recorded":   {server(inPhase(failed), pod(phase.PodGameExited)), ""},
	} {
		if got := phase.Decide(tt.in).Outcome; got != tt.want {
			t.Errorf("%s: outcome = %q, want %q", name, got, tt.want)
		}
	}
}
