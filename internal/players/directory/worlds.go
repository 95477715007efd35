// SPDX-License-Identifier: Apache-2.0

package directory

import (
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

const (
	// typePersistent is the type of the groups whose servers are worlds.
	typePersistent = "Persistent"

	// PhaseRetiring is the phase of a server that keeps its players but gets no new players.
	PhaseRetiring = "Retiring"
	// PhaseFailed is the phase of a server that has crashed or did not start.
	PhaseFailed = "Failed"
)

// startingPhases are the phases of a server that is not ready yet. A new server has no phase.
var startingPhases = []string{"", "Pending", "Starting"}

// World is one ordinal of a Persistent group, with or without a server. The zero value is no world.
type World struct {
	Name  string
	Group *agentv1alpha1.DirectoryGroup
	// Server is nil if the directory lists none.
	Server *agentv1alpha1.DirectoryServer

	ordinal int32
}

// WorldState is what a player can expect from a world.
type WorldState int

const (
	// Down means that there is no such world, or that it has no joinable server and does not sleep.
	Down WorldState = iota
	// Running means that the world has a joinable server.
	Running
	// Starting means that a world of a group that sleeps is starting, or will after a delay.
	Starting
	// Asleep means that the world starts when a player waits for it. Its last server may still be stopping.
	Asleep
	// Failed means that a world of a group that sleeps does not start until its owner acts.
	Failed
	// Stopped means that the owner has stopped the world.
	Stopped
)

// World returns the world with that name, or the zero value if no group's replicas include it.
func (v *View) World(name string) World {
	dash := strings.LastIndexByte(name, '-')
	group := v.Group(name[:max(0, dash)])
	ordinal, err := strconv.ParseInt(name[dash+1:], 10, 32)
	if err != nil || int32(ordinal) >= worldCount(group) {
		return World{}
	}
	// A name such as survival-01 has an ordinal too.
	if world := v.world(group, int32(ordinal)); world.Name == name && !v.isUnassigned(group, name) {
		return world
	}
	return World{}
}

// Worlds returns the worlds of a group, by ordinal.
func (v *View) Worlds(name string) iter.Seq[World] {
	return func(yield func(World) bool) {
		group := v.Group(name)
		for ordinal := range worldCount(group) {
			if world := v.world(group, ordinal); !v.isUnassigned(group, world.Name) && !yield(world) {
				return
			}
		}
	}
}

func (v *View) world(group *agentv1alpha1.DirectoryGroup, ordinal int32) World {
	name := group.GetName() + "-" + strconv.Itoa(int(ordinal))
	return World{Name: name, Group: group, Server: v.servers[name], ordinal: ordinal}
}

func worldCount(group *agentv1alpha1.DirectoryGroup) int32 {
	if group.GetType() != typePersistent {
		return 0
	}
	return group.GetMaxServers()
}

// State returns the state of the world.
func (w World) State() WorldState {
	switch {
	case slices.Contains(w.Group.GetStoppedOrdinals(), w.ordinal):
		return Stopped
	case Joinable(w.Server):
		return Running
	case !w.Group.GetSleeps():
		return Down
	case w.Delay() == agentv1alpha1.WakeDelay_WAKE_DELAY_FAILED:
		return Failed
	case w.Delay() != agentv1alpha1.WakeDelay_WAKE_DELAY_UNSPECIFIED, w.Server != nil && slices.Contains(startingPhases, w.Server.GetPhase()):
		return Starting
	}
	return Asleep
}

// Wakes reports whether the world starts for a player who waits for it, whenever it has no server.
func (w World) Wakes() bool { return w.Group.GetSleeps() && w.State() != Stopped }

// Delay returns why the world does not start yet.
func (w World) Delay() agentv1alpha1.WakeDelay {
	for _, delayed := range w.Group.GetDelayedWorlds() {
		if delayed.GetOrdinal() == w.ordinal {
			return delayed.GetDelay()
		}
	}
	return agentv1alpha1.WakeDelay_WAKE_DELAY_UNSPECIFIED
}

// LastStart returns how long the world's last start took, or 0 if that is unknown.
func (w World) LastStart() time.Duration {
	if seconds := w.Group.GetLastStartSeconds(); int(w.ordinal) < len(seconds) {
		return time.Duration(seconds[w.ordinal]) * time.Second
	}
	return 0
}

// WorldToWake returns the world that a player waits for if no running world of the group has a seat,
// or the zero value. It is the one that will be ready first. Among equals it is the world that the
// player already awaits, or else the lowest ordinal, so that all proxies choose the same. Worlds that
// would refuse the client's protocol number are skipped.
func (v *View) WorldToWake(group, awaited string, skip []string, client int32) World {
	if !v.Group(group).GetSleeps() || v.IsPrivate(group) {
		return World{}
	}
	best, bestRank := World{}, neverWakes
	for world := range v.Worlds(group) {
		rank := world.wakeRank(client)
		if rank != neverWakes && (rank < bestRank || rank == bestRank && world.Name == awaited) && !slices.Contains(skip, world.Name) {
			best, bestRank = world, rank
		}
	}
	return best
}

// wakeRank orders worlds by how soon they can take a player.
type wakeRank int

const (
	startsNow wakeRank = iota
	// A delayed world comes before a sleeping one. It is listed as delayed only while players wait for
	// it, so they would otherwise alternate between the two.
	startsAfterDelay
	startsOnDemand
	startsWhenEmpty
	startsAfterRepair
	neverWakes
)

func (w World) wakeRank(client int32) wakeRank {
	if w.Refuses(client) {
		return neverWakes
	}
	switch w.State() {
	case Starting:
		if w.Delay() != agentv1alpha1.WakeDelay_WAKE_DELAY_UNSPECIFIED {
			return startsAfterDelay
		}
		return startsNow
	case Asleep:
		// An empty server also retires when it falls asleep.
		if w.Server.GetPhase() == PhaseRetiring && w.Server.GetPlayers() > 0 {
			return startsWhenEmpty
		}
		return startsOnDemand
	case Failed:
		return startsAfterRepair
	case Down, Running, Stopped:
	}
	return neverWakes
}

// AllStopped reports whether a group has worlds, and all of them are stopped.
func (v *View) AllStopped(name string) bool {
	group := v.Group(name)
	worlds, stopped := worldCount(group), int32(0)
	for _, ordinal := range group.GetStoppedOrdinals() {
		if ordinal < worlds {
			stopped++
		}
	}
	return worlds > 0 && stopped == worlds
}

// MayHaveSeat reports whether an open server of the group has a free playable seat, or an unknown
// number of players.
func (v *View) MayHaveSeat(group string) bool {
	return slices.ContainsFunc(v.Servers(group), func(s *agentv1alpha1.DirectoryServer) bool {
		return s.FreeSeats() > 0 || s.GetDoor() == agentv1alpha1.AdmissionState_ADMISSION_STATE_OPEN && s.Players == nil
	})
}

// HasTarget reports whether name is a server, a group, a world that sleeps or is stopped, or GROUP/TITLE.
func (v *View) HasTarget(name string) bool {
	return v.GroupOf(v.Resolve(name)) != "" || v.HasGroup(name)
}

// GroupOf returns the group of a server, or of a world that sleeps or is stopped. Otherwise it returns "".
func (v *View) GroupOf(name string) string {
	if server := v.Server(name); server != nil {
		return server.GetGroup()
	}
	if world := v.World(name); world.State() != Down {
		return world.Group.GetName()
	}
	return ""
}
