// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// crowdedAfter replaces Worlds.After while a world waits for room, so that no player waits for empty worlds.
const crowdedAfter = 5 * time.Second

// notePartlyPublic explains why a group starts nothing. A public start would give every free ordinal a
// claim without a title, and so use up the pool.
const notePartlyPublic = "no server is created, because the group has WorldAssignments or claims with a world title, but no spec.privateWorlds. " +
	"Set that field again, or remove the assignments and the titles"

// Pool describes the private worlds of a group. The zero value means that its worlds are not private.
type Pool struct {
	// MaxAwake is the number of worlds that may run at once.
	MaxAwake int
	// Titles has the title of each world that has a valid assignment, by ordinal. No other world runs.
	Titles map[int]string
	// Backoffs has the worlds whose last start has failed, by ordinal.
	Backoffs map[int]Backoff
}

// Backoff is the failure streak of one private world.
type Backoff struct {
	Failures, Outages int
	Gate              model.Gate
}

func (b Backoff) hasFailed() bool { return b.Failures+b.Outages > 0 }

func (p *Pool) active() bool { return p.MaxAwake > 0 }

func (p *Pool) isUnassigned(ordinal int) bool { return p.active() && p.Titles[ordinal] == "" }

// backoffOf returns the streak that a failure of the world belongs to: its own, or else the group's.
func (in *Input) backoffOf(ordinal int) Backoff {
	if in.Worlds.Pool.active() {
		return in.Worlds.Pool.Backoffs[ordinal]
	}
	return Backoff{Failures: in.Worlds.Failures, Gate: in.Gate}
}

// limitAwake finds the private worlds that could start now, and gives them the free places: first to
// those that restart, then to those that have waited longest. The others wait. A world whose claim is
// unusable comes last, and no other world sleeps early for it.
func (in *Input) limitAwake(held map[int]int) {
	if !in.Worlds.Pool.active() {
		return
	}
	free := in.Worlds.Pool.MaxAwake - in.takenPlaces(held)
	var starting []World
	for ordinal := range in.Worlds.Pool.Titles {
		if held[ordinal] > 0 || in.Worlds.Pods[ordinal] || in.gateFor(ordinal).State() != model.GateOpen {
			continue
		}
		if w := newWorld(in, ordinal, 0); w.wanted {
			starting = append(starting, w.previous)
		}
	}
	unusable := in.Claims.unusableOrdinals()
	slices.SortFunc(starting, func(a, b World) int {
		return cmp.Or(
			model.FalseFirst(unusable[a.Ordinal], unusable[b.Ordinal]), model.FalseFirst(!a.hasPlace(), !b.hasPlace()),
			model.FalseFirst(a.WaitingSince.IsZero(), b.WaitingSince.IsZero()), a.WaitingSince.Compare(b.WaitingSince), cmp.Compare(a.Ordinal, b.Ordinal),
		)
	})
	in.crowdedOut = map[int]bool{}
	for _, waiting := range starting[min(max(free, 0), len(starting)):] {
		in.crowdedOut[waiting.Ordinal] = true
		if !unusable[waiting.Ordinal] {
			in.needsRoom, in.Worlds.After = true, min(in.Worlds.After, crowdedAfter)
		}
	}
}

// hasPlace reports whether the world was running or restarting when it was recorded.
func (w *World) hasPlace() bool {
	running := w.State == v1alpha1.WorldAwake || w.State == v1alpha1.WorldWaking
	return running && w.StoppedAt.IsZero() && w.WaitingSince.IsZero() && w.FailedAt.IsZero()
}

// hasLeftItsPlace reports whether the world is saving for its sleep. If it is needed again, it joins the
// end of the line.
func (w *world) hasLeftItsPlace() bool {
	return w.server != nil && w.server.Retire == v1alpha1.RetireSleep && !mayServe(w.server)
}

// isBrokenPrivateWorld reports whether a private world that is not Ready may stay so for good.
func (in *Input) isBrokenPrivateWorld(ordinal int) bool {
	stuck := slices.ContainsFunc(in.serversOf(ordinal), func(s model.Server) bool {
		return s.Phase == v1alpha1.ServerFailed || claimUnavailable(&s) || s.Outage == model.OutageWaiting
	})
	return in.Worlds.Pool.active() && (stuck || in.backoffOf(ordinal).hasFailed())
}

// awaitsPool reports whether the world was part of a pool that is partly public now. It stays as it is
// until spec.privateWorlds returns or the group is wholly public.
func (w *world) awaitsPool(in *Input) bool {
	return in.Worlds.PartlyPublic && (w.previous.Title != "" || w.previous.State == v1alpha1.WorldUnassigned)
}

// wantedWithoutPool keeps a running world running. A player who waits learns that the world cannot start.
func (w *world) wantedWithoutPool(in *Input) bool {
	if w.server != nil {
		return mayServe(w.server)
	}
	return w.held > 0 || (w.previous.Title != "" && in.Worlds.Awaited[w.previous.Ordinal])
}

// takenPlaces counts the worlds that MaxAwake limits. A failed server and a pod without a Server count,
// because they keep their volume attached. A server that waits for its claim or for a node that is down
// does not count, because it has no deadline and would keep another world from starting for good.
func (in *Input) takenPlaces(held map[int]int) int {
	taken := make(map[int]bool, len(held))
	maps.Copy(taken, in.Worlds.Pods)
	for ordinal := range held {
		taken[ordinal] = true
	}
	for i := range in.Servers {
		s := &in.Servers[i]
		waitsForClaim := claimUnavailable(s) || (s.FirstStart() && s.Pod == model.PodNone && in.Claims.Problems[s.Name] != "")
		if held[s.Ordinal] == 1 && (waitsForClaim || s.Outage == model.OutageWaiting) {
			delete(taken, s.Ordinal)
		}
	}
	return len(taken)
}

// describePrivate adds to a record what only a private world has.
func (w *world) describePrivate(in *Input, record *World) {
	pool := &in.Worlds.Pool
	streak := pool.Backoffs[record.Ordinal]
	record.Title, record.Failures, record.Outages = pool.Titles[record.Ordinal], streak.Failures, streak.Outages
	if w.awaitsPool(in) {
		if record.Title = w.previous.Title; record.Title == "" && w.held == 0 {
			record.State = v1alpha1.WorldUnassigned
		}
	}
	if record.Delay == v1alpha1.WakeAfterOtherWorld {
		record.WaitingSince = cmp.Or(w.previous.WaitingSince, in.Now.Truncate(time.Second))
	}
	if record.State == v1alpha1.WorldStopped && pool.isUnassigned(record.Ordinal) {
		record.State, record.LastStart = v1alpha1.WorldUnassigned, 0
	}
}
