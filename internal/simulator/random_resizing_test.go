// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// randomResizing generates an hour in which the owner of a small group changes its size every few minutes,
// while builds hang, fail or crash. In a random week, these events rarely coincide.
func randomResizing(seed uint64) *Scenario {
	rng := rand.New(rand.NewPCG(seed, 3))
	busyFrom := monday.Add(10 * time.Minute)
	busyUntil := busyFrom.Add(time.Hour)
	s := &Scenario{
		Seed: seed, Start: monday, End: busyUntil.Add(4 * time.Hour),
		Latencies: HealthyLatencies(), Nodes: 3, Hold: 2 * time.Minute, MaxHeld: 200,
		Groups: []Group{randomLobby(rng)},
	}
	for range rng.IntN(3) {
		at := monday.Add(time.Duration(rng.Int64N(int64(time.Hour))))
		s.Visits = append(s.Visits, crowd(rng, at, 1+rng.IntN(60), 2*time.Minute, 8*time.Minute, firstGroupOnly)...)
	}
	s.Visits = sortVisits(s.Visits)
	s.Faults = slices.Concat(
		randomFaultsOf(rng, []faultGenerator{addPin, addPin, addBoost, editScaling, setSizes}, busyFrom, busyUntil, 3*time.Minute),
		randomFaultsOf(rng, []faultGenerator{brokenBuild, brokenBuild, brokenBuild, newImage}, busyFrom, busyUntil, 8*time.Minute),
		randomFaultsOf(rng, []faultGenerator{instantFault((*World).Crash), slowCache, drainNode}, busyFrom, busyUntil, 20*time.Minute),
	)
	slices.SortStableFunc(s.Faults, func(a, b Fault) int { return a.At.Compare(b.At) })
	return s
}

func randomFaultsOf(rng *rand.Rand, kinds []faultGenerator, from, to time.Time, interval time.Duration) []Fault {
	var all []Fault
	next := func(at time.Time) time.Time {
		return at.Add(time.Second + time.Duration(rng.ExpFloat64()*float64(interval)))
	}
	for at := next(from); at.Before(to); at = next(at) {
		all = append(all, Fault{at, kinds[rng.IntN(len(kinds))](rng, 1, 3)})
	}
	return all
}

// setSizes sets minReplicas and maxReplicas to small values, which are often below the group's size.
// The API requires maxReplicas to exceed minAvailable.
func setSizes(rng *rand.Rand, groups, _ int) func(*World) {
	group, maxReplicas := rng.IntN(groups), 1+rng.Int32N(6)
	minReplicas := rng.Int32N(maxReplicas + 1)
	return func(w *World) {
		w.Edit(group, "the user sets minReplicas and maxReplicas", func(spec *v1alpha1.ServerGroupSpec) {
			spec.Scaling.MinReplicas, spec.Scaling.MaxReplicas = &minReplicas, max(maxReplicas, spec.Update.MinAvailable+1)
		})
	}
}

// brokenBuild rolls out an image that hangs, exits or crashes, and reverts it within half an hour.
func brokenBuild(rng *rand.Rand, groups, _ int) func(*World) {
	images := []Image{{Outcome: StartHangs}, {Outcome: ImageMissing}, {Outcome: StartExits}, {CrashAfter: Range{5 * time.Second, time.Minute}}}
	return revertedImage(rng.IntN(groups), images[rng.IntN(len(images))], "is broken", time.Duration(5+rng.IntN(25))*time.Minute)
}
