// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// beforeUpdate is the value of --before that stands for the last update.
const beforeUpdate = "update"

// wish is the state of a world that the owner has asked for. The zero value asks for the newest snapshot.
type wish struct {
	// snapshotID and keptAs name one snapshot.
	snapshotID, keptAs string
	before             time.Time
	beforeUpdate       bool
}

// needsListing is false if a Restore can select the snapshot itself.
func (w wish) needsListing() bool { return w.keptAs != "" || w.beforeUpdate }

// allowsCopy is false if only a snapshot will do.
func (w wish) allowsCopy() bool { return w.snapshotID == "" && w.keptAs == "" }

// choice holds the states of one world, and what its group would do with them.
type choice struct {
	// listing has only the snapshots of the world. It is zero without a repository.
	listing job.Listing
	copies  []preflight.State
	// version is the spec's version of Minecraft, and running the one that has last opened the world. Both may be empty.
	version, running string
	// fits reports whether the group would run a state without converting it.
	fits func(preflight.State) bool
}

// choose returns the state that a wish stands for.
func (c choice) choose(w wish) (preflight.State, error) {
	switch chosen := c.listing.Chosen; {
	case w.keptAs != "":
		return c.keptAs(w.keptAs)
	case w.beforeUpdate, w == (wish{}) && chosen.Snapshot == "" && slices.ContainsFunc(c.copies, isFromUpdate):
		return c.beforeLastUpdate()
	case !w.before.IsZero():
		earlier := slices.DeleteFunc(slices.Clone(c.copies), func(s preflight.State) bool { return !s.BeforeUpdate || s.Time.After(w.before) })
		if all := newestFirst(earlier, []preflight.State{chosen}); !all[0].Time.IsZero() {
			return all[0], nil
		}
	case chosen.Snapshot != "":
		return chosen, nil
	}
	if c.listing.Problem != "" {
		return preflight.State{}, errors.New(strings.TrimSuffix(c.listing.Problem, "."))
	}
	return preflight.State{}, errors.New("no snapshot and no copy on the claim has that state. Without spec.backup.repository, a world is " +
		"copied only before an update")
}

func isFromUpdate(state preflight.State) bool { return state.BeforeUpdate }

func newestFirst(lists ...[]preflight.State) []preflight.State {
	return slices.SortedStableFunc(slices.Values(slices.Concat(lists...)), func(a, b preflight.State) int { return b.Time.Compare(a.Time) })
}

func (c choice) keptAs(name string) (preflight.State, error) {
	if at := slices.IndexFunc(c.listing.States, func(s preflight.State) bool { return s.KeptAs == name }); at >= 0 {
		return c.listing.States[at], nil
	}
	return preflight.State{}, fmt.Errorf("--snapshot is %q, but the world has no kept backup with that name, and an ID has 8 to 64 hexadecimal digits", name)
}

// beforeLastUpdate passes over the states that the spec's version cannot load. It also passes over a change that has only
// undone the update before it, because that state has the world which the owner wants to leave.
func (c choice) beforeLastUpdate() (preflight.State, error) {
	updates := slices.DeleteFunc(newestFirst(c.listing.States, c.copies), func(s preflight.State) bool { return !s.BeforeUpdate })
	if len(updates) > 0 && updates[0].Folder != "" && updates[0].Folder != serverspec.CopyDir {
		return preflight.State{}, fmt.Errorf("the state from before the last update has been brought back, or is gone. "+
			"To go further back, use --undo %s instead of --before", updates[0].Folder)
	}
	isTooNew := func(s preflight.State) bool { return protocol.IsNewer(s.Run.Game, c.version) }
	if updates = slices.DeleteFunc(updates, isTooNew); len(updates) == 0 {
		return c.ofEarlierVersion(isTooNew)
	}
	last := updates[0]
	at := slices.IndexFunc(updates, func(s preflight.State) bool { return !s.Run.AsksTheSame(last.Run) || s.IsInstalled != last.IsInstalled })
	if at >= 0 && c.fits(updates[at]) && (!c.fits(last) || updates[at].IsInstalled) {
		return updates[at], nil
	}
	return last, nil
}

// ofEarlierVersion serves a world whose update had no backup of its own.
func (c choice) ofEarlierVersion(isTooNew func(preflight.State) bool) (preflight.State, error) {
	for _, state := range c.listing.States {
		if protocol.IsNewer(c.running, state.Run.Game) && !isTooNew(state) {
			return state, nil
		}
	}
	return preflight.State{}, errors.New("no snapshot and no copy on the claim is from before an update, in a version that the group can load")
}
