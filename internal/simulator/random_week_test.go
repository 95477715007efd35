// SPDX-License-Identifier: Apache-2.0

package simulator

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/routing"
)

// monday is the start time of the scenarios that randomWeek generates.
var monday = time.Date(2026, 9, 14, 0, 0, 0, 0, time.UTC)

// dailyLoad models player arrivals over the day and the week.
type dailyLoad struct {
	// peak is the approximate number of players online at the busiest time.
	peak float64
	stay time.Duration
}

// rate returns the arrivals per hour at a time. It is lowest before dawn, highest in the evening,
// and higher on Friday and Saturday.
func (v dailyLoad) rate(at time.Time) float64 {
	hour := at.Sub(at.Truncate(24 * time.Hour)).Hours()
	evening := bellCurve((hour-20)/3.2) + 0.4*bellCurve((hour-15)/3) + 0.03
	if day := at.Weekday(); day == time.Friday || day == time.Saturday {
		evening *= 1.3
	}
	return v.peak / v.stay.Hours() * evening / 1.4
}

func bellCurve(x float64) float64 { return math.Exp(-x * x) }

// visits generates random visits between from and to.
func (v dailyLoad) visits(rng *rand.Rand, from, to time.Time, stops func() []Stop) []Visit {
	var all []Visit
	maxRate := v.peak / v.stay.Hours() * 1.4
	for at := from; ; {
		at = at.Add(time.Duration(rng.ExpFloat64() / maxRate * float64(time.Hour)))
		if !at.Before(to) {
			return all
		}
		if rng.Float64()*maxRate > v.rate(at) {
			continue
		}
		all = append(all, Visit{At: at, Until: at.Add(v.visitLength(rng)), Stops: stops()})
	}
}

// visitLength returns a random, exponentially distributed length of a visit.
func (v dailyLoad) visitLength(rng *rand.Rand) time.Duration {
	return time.Minute + time.Duration(rng.ExpFloat64()*float64(v.stay))
}

// crowd generates size visits that all start in a short period.
func crowd(rng *rand.Rand, at time.Time, size int, within, stay time.Duration, stops func() []Stop) []Visit {
	all := make([]Visit, 0, size)
	for range size {
		arrival := at.Add(time.Duration(rng.Int64N(int64(within))))
		all = append(all, Visit{At: arrival, Until: arrival.Add(time.Minute + time.Duration(rng.ExpFloat64()*float64(stay))), Stops: stops()})
	}
	return all
}

func sortVisits(visits []Visit) []Visit {
	slices.SortStableFunc(visits, func(a, b Visit) int { return a.At.Compare(b.At) })
	return visits
}

// firstGroupOnly returns the Visit.Stops of a player who stays in the first group.
func firstGroupOnly() []Stop { return []Stop{{Group: 0}} }

// ephemeralSpec returns the spec of an Ephemeral group with the API's defaults.
func ephemeralSpec(maxPlayers, minReplicas, maxReplicas, spare int32) v1alpha1.ServerGroupSpec {
	return v1alpha1.ServerGroupSpec{
		NetworkRef: v1alpha1.NetworkReference{Name: "production"},
		Type:       v1alpha1.GroupEphemeral,
		Image:      "v1",
		MaxPlayers: maxPlayers,
		Scaling: v1alpha1.Scaling{
			MinReplicas: &minReplicas, MaxReplicas: maxReplicas, SpareSlots: &spare,
			ScaleDownStabilizationSeconds: new(int32(300)),
		},
		Drain:                  v1alpha1.ServerDrain{TimeoutSeconds: 60},
		FailedRetentionSeconds: new(int32(3600)),
	}
}

// randomWeek generates seven days of a network, with random groups, players and faults. The last
// hours are quiet, so that every group can settle.
func randomWeek(seed uint64) *Scenario {
	rng := rand.New(rand.NewPCG(seed, 2))
	end := monday.Add(7 * 24 * time.Hour)
	quietFrom := end.Add(-4 * time.Hour)
	s := &Scenario{
		Seed: seed, Start: monday, End: end,
		Latencies: HealthyLatencies(), Nodes: 2 + rng.IntN(4), Hold: 2 * time.Minute, MaxHeld: 200,
	}
	s.Latencies.LostResponseRate = 0.01
	s.Groups = []Group{randomLobby(rng)}
	if rng.IntN(2) == 0 {
		s.Groups = append(s.Groups, randomRoundGroup(rng))
	}
	if scaling := &s.Groups[0].Spec.Scaling; seed%2 == 0 && scaling.Consolidation == v1alpha1.ConsolidationEnabled {
		s.Strategy, scaling.Consolidation = routing.Adaptive, v1alpha1.ConsolidationReversible
	}
	stops := itinerary(rng, len(s.Groups))
	v := dailyLoad{peak: 20 + rng.Float64()*200, stay: time.Duration(20+rng.IntN(60)) * time.Minute}
	s.Visits = v.visits(rng, monday, quietFrom.Add(-12*time.Hour), stops)
	for range rng.IntN(4) {
		at := monday.Add(time.Duration(rng.Int64N(int64(6 * 24 * time.Hour))))
		s.Visits = append(s.Visits, crowd(rng, at, 50+rng.IntN(350), 2*time.Minute, 30*time.Minute, stops)...)
	}
	s.Visits = sortVisits(s.Visits)
	for i := range s.Visits {
		if v := &s.Visits[i]; v.Until.After(quietFrom) {
			v.Until = quietFrom
		}
	}
	s.Faults = randomFaults(rng, monday, quietFrom.Add(-12*time.Hour), len(s.Groups), s.Nodes)
	return s
}

func randomLobby(rng *rand.Rand) Group {
	maxPlayers := []int32{12, 20, 50, 100}[rng.IntN(4)]
	g := Group{Name: "lobby", Boot: randomBoot(rng)}
	minReplicas, maxReplicas := rng.Int32N(3), 240/maxPlayers+2+rng.Int32N(6)
	g.Spec = ephemeralSpec(maxPlayers, minReplicas, maxReplicas, rng.Int32N(2*maxPlayers))
	g.Spec.Scaling.ScaleDownStabilizationSeconds = new([]int32{0, 60, 300, 900}[rng.IntN(4)])
	if rng.IntN(3) == 0 {
		g.Spec.PlayableSlots = 1 + rng.Int32N(maxPlayers)
	}
	if rng.IntN(2) == 0 {
		g.Spec.Scaling.Consolidation = v1alpha1.ConsolidationEnabled
	}
	if rng.IntN(3) == 0 {
		g.Spec.Update.MaxStaleSeconds = new(60 * (1 + rng.Int32N(60)))
	}
	g.Spec.Update.MaxUnavailable = 1 + rng.Int32N(3)
	switch rng.IntN(4) {
	case 0:
		g.Spec.Update.Strategy, g.Spec.Update.MaxStaleSeconds = v1alpha1.UpdateWhenEmpty, nil
	case 1:
		g.Spec.Update.MinAvailable = 1 + rng.Int32N(2)
	}
	g.Spec.Update.MinReadySeconds = new(30 * rng.Int32N(3))
	g.Spec.StartupDeadlineSeconds = 900
	return g
}

func randomRoundGroup(rng *rand.Rand) Group {
	playable := 4 + rng.Int32N(13)
	g := Group{Name: "duels", Boot: randomBoot(rng)}
	g.Spec = ephemeralSpec(2*playable, rng.Int32N(2), 10+rng.Int32N(10), rng.Int32N(2*playable))
	g.Spec.PlayableSlots = playable
	g.Spec.StartupDeadlineSeconds = 900
	g.Round = Round{
		Players: int(playable+1) / 2, Countdown: 30 * time.Second, Length: Range{3 * time.Minute, 12 * time.Minute},
	}
	return g
}

// randomBoot returns the boot time of a random image: from 20 s for a small image to nine minutes
// for an image with mods.
func randomBoot(rng *rand.Rand) Range {
	shortest := []time.Duration{20 * time.Second, 40 * time.Second, 90 * time.Second, 4 * time.Minute}[rng.IntN(4)]
	return Range{shortest, shortest + time.Duration(rng.Int64N(int64(5*shortest/4)))}
}

// itinerary returns a function that generates random Visit.Stops. Players start in the lobby. If
// there is a second group, most of them also play rounds there.
func itinerary(rng *rand.Rand, groups int) func() []Stop {
	if groups == 1 {
		return firstGroupOnly
	}
	return func() []Stop {
		if rng.IntN(3) == 0 {
			return []Stop{{Group: 0}}
		}
		stops := []Stop{{0, time.Duration(1+rng.IntN(10)) * time.Minute}}
		for range 1 + rng.IntN(3) {
			stops = append(stops, Stop{1, time.Hour}, Stop{0, time.Duration(1+rng.IntN(5)) * time.Minute})
		}
		return stops
	}
}
