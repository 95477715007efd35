// SPDX-License-Identifier: Apache-2.0

package prepare

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/go-logr/logr"

	"github.com/spawnery/spawnery-operator/internal/agent/installer"
	"github.com/spawnery/spawnery-operator/internal/agent/upgrademark"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// start has the facts that the claim shows about a start, and their verdict.
type start struct {
	preflight.Facts

	verdict preflight.Verdict
	// isLate is true if a game has opened the world since it has lost a mod.
	isLate bool
	// isGuarded is true if an earlier check of this start has found a change.
	isGuarded bool
	stage     lastrun.Stage
}

// withSources adds the game's variables that only the kubelet can read.
func withSources(asked preflight.Run, envFrom itzg.Env, environment []string) preflight.Run {
	asked.Sources = maps.Clone(envFrom)
	for name, value := range itzg.ParseEnv(environment) {
		if name, found := strings.CutPrefix(name, serverspec.SourcePrefix); found {
			asked.Sources[name] = value
		}
	}
	asked.Mods = append(asked.Mods, serverspec.ModsOf(asked.Sources)...)
	for _, name := range slices.Sorted(maps.Keys(asked.Sources)) {
		if itzg.ChoosesSoftware(name) {
			asked.Mods = append(asked.Mods, serverspec.SourceMark+serverspec.Digest(name, asked.Sources[name].Text))
		}
	}
	return asked
}

// observeStart runs before any of the game's files is written, so that it sees what the last run has left.
func (d dataDir) observeStart(folder string, asked preflight.Run, room preflight.Room) start {
	if d.spec.Ordinal == nil && !asked.IsKnown() {
		return start{World: preflight.World{Folder: folder}, Next: preflight.Run{Game: d.spec.Install.Version}}
	}
	data, guard := d.root.FS(), d.spec.Safeguard
	record := lastrun.Load(data)
	last, hasRun := record.Last(data)
	s := d.factsOf(folder, last)
	if !last.Watched && last.Origin != preflight.FromCopy {
		s.Last = installer.Derive(d.spec.DataDir, last, asked.Env(), s.World.Version)
	}
	if last.Mods == nil && guard.ModsEdited {
		s.Last.Mods = serverspec.Mods{"unknown"}
	}
	s.Next = s.Last.Then(asked, s.World)
	if !hasRun && record.Started.AsksTheSame(asked) {
		// The last pod has begun the same start, and what it has chosen stays.
		sameSelection := s.Next.SameSelection
		s.Next = record.Started.Then(asked, s.World)
		s.Next.SameSelection = sameSelection
	}
	s.Next.Jars = lastrun.ExpectedJars(s.Last, lastrun.Jars(data), s.World.Mounts)
	d.excuseLateJars(&s, record.Guarded)
	s.Unadmitted, s.OtherUUIDs, s.Room = guard.Unadmitted, d.otherUUIDs(), room
	s.verdict = preflight.Check(s.Facts)
	return s
}

func (d dataDir) factsOf(folder string, last preflight.Run) start {
	s := start{Last: last, World: lastrun.Observe(d.root.FS(), folder, last), Confirmed: d.spec.Safeguard.Confirmed}
	s.World.Mounts = d.spec.GameMounts()
	s.BackedUp = !s.World.Replaced && (d.guardAfter(last).BackedUp || last.Origin == preflight.FromSnapshot)
	return s
}

// guardAfter corrects what the manager knew when it created the pod, if a game of that pod has run since.
func (d dataDir) guardAfter(last preflight.Run) serverspec.Safeguard {
	guard := d.spec.Safeguard
	if last.Serial == guard.Serial && last.Serial != 0 {
		guard.LastReady, guard.BackedUp = guard.Serial, false
	}
	return guard
}

// excuseLateJars forgets the mods that an image has replaced after the last check had recorded them, because a copy
// would come too late. afterChange is true if the last start was a change.
func (d dataDir) excuseLateJars(s *start, afterChange bool) {
	lost := s.Last.LostMods(s.Next)
	s.isLate = d.ranWithout(s.World.Folder, lost)
	listsMods := slices.ContainsFunc(s.Last.Mods, func(mod string) bool { return !strings.HasPrefix(mod, serverspec.SourceMark) })
	if s.isLate && (d.spec.Itzg.Pack || !s.Last.Watched && (afterChange || listsMods)) {
		s.Last.Jars = maps.Clone(s.Last.Jars)
		maps.DeleteFunc(s.Last.Jars, func(jar, _ string) bool { return slices.Contains(lost, jar) })
	}
}

// ranWithout reports whether a game has opened a world since jars were removed. That happens if a plugin or
// a shell removes one, and the container then restarts within its pod. Only the files' times show it.
func (d dataDir) ranWithout(world string, jars []string) bool {
	isPresent := func(jar string) bool {
		_, err := fs.Stat(d.root.FS(), jar)
		return err == nil
	}
	if len(jars) == 0 || slices.ContainsFunc(jars, isPresent) {
		return false
	}
	lock, lockErr := d.root.Stat(path.Join(world, datadir.SessionLock))
	mods, modsErr := d.root.Stat(path.Dir(jars[0]))
	return lockErr == nil && modsErr == nil && lock.ModTime().After(mods.ModTime())
}

// otherUUIDs returns preflight.Facts.OtherUUIDs. The group and the Network ask for a confirmation themselves, but they
// forget the mode when they are deleted.
func (d dataDir) otherUUIDs() string {
	notes, uuids := lastrun.ReadNotes(d.root.FS()), d.spec.UUIDs()
	if notes.UUIDs == "" || notes.UUIDs == uuids || notes.Guardians == d.spec.Safeguard.Guardians {
		return ""
	}
	return uuids
}

// used returns the next value of preflight.Run.Used.
func (s start) used() []string {
	used := slices.Concat(s.Last.Used, s.verdict.Used)
	return used[max(0, len(used)-preflight.MaxUsed):]
}

// markUpgrade tells the agent if the game is newer than the world that it opens.
func (s start) markUpgrade(runDir string) error {
	if !(preflight.VersionChange{From: s.World.Saved, To: cmp.Or(s.Next.Version, s.Next.Game)}).IsUpgrade() {
		return nil
	}
	if err := upgrademark.Set(runDir); err != nil {
		return fmt.Errorf("recording the world upgrade: %w", err)
	}
	return nil
}

// recordStart stores what is about to run, and returns it. A failure does not keep the game from starting.
func (d dataDir) recordStart(log logr.Logger, s start) preflight.Run {
	next := s.Next
	next.Used, next.Left, next.Serial = s.used(), s.Last.LeftFor(s.World.Folder), d.spec.Safeguard.Serial
	// A start that is repeated keeps the time of its change.
	if difference := s.Last.Difference(next); difference != "" && (difference != next.Change || next.ChangedAt == s.Last.ChangedAt) {
		next.Change, next.ChangedAt = difference, d.clock.Now().Unix()
	}
	record := lastrun.Begin(d.root.FS(), s.Last, next, s.World.Folder)
	record.Stage, record.Guarded = s.stage, s.verdict.Change != "" || s.isGuarded
	if err := record.Store(d.root); err != nil {
		log.Error(err, "could not record the software of the world")
	}
	return next
}

// storeNotes stores what the next start compares with, besides the software.
func (d dataDir) storeNotes(log logr.Logger, creation map[string]string) {
	var notes lastrun.Notes
	if len(creation) > 0 {
		notes.Creation = creation
	}
	if guardians := d.spec.Safeguard.Guardians; guardians != "" {
		notes.Guardians, notes.UUIDs = guardians, d.spec.UUIDs()
	}
	if d.spec.Ordinal == nil || reflect.DeepEqual(notes, lastrun.ReadNotes(d.root.FS())) {
		return
	}
	if err := notes.Store(d.root); err != nil {
		log.Error(err, "could not record the settings of the world")
	}
}
