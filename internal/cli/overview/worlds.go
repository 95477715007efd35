// SPDX-License-Identifier: Apache-2.0

package overview

import (
	"fmt"
	"slices"

	"github.com/dustin/go-humanize/english"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// World is an entry of a group's status.worlds, with the name of its Server.
type World struct {
	Name string `json:"name"`
	v1alpha1.WorldStatus
}

func worldsOf(group *v1alpha1.ServerGroup) []World {
	worlds := make([]World, len(group.Status.Worlds))
	for i, status := range group.Status.Worlds {
		worlds[i] = World{naming.PersistentServerName(group.Name, ptr.Deref(status.Ordinal, 0)), status}
	}
	return slices.DeleteFunc(worlds, func(world World) bool { return world.State == v1alpha1.WorldUnassigned })
}

// IsAtRest reports whether the world has no Server and needs none, and has no problem.
func (w *World) IsAtRest() bool {
	return (w.State == v1alpha1.WorldAsleep || w.State == v1alpha1.WorldStopped) && w.FailedAt == nil && claimStates[w.Claim] == ""
}

var claimStates = map[v1alpha1.WorldClaimState]string{
	v1alpha1.WorldClaimUnusable: "cannot start on its claim",
	v1alpha1.WorldClaimLost:     "its claim is gone",
}

var delays = map[v1alpha1.WakeDelay]string{
	v1alpha1.WakeAfterBackup:     "waits for a backup",
	v1alpha1.WakeAfterBackOff:    "waits after a failed start",
	v1alpha1.WakeAfterOtherWorld: "waits until another world has stopped",
	v1alpha1.WakeFailed:          "cannot start",
}

// Describe returns the state of a world without a Server in a few words.
func (w *World) Describe() string { return phrases(string(w.State), w.Details()) }

// Details returns the description without the state.
func (w *World) Details() string {
	var since string
	if w.IsAtRest() && w.StoppedAt != nil {
		since = "has not run since " + model.FormatTime(w.StoppedAt.Time)
	}
	return phrases(when(w.Title != "", "title "+w.Title), delays[w.Delay], when(w.FailedAt != nil && w.Delay == "", "its last server failed"), since,
		claimStates[w.Claim], describeDisk(v1alpha1.DiskUsage{UsedPercent: w.DiskUsedPercent}))
}

// describeDisk says how full a world's disk is. It returns "" if that is unknown.
func describeDisk(disk v1alpha1.DiskUsage) string {
	return when(disk.UsedPercent > 0, fmt.Sprintf("%sdisk %d%% full", when(ptr.Deref(disk.Shared, false), "shared "), disk.UsedPercent))
}

// WorldsWithoutServer returns the worlds that Servers does not list.
func (g *ServerGroup) WorldsWithoutServer() []World {
	listed := map[string]bool{}
	for i := range g.Servers {
		listed[g.Servers[i].Name] = true
	}
	return slices.DeleteFunc(slices.Clone(g.Worlds), func(world World) bool { return listed[world.Name] })
}

// describeWorlds counts the worlds in a state. It returns "" if there is none.
func (g *ServerGroup) describeWorlds(state v1alpha1.WorldState, word string) string {
	var count int
	for i := range g.Worlds {
		if g.Worlds[i].State == state {
			count++
		}
	}
	return when(count > 0, fmt.Sprint(english.Plural(count, "world", ""), " ", word))
}
