// SPDX-License-Identifier: Apache-2.0

package scaling_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

func within(t *rapid.T, label string, seconds int) time.Time {
	return ago(time.Duration(rapid.IntRange(0, seconds).Draw(t, label)) * time.Second)
}

func anyServer(t *rapid.T) model.Server {
	s := serving("", 0)
	s.Phase = rapid.SampledFrom([]v1alpha1.ServerPhase{
		v1alpha1.ServerPending, v1alpha1.ServerStarting, v1alpha1.ServerReady, v1alpha1.ServerReady, v1alpha1.ServerReady,
		v1alpha1.ServerRetiring, v1alpha1.ServerDraining, v1alpha1.ServerTerminating, v1alpha1.ServerFailed,
	}).Draw(t, "phase")
	players := rapid.SampledFrom([]int{0, 0, 1, 20, 50}).Draw(t, "players")
	s.Counts = rapid.SampledFrom([]model.Counts{
		model.Fresh(players, now), model.Fresh(players, now), model.Stale(players, ago(20*time.Second)), {},
	}).Draw(t, "counts")
	s.Counts = s.Counts.WithSeated(s.Counts.Players() + rapid.SampledFrom([]int{0, 0, -1, 1}).Draw(t, "seated"))
	s.Registration = rapid.SampledFrom([]model.Registration{
		model.Registered, model.Registered, model.Deregistered, model.NeverRegistered,
	}).Draw(t, "registration")
	s.Roster = rapid.SampledFrom([]model.Roster{
		{}, model.OccupiedRoster(), model.EmptyRosterSince(within(t, "agreed", 90)),
	}).Draw(t, "roster")
	s.Door = rapid.SampledFrom([]model.Door{model.DoorOpen, model.DoorOpen, model.DoorClosed}).Draw(t, "door")
	s.Pod = rapid.SampledFrom([]model.PodState{model.PodObserved, model.PodObserved, model.PodNotObserved}).Draw(t, "pod")
	s.Node = rapid.SampledFrom([]model.NodeState{model.NodeStaying, model.NodeStaying, model.NodeDeparting}).Draw(t, "node")
	s.Retire = rapid.SampledFrom([]v1alpha1.RetireReason{
		"", "", "", "", v1alpha1.RetirePin, v1alpha1.RetirePin, v1alpha1.RetireChangeover, v1alpha1.RetireConsolidation,
	}).Draw(t, "retire")
	s.Spec = rapid.SampledFrom([]model.SpecState{model.SpecCurrent, model.SpecCurrent, model.SpecOld}).Draw(t, "spec")
	s.CreatedAt = within(t, "created", 1000)
	if rapid.Bool().Draw(t, "empty") {
		s.EmptySince = within(t, "emptyFor", 600)
	}
	if rapid.Bool().Draw(t, "firstStart") {
		s.ReadySince, s.ServedAt = time.Time{}, time.Time{}
	}
	return s
}

func anyGroup(t *rapid.T) scaling.Input {
	servers := rapid.SliceOfN(rapid.Custom(anyServer), 0, 8).Draw(t, "servers")
	for i := range servers {
		servers[i].Name = fmt.Sprint("s", i)
	}
	in := group(servers)
	in.Sizes.MaxReplicas = rapid.IntRange(1, 10).Draw(t, "max")
	in.Sizes.MinReplicas = rapid.IntRange(0, in.Sizes.MaxReplicas).Draw(t, "min")
	in.Sizes.SpareSlots = rapid.IntRange(0, 200).Draw(t, "spare")
	in.Sizes.Capacity = rapid.SampledFrom([]int{1, 12, 50}).Draw(t, "capacity")
	in.Boosts = scaling.Boosts{Added: rapid.IntRange(0, 3).Draw(t, "boosted"), NextExpiry: now.Add(90 * time.Second)}
	if rapid.IntRange(0, 2).Draw(t, "pinned") == 0 {
		in.Boosts.Added, in.Boosts.Pin = 0, model.Pin{Name: "event", Replicas: rapid.IntRange(0, 12).Draw(t, "pin")}
	}
	if rapid.Bool().Draw(t, "consolidates") {
		in.Sizes.Consolidation = rapid.SampledFrom([]v1alpha1.Consolidation{v1alpha1.ConsolidationEnabled, v1alpha1.ConsolidationReversible}).Draw(t, "mode")
		in.ConsolidationTimers = scaling.ConsolidationTimers{}
		for i := range servers {
			if rapid.Bool().Draw(t, "hasTimer") {
				in.ConsolidationTimers[servers[i].Name] = within(t, "timerAge", 600)
			}
		}
	}
	in.Surge = rapid.IntRange(0, 1).Draw(t, "surge")
	in.MinAvailable = rapid.IntRange(0, 2).Draw(t, "minAvailable")
	in.Waiting = rapid.IntRange(0, 80).Draw(t, "waiting")
	in.PendingCreates = rapid.IntRange(0, 2).Draw(t, "unseen")
	in.LeaderSince = within(t, "leader", 200)
	in.Trigger = rapid.SampledFrom([]scaling.Trigger{scaling.OnResync, scaling.OnEvent}).Draw(t, "trigger")
	in.Gate = rapid.SampledFrom([]model.Gate{{}, {}, model.WaitUntil(now.Add(30 * time.Second)), model.GivenUp()}).Draw(t, "gate")
	if rapid.IntRange(0, 9).Draw(t, "degraded") == 0 {
		in.Channel = model.ChannelDegraded
	}
	return in
}

// applyPlan returns the input of the next reconcile. Created Servers are added to PendingCreates,
// as if the cache did not show them yet. Deletions and retirements are visible at once, as they are
// in the controller through observe.ApplyPending.
func applyPlan(in scaling.Input, plan scaling.Plan) scaling.Input {
	in.PendingCreates += plan.Creates
	in.Surge = max(0, in.Surge-plan.Creates)
	reasons := map[string]v1alpha1.RetireReason{}
	for _, r := range plan.Retirements {
		reasons[r.Name] = r.Reason
	}
	for _, w := range plan.Unretirements {
		reasons[w.Name] = v1alpha1.RetireNone
	}
	in.Servers = slices.Clone(in.Servers)
	for i := range in.Servers {
		if reason, ok := reasons[in.Servers[i].Name]; ok {
			in.Servers[i].Retire = reason
		}
		if model.HasAction(plan.Removals, in.Servers[i].Name) {
			deleted(&in.Servers[i])
		}
	}
	in.ConsolidationTimers = plan.ConsolidationTimers
	return in
}

// netChange returns the number of created servers minus the deleted and retired ones. It omits
// unretired servers, because Plan.Alive already includes them.
func netChange(plan scaling.Plan) int {
	return plan.Creates - len(plan.Removals) - len(plan.Retirements)
}

func countActions(plan scaling.Plan) int {
	return plan.Creates + len(plan.Removals) + len(plan.Retirements) + len(plan.Unretirements)
}

func TestPlanIgnoresServerOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyGroup(t)
		want := scaling.Decide(in)
		in.Servers = rapid.Permutation(in.Servers).Draw(t, "shuffled")
		if diff := cmp.Diff(want, scaling.Decide(in)); diff != "" {
			t.Fatalf("the plan changed with the order:\n%s", diff)
		}
	})
}

func TestMoreSpareSlotsNeverMeanFewerServers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyGroup(t)
		less := scaling.Decide(in)
		in.Sizes.SpareSlots += rapid.IntRange(1, 100).Draw(t, "more")
		if more := scaling.Decide(in); more.Alive+netChange(more) < less.Alive+netChange(less) {
			t.Fatalf("more spare slots changed %q to %q", less.String(), more.String())
		}
	})
}

func TestAppliedPlanIsNotRepeated(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyGroup(t)
		first := scaling.Decide(in)
		again := scaling.Decide(applyPlan(in, first))
		if again.Creates > 0 {
			t.Fatalf("%q was followed by %q", first.String(), again.String())
		}
		if len(again.Unretirements) > 0 {
			t.Fatalf("%q was followed by another unretirement: %q", first.String(), again.String())
		}
		if first.Creates > 0 && len(again.Removals)+len(again.Retirements) > 0 {
			t.Fatalf("grew by %q, then shrank by %q", first.String(), again.String())
		}
	})
}

func TestRepeatedReconcilesConverge(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyGroup(t)
		in.Trigger = scaling.OnResync
		plan := scaling.Decide(in)
		for range len(in.Servers) + 3 {
			if in = applyPlan(in, plan); countActions(plan) == 0 {
				return
			}
			plan = scaling.Decide(in)
		}
		t.Fatalf("the plan did not converge: %q", plan.String())
	})
}

func TestPlanIsConstantUntilRecheck(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyGroup(t)
		plan := scaling.Decide(in)
		until := plan.Recheck
		if until.IsZero() {
			until = now.Add(time.Hour)
		}
		in.ConsolidationTimers = plan.ConsolidationTimers
		in.Now = now.Add(time.Duration(rapid.Int64Range(0, int64(until.Sub(now))-1).Draw(t, "wait")))
		if diff := cmp.Diff(plan, scaling.Decide(in)); diff != "" {
			t.Fatalf("the plan changed after %v, before the recheck at %v:\n%s", in.Now.Sub(now), until.Sub(now), diff)
		}
	})
}

func TestOccupiedServerIsNeverDeleted(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyGroup(t)
		for _, name := range removed(scaling.Decide(in)) {
			for i := range in.Servers {
				if s := &in.Servers[i]; s.Name == name && (s.Occupied(now) || !s.Alive()) {
					t.Fatalf("%s is removed: occupied %v, alive %v", name, s.Occupied(now), s.Alive())
				}
			}
		}
	})
}

func TestPlanStaysBetweenFloorAndCeiling(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		plan := scaling.Decide(anyGroup(t))
		after := plan.Alive + netChange(plan)
		if plan.Creates > 0 && after > plan.Ceiling {
			t.Fatalf("grows to %d above the ceiling %d", after, plan.Ceiling)
		}
		removedCount := len(plan.Removals) + len(plan.Retirements)
		if removedCount > 0 && after < min(plan.Floor, plan.Ceiling) {
			t.Fatalf("shrinks to %d below the floor %d", after, plan.Floor)
		}
		if plan.Creates > 0 && removedCount > 0 {
			t.Fatal("the plan grows and shrinks the group in one reconcile")
		}
	})
}

func TestPlanNamesEachServerOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		plan := scaling.Decide(anyGroup(t))
		seen := map[string]bool{}
		names := removed(plan)
		for _, r := range plan.Retirements {
			names = append(names, r.Name)
		}
		for _, w := range plan.Unretirements {
			names = append(names, w.Name)
		}
		for _, name := range names {
			if seen[name] {
				t.Fatalf("%s is in the plan twice: %+v", name, plan)
			}
			seen[name] = true
		}
	})
}

// unblockedGroup returns a random group in which nothing blocks scaling. The channel is healthy,
// there is no backoff, the leader has all player counts, and the cache shows all created Servers.
func unblockedGroup(t *rapid.T) scaling.Input {
	in := anyGroup(t)
	in.Channel, in.Gate, in.LeaderSince, in.PendingCreates = model.ChannelHealthy, model.Gate{}, ago(time.Hour), 0
	return in
}

func TestPinnedGroupReachesItsSizeInOneReconcile(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := unblockedGroup(t)
		n := rapid.IntRange(0, 12).Draw(t, "pin to")
		in.Boosts = scaling.Boosts{Pin: model.Pin{Name: "event", Replicas: n}}
		plan := scaling.Decide(in)
		want := min(n, in.Sizes.MaxReplicas)
		if after := plan.Alive + netChange(plan); after != want || plan.Floor != want || plan.Ceiling != want {
			t.Fatalf("pinned to %d: %d after %q", want, after, plan.String())
		}
	})
}

func TestPinDeletesEmptyServersAndRetiresOccupiedServers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := unblockedGroup(t)
		in.Boosts = scaling.Boosts{Pin: model.Pin{Name: "event", Replicas: rapid.IntRange(0, 3).Draw(t, "pin to")}}
		plan := scaling.Decide(in)
		for i := range in.Servers {
			s := &in.Servers[i]
			for _, r := range plan.Retirements {
				if r.Name == s.Name && (!s.MayHavePlayers(now) || r.Reason != v1alpha1.RetirePin) {
					t.Fatalf("retirement %+v, want an occupied server and the reason Pin", r)
				}
			}
			if slices.Contains(removed(plan), s.Name) && s.MayHavePlayers(now) {
				t.Fatalf("%s is deleted but may have players", s.Name)
			}
		}
	})
}

func TestEndedPinUnretiresOccupiedServers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := anyGroup(t)
		in.Channel, in.Boosts.Pin = model.ChannelHealthy, model.Pin{}
		for _, s := range applyPlan(in, scaling.Decide(in)).Servers {
			if s.Retire == v1alpha1.RetirePin && s.Phase == v1alpha1.ServerRetiring && s.Occupied(now) {
				t.Fatalf("%s stays retired", s.Name)
			}
		}
	})
}

func TestConsolidationKeepsSpareSeatsFree(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := unblockedGroup(t)
		in.Trigger = scaling.OnResync
		plan := scaling.Decide(in)
		for _, r := range plan.Retirements {
			if r.Reason != v1alpha1.RetireConsolidation {
				continue
			}
			left := 0
			for _, s := range in.Servers {
				switch {
				case s.Name == r.Name:
					left -= s.Counts.Seated()
				case s.Alive() && s.Joinable():
					left += s.Free(s.Counts.Seated())
				}
			}
			if left < in.Sizes.SpareSlots {
				t.Fatalf("free seats = %d, want at least %d: %s", left, in.Sizes.SpareSlots, r.Note)
			}
		}
	})
}
