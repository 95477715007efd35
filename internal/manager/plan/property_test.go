// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/boosts"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

func earlier(t *rapid.T, label string, seconds int) time.Time {
	return now.Add(-time.Duration(rapid.IntRange(0, seconds).Draw(t, label)) * time.Second)
}

// oneOf draws one of the values. Repeat a value to make it more likely.
func oneOf[T any](t *rapid.T, label string, values ...T) T {
	return rapid.SampledFrom(values).Draw(t, label)
}

func anyServer(t *rapid.T) model.Server {
	s := playing("", 0)
	s.Phase = oneOf(t, "phase",
		v1alpha1.ServerPending, v1alpha1.ServerStarting, v1alpha1.ServerReady, v1alpha1.ServerReady, v1alpha1.ServerReady, v1alpha1.ServerReady,
		v1alpha1.ServerRetiring, v1alpha1.ServerDraining, v1alpha1.ServerTerminating, v1alpha1.ServerFailed)
	players := oneOf(t, "players", 0, 0, 1, 20, 50)
	s.Counts = oneOf(t, "counts", model.Fresh(players, now), model.Fresh(players, now), model.Stale(players, now.Add(-20*time.Second)), model.Counts{})
	s.Registration = oneOf(t, "registration", model.Registered, model.Registered, model.Deregistered, model.NeverRegistered)
	s.Roster = oneOf(t, "roster", model.Roster{}, model.OccupiedRoster(), model.EmptyRosterSince(earlier(t, "agreed", 90)))
	s.Door = oneOf(t, "door", model.DoorOpen, model.DoorOpen, model.DoorClosed)
	s.Pod = oneOf(t, "pod", model.PodObserved, model.PodObserved, model.PodNotObserved)
	s.Node = oneOf(t, "node", model.NodeStaying, model.NodeStaying, model.NodeDeparting)
	s.Spec = oneOf(t, "spec", model.SpecCurrent, model.SpecCurrent, model.SpecOld)
	s.Retire = oneOf(t, "retire", v1alpha1.RetireNone, v1alpha1.RetireNone, v1alpha1.RetireNone, v1alpha1.RetireNone,
		v1alpha1.RetirePin, v1alpha1.RetireChangeover, v1alpha1.RetireConsolidation, v1alpha1.RetireNodeDraining)
	if s.Retire != v1alpha1.RetireNone && rapid.Bool().Draw(t, "retiring") {
		s.RetiringSince = earlier(t, "retiringSince", 600)
	}
	if s.Phase == v1alpha1.ServerFailed {
		s.FailedAt = earlier(t, "failed", 300)
	}
	s.CreatedAt = earlier(t, "created", 1000)
	if rapid.Bool().Draw(t, "empty") {
		s.EmptySince = earlier(t, "emptyFor", 600)
	}
	if rapid.Bool().Draw(t, "firstStart") {
		s.ReadySince = time.Time{}
	} else if rapid.Bool().Draw(t, "young") {
		s.ReadySince = earlier(t, "readyFor", 200)
	}
	if s.Door == model.DoorClosed && rapid.Bool().Draw(t, "roundEnded") {
		s.RoundEndedAt = earlier(t, "endedFor", 600)
	}
	return s
}

func anyInput(t *rapid.T) Input {
	in := inputFor(ephemeralGroup())
	in.Servers = rapid.SliceOfN(rapid.Custom(anyServer), 0, 8).Draw(t, "servers")
	for i := range in.Servers {
		in.Servers[i].Name = fmt.Sprint("s", i)
	}
	spec := &in.Group.Spec
	spec.MaxPlayers = oneOf[int32](t, "capacity", 1, 12, 50)
	spec.Scaling.MaxReplicas = rapid.Int32Range(1, 10).Draw(t, "max")
	spec.Scaling.MinReplicas = new(rapid.Int32Range(0, spec.Scaling.MaxReplicas).Draw(t, "min"))
	spec.Scaling.SpareSlots = new(rapid.Int32Range(0, 200).Draw(t, "spare"))
	spec.Scaling.ScaleDownStabilizationSeconds = new(oneOf[int32](t, "stabilization", 0, 60, 300))
	spec.Update.Strategy = oneOf(t, "strategy", v1alpha1.UpdateRolling, v1alpha1.UpdateWhenEmpty)
	spec.Update.MaxUnavailable = rapid.Int32Range(1, 3).Draw(t, "maxUnavailable")
	spec.Update.MinAvailable = rapid.Int32Range(0, 2).Draw(t, "minAvailable")
	spec.Update.MinReadySeconds = new(oneOf[int32](t, "minReady", 0, 0, 120))
	if crashes := oneOf[int32](t, "crashes", 0, 0, 1, 4); crashes > 0 {
		in.Group.Status.CrashSeries = v1alpha1.CrashSeries{Crashes: crashes, Replacements: crashes - 1, LastCrashAt: model.ToAPITime(earlier(t, "crashed", 700))}
	}
	if rapid.Bool().Draw(t, "consolidates") {
		spec.Scaling.Consolidation = rapid.SampledFrom([]v1alpha1.Consolidation{v1alpha1.ConsolidationEnabled, v1alpha1.ConsolidationReversible}).Draw(t, "mode")
		in.ConsolidationTimers = scaling.ConsolidationTimers{}
		for i := range in.Servers {
			if rapid.Bool().Draw(t, "hasTimer") {
				in.ConsolidationTimers[in.Servers[i].Name] = earlier(t, "timerAge", 600)
			}
		}
	}
	if rapid.IntRange(0, 3).Draw(t, "had servers before") > 0 {
		in.Group.Status.FirstRegisteredAt = model.ToAPITime(now.Add(-time.Hour))
	}
	in.Boosts = boosts.Effect{Added: rapid.IntRange(0, 3).Draw(t, "boosted"), NextExpiry: now.Add(90 * time.Second)}
	if rapid.IntRange(0, 3).Draw(t, "pinned") == 0 {
		in.Boosts = boosts.Effect{Pin: model.Pin{Name: "event", Replicas: rapid.IntRange(0, 12).Draw(t, "pin")}}
	}
	in.Trigger = oneOf(t, "trigger", scaling.OnResync, scaling.OnEvent)
	in.Waiting = rapid.IntRange(0, 80).Draw(t, "waiting")
	in.LeaderSince = earlier(t, "leader", 200)
	for i := range rapid.IntRange(0, 2).Draw(t, "unseen") {
		in.Pending = append(in.Pending, fmt.Sprint("unseen", i))
	}
	if rapid.IntRange(0, 9).Draw(t, "degraded") == 0 {
		in.Channel = model.ChannelDegraded
	}
	return in
}

// applyPlan returns the input of the next reconcile. Created Servers are added to Pending, as if
// the cache did not show them yet. Deletions and retirements are visible at once, as they are in
// the controller through observe.ApplyPending.
func applyPlan(in Input, plan Plan) Input {
	in.Servers = slices.Clone(in.Servers)
	in.Pending = slices.Clone(in.Pending)
	for i := range in.Servers {
		s := &in.Servers[i]
		if model.HasAction(plan.Unretire, s.Name) {
			s.Retire = v1alpha1.RetireNone
		}
		for _, action := range plan.Retire {
			if action.Name == s.Name {
				s.Retire = action.Reason
			}
		}
		if model.HasAction(plan.Remove, s.Name) {
			s.Deletion = model.DeletionRequested
		}
	}
	for i := range plan.Create {
		in.Pending = append(in.Pending, fmt.Sprint("made", len(in.Pending), i))
	}
	group := *in.Group
	group.Status.ConsecutiveFailures = new(int32(plan.Failures.Streak.Failures))
	group.Status.LastFailureAt = model.ToAPITime(plan.Failures.Streak.LastFailureAt)
	group.Status.CrashSeries = plan.CrashSeries()
	in.Group, in.ConsolidationTimers = &group, plan.ConsolidationTimers
	return in
}

// sorted sorts the actions of a plan by server name.
func sorted(plan Plan) Plan {
	slices.SortFunc(plan.Remove, func(a, b model.Action) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(plan.Retire, func(a, b model.Action) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(plan.Unretire, func(a, b model.Action) int { return cmp.Compare(a.Name, b.Name) })
	return plan
}

func TestPlanIgnoresServerOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyInput(t)
		want := sorted(Decide(in))
		in.Servers = rapid.Permutation(in.Servers).Draw(t, "shuffled")
		if diff := gocmp.Diff(want, sorted(Decide(in)), gocmp.AllowUnexported(model.Gate{})); diff != "" {
			t.Fatalf("the plan changed with the order:\n%s", diff)
		}
	})
}

// aliveAfter returns the group's size after the plan was applied. It includes pending creates and
// unretired servers.
func aliveAfter(in Input, plan Plan) int {
	in = applyPlan(in, plan)
	count := len(in.Pending)
	for i := range in.Servers {
		s := in.Servers[i]
		if s.Phase == v1alpha1.ServerRetiring && s.Retire == v1alpha1.RetireNone {
			s.Phase = v1alpha1.ServerReady
		}
		if s.Alive() {
			count++
		}
	}
	return count
}

func TestMoreSpareSlotsNeverMeanFewerServers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyInput(t)
		less := Decide(in)
		in.Group.Spec.Scaling.SpareSlots = new(*in.Group.Spec.Scaling.SpareSlots + rapid.Int32Range(1, 100).Draw(t, "more"))
		if more := Decide(in); aliveAfter(in, more) < aliveAfter(in, less) {
			t.Fatalf("more spare slots changed %q to %q", less.Note, more.Note)
		}
	})
}

func TestAppliedPlanIsNotRepeated(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyInput(t)
		first := Decide(in)
		next := applyPlan(in, first)
		again := Decide(next)
		if enablesRolloutStep(first) {
			return
		}
		if len(again.Create) > 0 || len(again.Unretire) > 0 {
			t.Fatalf("%q was followed by %q (unretire %v)", first.Note, again.Note, again.Unretire)
		}
		if len(first.Create) > 0 && aliveAfter(next, again) < aliveAfter(in, first) {
			t.Fatalf("grew by %q, then shrank by %q", first.Note, again.Note)
		}
		for _, action := range again.Remove {
			if model.HasAction(first.Remove, action.Name) {
				t.Fatalf("%s is deleted twice: %q, then %q", action.Name, first.Note, again.Note)
			}
		}
		for _, action := range again.Retire {
			if slices.Contains(first.Retire, action) {
				t.Fatalf("%s is retired twice: %q, then %q", action.Name, first.Note, again.Note)
			}
		}
	})
}

// enablesRolloutStep reports whether the plan unretires a server, or deletes or retires one during
// a rollout. The next reconcile may then correctly take another rollout step.
// TestRepeatedReconcilesConverge checks that these steps end.
func enablesRolloutStep(plan Plan) bool {
	return len(plan.Unretire) > 0 || plan.Rollout.Progress.RollingOut() && len(plan.Remove)+len(plan.Retire) > 0
}

func TestRepeatedReconcilesConverge(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyInput(t)
		in.Trigger = scaling.OnResync
		plan := Decide(in)
		for range 2*len(in.Servers) + 3 {
			if len(plan.Create)+len(plan.Remove)+len(plan.Retire)+len(plan.Unretire) == 0 {
				return
			}
			in = applyPlan(in, plan)
			plan = Decide(in)
		}
		t.Fatalf("the plan did not converge: %q", plan.Note)
	})
}

func TestPlanIsConstantUntilRecheck(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyInput(t)
		plan := Decide(in)
		until := plan.Recheck
		if until.IsZero() {
			until = now.Add(time.Hour)
		}
		in.ConsolidationTimers = plan.ConsolidationTimers
		in.Now = now.Add(time.Duration(rapid.Int64Range(0, int64(until.Sub(now))-1).Draw(t, "wait")))
		if diff := gocmp.Diff(plan, Decide(in), gocmp.AllowUnexported(model.Gate{})); diff != "" {
			t.Fatalf("the plan changed after %v, before the recheck at %v:\n%s", in.Now.Sub(now), until.Sub(now), diff)
		}
	})
}

func TestPlanNamesEachServerOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		plan := Decide(anyInput(t))
		seen := map[string]bool{}
		note := func(name string) {
			if seen[name] {
				t.Fatalf("%s is in the plan twice: %+v", name, plan)
			}
			seen[name] = true
		}
		for _, action := range plan.Remove {
			note(action.Name)
		}
		for _, action := range plan.Retire {
			note(action.Name)
		}
		for _, action := range plan.Unretire {
			note(action.Name)
		}
	})
}
