// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/boosts"
)

// faultGenerator creates one kind of fault. It draws its random values before the run, so that the
// manager's decisions cannot change them.
type faultGenerator func(rng *rand.Rand, groups, nodes int) func(*World)

// failures and userActions are the generators to draw from. A repeated entry is drawn more often.
var (
	failures = []faultGenerator{
		instantFault((*World).Crash), instantFault((*World).Crash), instantFault((*World).Evict), instantFault((*World).Hang),
		timedFault((*World).StopAgent, 10*time.Minute), timedFault((*World).StopAgent, 40*time.Second), stopGroupAgents,
		timedFault((*World).LoseReadiness, time.Minute),
		timedFault((*World).RestartManager, 40*time.Second), timedFault((*World).RestartManager, 3*time.Minute),
		timedFault((*World).PartitionAllAgents, 5*time.Minute),
		slowCache, killNode,
	}
	userActions = []faultGenerator{addBoost, addBoost, addPin, editScaling, editScaling, newImage, newImage, badImage, crashingImage}
)

// randomFaults generates several faults per day between from and to.
func randomFaults(rng *rand.Rand, from, to time.Time, groups, nodes int) []Fault {
	var all []Fault
	add := func(kinds []faultGenerator, statusInterval time.Duration) {
		for at := from; ; {
			at = at.Add(time.Minute + time.Duration(rng.ExpFloat64()*float64(statusInterval)))
			if !at.Before(to) {
				return
			}
			all = append(all, Fault{at, kinds[rng.IntN(len(kinds))](rng, groups, nodes)})
		}
	}
	add(failures, time.Duration(1+rng.IntN(6))*time.Hour)
	add(userActions, time.Duration(4+rng.IntN(12))*time.Hour)
	add([]faultGenerator{drainNode}, time.Duration(6+rng.IntN(18))*time.Hour)
	slices.SortStableFunc(all, func(a, b Fault) int { return a.At.Compare(b.At) })
	return all
}

func instantFault(do func(*World)) faultGenerator {
	return func(*rand.Rand, int, int) func(*World) { return do }
}

func timedFault(do func(*World, time.Duration), maxLength time.Duration) faultGenerator {
	return func(rng *rand.Rand, _, _ int) func(*World) {
		length := time.Second + time.Duration(rng.Int64N(int64(maxLength))).Truncate(time.Second)
		return func(w *World) { do(w, length) }
	}
}

func slowCache(rng *rand.Rand, _, _ int) func(*World) {
	lag := Range{time.Second, time.Duration(2+rng.IntN(14)) * time.Second}
	length := time.Duration(1+rng.IntN(10)) * time.Minute
	return func(w *World) { w.SlowCache(lag, length) }
}

func stopGroupAgents(rng *rand.Rand, groups, _ int) func(*World) {
	group, length := rng.IntN(groups), time.Duration(10+rng.IntN(600))*time.Second
	return func(w *World) { w.StopGroupAgents(group, length) }
}

func killNode(rng *rand.Rand, _, nodes int) func(*World) {
	index, length := rng.IntN(nodes), time.Duration(1+rng.IntN(30))*time.Minute
	return func(w *World) { w.KillNode(index, length) }
}

func drainNode(rng *rand.Rand, _, nodes int) func(*World) {
	index, length := rng.IntN(nodes), time.Duration(5+rng.IntN(90))*time.Minute
	return func(w *World) { w.DrainNode(index, length) }
}

func addBoost(rng *rand.Rand, groups, _ int) func(*World) {
	group, servers := rng.IntN(groups), 1+rng.IntN(4)
	length := time.Duration(5+rng.IntN(120)) * time.Minute
	return func(w *World) {
		w.Boost(group, boosts.Boost{Mode: v1alpha1.BoostAdd, Replicas: servers, ExpiresAt: w.now.Add(length).Truncate(time.Second)})
	}
}

func addPin(rng *rand.Rand, groups, _ int) func(*World) {
	group, servers := rng.IntN(groups), rng.IntN(5)
	length := time.Duration(5+rng.IntN(60)) * time.Minute
	return func(w *World) {
		w.Boost(group, boosts.Boost{Mode: v1alpha1.BoostExact, Replicas: servers, ExpiresAt: w.now.Add(length).Truncate(time.Second)})
	}
}

// editScaling changes spareSlots, maxReplicas or minReplicas by a random amount.
func editScaling(rng *rand.Rand, groups, _ int) func(*World) {
	group, delta := rng.IntN(groups), rng.Int32N(5)-2
	field := rng.IntN(3)
	return func(w *World) {
		w.Edit(group, fmt.Sprintf("the user changes a scaling setting by %d", delta), func(spec *v1alpha1.ServerGroupSpec) {
			scaling := &spec.Scaling
			switch field {
			case 0:
				scaling.SpareSlots = new(max(0, *scaling.SpareSlots+delta*spec.MaxPlayers/4))
			case 1:
				scaling.MaxReplicas = max(spec.Update.MinAvailable+1, *scaling.MinReplicas, scaling.MaxReplicas+delta)
			default:
				scaling.MinReplicas = new(min(max(0, *scaling.MinReplicas+delta), scaling.MaxReplicas))
			}
		})
	}
}

// newImage rolls out another image, which boots like the previous image.
func newImage(rng *rand.Rand, groups, _ int) func(*World) {
	group := rng.IntN(groups)
	return func(w *World) {
		g := w.groups[group]
		if _, bad := g.images["bad"]; bad {
			return
		}
		w.lastID++
		image := fmt.Sprint("v", w.lastID)
		w.Edit(group, "the user rolls out image "+image, func(spec *v1alpha1.ServerGroupSpec) { spec.Image = image })
	}
}

// badImage rolls out an image that does not start, and later reverts it.
func badImage(rng *rand.Rand, groups, _ int) func(*World) {
	group, outcome := rng.IntN(groups), []StartOutcome{StartExits, StartHangs, PrepareFails, ImageMissing}[rng.IntN(4)]
	return revertedImage(group, Image{Outcome: outcome}, "does not start", time.Duration(5+rng.IntN(400))*time.Minute)
}

// crashingImage rolls out an image whose games crash after they were ready, and later reverts it.
func crashingImage(rng *rand.Rand, groups, _ int) func(*World) {
	group, uptime := rng.IntN(groups), time.Duration(5<<rng.IntN(7))*time.Second
	return revertedImage(group, Image{CrashAfter: Range{uptime, 2 * uptime}}, "crashes", time.Duration(5+rng.IntN(120))*time.Minute)
}

func revertedImage(group int, image Image, fault string, length time.Duration) func(*World) {
	return func(w *World) {
		g := w.groups[group]
		good := g.stored.Spec.Image
		if _, bad := g.images["bad"]; bad {
			return
		}
		image.Boot = g.config.Boot
		w.SetImage(group, "bad", image)
		w.Edit(group, "the user rolls out an image that "+fault, func(spec *v1alpha1.ServerGroupSpec) { spec.Image = "bad" })
		w.after(length, func() {
			delete(g.images, "bad")
			w.Edit(group, "the user reverts to the previous image", func(spec *v1alpha1.ServerGroupSpec) { spec.Image = good })
		})
	}
}
