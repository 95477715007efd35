// SPDX-License-Identifier: Apache-2.0

package ordinals_test

import (
	"slices"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

func TestWorldThatWaitsWithoutDeadlineLeavesItsPlaceToAnother(t *testing.T) {
	for name, test := range map[string]struct {
		phase  v1alpha1.ServerPhase
		pod    model.PodState
		outage model.Outage
		held   bool
		want   []int
	}{
		"it starts":              {phase: v1alpha1.ServerStarting, pod: model.PodObserved},
		"it waits for a backup":  {phase: v1alpha1.ServerPending, pod: model.PodAwaitsBackup},
		"it waits for its claim": {phase: v1alpha1.ServerPending, pod: model.PodClaimUnavailable, want: []int{1}},
		"its version is held":    {phase: v1alpha1.ServerPending, pod: model.PodObserved, held: true, want: []int{1}},
		"its node is down":       {phase: v1alpha1.ServerStarting, pod: model.PodObserved, outage: model.OutageWaiting, want: []int{1}},
	} {
		t.Run(name, func(t *testing.T) {
			in, first := sleepingGroup(3), server(0, test.phase)
			first.Pod, first.Outage, first.StartHeld = test.pod, test.outage, test.held
			in.Servers, in.Worlds.Awaited = []model.Server{first}, map[int]bool{1: true, 2: true}
			in.Worlds.Pool = ordinals.Pool{MaxAwake: 1, Titles: map[int]string{0: "ada", 1: "ben", 2: "cat"}}
			if test.pod == model.PodObserved {
				in.Worlds.Pods = map[int]bool{0: true}
			}
			if got := ordinals.DecidePersistentSize(in).CreateOrdinals; !slices.Equal(got, test.want) {
				t.Errorf("created ordinals = %v, want %v", got, test.want)
			}
		})
	}
}

func poolOf(maxAwake int) change {
	return func(in *ordinals.Input) {
		in.Worlds.Pool = ordinals.Pool{MaxAwake: maxAwake, Titles: map[int]string{0: "ada", 1: "ben"}}
	}
}

func waitsInLine(ordinal int, duration time.Duration) change {
	return recorded(ordinal, func(w *ordinals.World) {
		w.State, w.Delay, w.WaitingSince = v1alpha1.WorldWaking, v1alpha1.WakeAfterOtherWorld, now.Add(-duration)
	})
}

func awaitBoth(in *ordinals.Input) { in.Worlds.Awaited = map[int]bool{0: true, 1: true} }

// serversEnd records a decision, and then removes all servers.
func serversEnd(in *ordinals.Input) {
	in.Worlds.Records, in.Servers = ordinals.DecidePersistentSize(*in).Worlds.Records, nil
}

func TestWhichWorldGetsTheLastPlace(t *testing.T) {
	benWaits := func(changes ...change) []change {
		return append([]change{poolOf(1), awaitBoth, waitsInLine(1, time.Minute)}, changes...)
	}
	justEmptied := idleWorld(1, func(s *model.Server) { s.EmptySince = now.Add(-time.Minute) })
	worldCases{
		"the one that has waited":        {benWaits(), "Waking Players MaxAwake create:1"},
		"one that restarts":              {benWaits(idleWorld(0, withPlayer, deleted), serversEnd), "Waking Players create:0"},
		"one that has lost its server":   {benWaits(idleWorld(0, withPlayer), serversEnd), "Waking Players create:0"},
		"not one that has fallen asleep": {benWaits(idleWorld(0, saving), serversEnd), "Waking Players MaxAwake create:1"},
		"not one that has failed":        {benWaits(idleWorld(0, failedMinuteAgo), serversEnd), "Waking Players MaxAwake create:1"},
		"not one with an unusable claim": {benWaits(waitsInLine(0, time.Hour), claimMistyped), "Waking Players MaxAwake create:1"},
		"not its Server without a pod":   {benWaits(idleWorld(0, inPhase(v1alpha1.ServerPending)), claimMistyped), "Waking Players create:1"},
		"an empty world makes room":      {[]change{poolOf(1), awaitWorld, justEmptied}, "Waking Players MaxAwake retire:1"},
		"but not for an unusable claim":  {[]change{poolOf(1), awaitWorld, justEmptied, claimMistyped}, "Waking Players MaxAwake"},
	}.run(t)
}

func TestBrokenPrivateWorldHoldsUpNoScheduledRestart(t *testing.T) {
	beside := func(changes ...change) []change {
		return append([]change{poolOf(2), restartDue, idleWorld(1, withPlayer)}, changes...)
	}
	givenUp := func(in *ordinals.Input) {
		in.Worlds.Pool.Backoffs = map[int]ordinals.Backoff{0: {Failures: 6, Gate: model.GivenUp()}}
	}
	worldCases{
		"it has failed":           {beside(idleWorld(0, failedMinuteAgo)), "Failed recreate:1"},
		"it has no attempt left":  {beside(countedFailure, givenUp, awaitWorld), "Waking Players Failed recreate:1"},
		"it waits for its claim":  {beside(idleWorld(0, withoutClaim)), "Waking Idle recreate:1"},
		"but a normal start does": {beside(idleWorld(0, neverStarted)), "Waking Idle"},
	}.run(t)
}
