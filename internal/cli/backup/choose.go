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
	"github.com/spawnery/spawnery-operator/internal/manager/model"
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
	// version is the spec's version of Minecraft, and installed that of the world's last start. Both may be empty.
	version, installed string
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
	return preflight.State{}, errors.New("no snapshot and no copy from before an update has that state. Without spec.backup.repository, " +
		"only those copies are made. To bring back what a restore or an import has replaced, use --undo")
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
	if len(updates) > 0 && c.isOutdated(updates[0]) {
		return preflight.State{}, fmt.Errorf("the world has already gone back since its last update, or the state from before that update is gone. "+
			"To take the newest one that is left, use --before %s", model.FormatTime(updates[0].Time))
	}
	if updates = slices.DeleteFunc(updates, c.isTooNew); len(updates) == 0 {
		return c.beforeUpgrade()
	}
	last := updates[0]
	at := slices.IndexFunc(updates, func(s preflight.State) bool { return !s.Run.AsksTheSame(last.Run) || s.IsInstalled != last.IsInstalled })
	if at >= 0 && c.fits(updates[at]) && (!c.fits(last) || updates[at].IsInstalled) {
		return updates[at], nil
	}
	return last, nil
}

// isOutdated keeps a repeated command from going back by one more update. A downgrade has yet to go back.
func (c choice) isOutdated(update preflight.State) bool {
	if protocol.IsNewer(c.installed, c.version) {
		return false
	}
	return update.Folder != "" && update.Folder != serverspec.CopyDir || slices.ContainsFunc(c.copies, func(s preflight.State) bool {
		return s.Run.IsKnown() && !s.BeforeUpdate && !strings.HasPrefix(s.Folder, serverspec.StagePrefix) && s.Time.After(update.Time)
	})
}

func (c choice) isTooNew(state preflight.State) bool {
	return protocol.IsNewer(state.Run.Game, c.version)
}

// beforeUpgrade serves an owner who has set the version back, if the update has left no state of its own.
func (c choice) beforeUpgrade() (preflight.State, error) {
	snapshots := c.listing.States
	if at := slices.IndexFunc(snapshots, func(s preflight.State) bool { return !c.isTooNew(s) }); at > 0 {
		return snapshots[at], nil
	}
	return preflight.State{}, errors.New("no snapshot and no copy on the claim is from before an update, in a version that the group can load")
}
