// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

const maxNamedJars = 10

// goBack swaps the claim with a staged snapshot, or its worlds and jars with a copy from before an update. The records of
// the software go with them. It only renames, and the folder with what it replaces can be swapped back in the same way.
func (s *server) goBack(ctx context.Context, copied worldcopy.Record) error {
	if path.Dir(copied.Folder) != datadir.ReplacedDir || len(s.Paths) > 0 {
		return fmt.Errorf("%s holds all worlds of the claim; omit --into, and keep the folder in %s", copied.Folder, datadir.ReplacedDir)
	}
	selectFrom := s.selectWorlds
	if copied.Whole {
		selectFrom = s.selectWhole
	}
	back, err := selectFrom(copied)
	if err == nil {
		err = s.checkWayBack(copied, back.names)
	}
	if err != nil {
		return err
	}
	if s.DryRun {
		return s.stream.Send(files.Reply{})
	}
	aside := s.nameForReplaced()
	if err := s.transact(ctx, func() (swap, error) { return s.planWayBack(copied, back, aside) }); err != nil {
		return err
	}
	s.wentBack = true
	s.reportCopies(copied)
	return s.stream.Send(files.Reply{Paths: []string{files.Escape(s.nextWorld()), aside}})
}

// wayBack is what goBack swaps.
type wayBack struct {
	names []string
	// kept describes the folder that receives the present files.
	kept worldcopy.Record
}

func (s *server) planWayBack(copied worldcopy.Record, back wayBack, aside string) (swap, error) {
	draft := path.Join(datadir.ImportDir, worldcopy.RecordFile)
	back.kept.Version = s.dir.Inspect(s.lastWorld()).Version()
	plan, err := exchange(s.dir, back.names, copied.Folder, aside), back.kept.Write(s.dir.Root, draft)
	if copied.Whole {
		plan, err = append(plan, s.keepExcluded(copied.Folder, back.names, aside)...), cmp.Or(err, s.keepAccess(copied.Folder))
		plan = append(plan, s.discardRest(copied.Folder)...)
	}
	plan = append(plan, step{moveOnce, draft, path.Join(aside, worldcopy.RecordFile)})
	return append(plan, discardEmptied(copied.Folder, back.names)...), err
}

// selectWorlds selects the worlds and the jars of a copy.
func (s *server) selectWorlds(copied worldcopy.Record) (wayBack, error) {
	var back wayBack
	for _, name := range copied.Paths {
		if name = s.dir.Unescape(name); s.dir.Exists(path.Join(copied.Folder, name)) {
			back.names = append(append(back.names, name), slices.DeleteFunc(foldersOf(s.dir, name), func(own string) bool { return !s.dir.Exists(own) })...)
		}
	}
	if len(back.names) == 0 {
		return back, fmt.Errorf("the worlds in %s have been removed; restore a backup instead", copied.Folder)
	}
	worlds := slices.Compact(slices.Sorted(slices.Values(back.names)))
	for _, name := range worlds {
		if s.dir.Exists(name) {
			back.kept.Paths = append(back.kept.Paths, files.Escape(name))
		}
	}
	jars := slices.DeleteFunc(s.selectJars(copied), func(jar string) bool { return withinAny(jar, slices.Concat(worlds, s.OtherVolumes)) })
	back.names = slices.Concat(worlds, jars, []string{serverspec.SoftwareFile, serverspec.NotesFile})
	return back, nil
}

// selectJars returns the jars in a copy, and those that the owner has added since. The latter stay if one of the
// copy's jars is missing, because the world would otherwise start with neither version of that mod.
func (s *server) selectJars(copied worldcopy.Record) []string {
	data := s.dir.FS()
	folder, subErr := fs.Sub(data, copied.Folder)
	past, err := copied.Run(data)
	if subErr != nil || err != nil {
		return nil
	}
	now, _ := lastrun.Load(data).Last(data)
	now.Jars = lastrun.Jars(data)
	jars, missing := slices.Collect(maps.Keys(lastrun.Jars(folder))), []string(nil)
	for _, jar := range worldcopy.OwnJars(past) {
		if s.dir.Exists(path.Join(copied.Folder, jar)) {
			jars = append(jars, jar)
		} else if !withinAny(jar, s.OtherVolumes) && now.Jars[jar] != cmp.Or(past.Jars[jar], now.Jars[jar], "any") {
			missing = append(missing, jar)
		}
	}
	if len(missing) > 0 {
		s.note("Warning: " + copied.Folder + " lacks " + shorten.Join(missing, maxNamedJars) + ", which its world has run with. Upload what is missing.")
	} else if past.Folder != "" && past.Jars != nil {
		// A record of 0.8.0 has no folder, and only some of the jars.
		jars = append(jars, slices.DeleteFunc(worldcopy.OwnJars(now), func(jar string) bool {
			_, ran := past.Jars[jar]
			return ran
		})...)
	}
	return slices.Compact(slices.Sorted(slices.Values(jars)))
}

// reportCopies also renames the newest copy if the world has gone back further, because that update no longer counts as the last.
func (s *server) reportCopies(copied worldcopy.Record) {
	if copied.Serial == 0 {
		return
	}
	s.note("The world is now as it was before " + describeUpdate(copied) + ".")
	if err := worldcopy.Supersede(s.dir); err != nil {
		s.note(serverspec.CopyDir + " is newer than the world, and could not be renamed: " + err.Error())
	}
	for _, older := range s.olderThan(copied) {
		s.note("A copy from before " + describeUpdate(older) + " is in " + older.Folder + ".")
	}
}

func describeUpdate(copied worldcopy.Record) string {
	return "the update of " + time.Unix(copied.Serial, 0).UTC().Format(time.DateTime) + " UTC"
}

// withoutLastCopy explains that serverspec.CopyDir is missing, and names the copies that lead further back.
func (s *server) withoutLastCopy() error {
	sentences := []string{"the claim has no copy from before the last update: that update had a backup instead, or its copy has expired or " +
		"has been brought back. To list the backups, use the backups command"}
	for _, older := range slices.Backward(worldcopy.List(s.dir.FS())) {
		sentences = append(sentences, "To go further back, to before "+describeUpdate(older)+", use --undo "+older.Folder)
	}
	return errors.New(strings.Join(sentences, ". "))
}

func (s *server) checkWayBack(copied worldcopy.Record, folders []string) error {
	for _, folder := range folders {
		if err := s.checkMovable(folder); err != nil {
			return err
		}
	}
	if s.Force {
		return nil
	}
	if intact := s.beforeUndoneUpdate(copied); intact != "" {
		return fmt.Errorf("%s was saved by the software that you have undone; to go back to before that update, use --undo %s, "+
			"or add --force to use this copy", copied.Folder, intact)
	}
	if s.Version == "" || copied.Version == "" {
		return nil
	}
	if protocol.IsNewer(s.Version, copied.Version) {
		return fmt.Errorf("the copy is from Minecraft %s, and the group's VERSION %s would convert it again; "+
			"set VERSION to %[1]s first, or add --force", copied.Version, s.Version)
	}
	return s.CheckVersion(copied.Version, s.note)
}

// beforeUndoneUpdate returns the folder that the owner probably means instead of the newest copy, or "".
// Undoing an update is itself an update, so the newest copy then has the world that the owner wants to leave.
func (s *server) beforeUndoneUpdate(copied worldcopy.Record) string {
	if copied.Folder != serverspec.CopyDir || s.hasCurrentSoftware(copied) {
		return ""
	}
	for _, older := range s.olderThan(copied) {
		if older.Mark == copied.Mark && s.hasCurrentSoftware(older) {
			return older.Folder
		}
	}
	return ""
}

// olderThan returns the copies from before another one, newest first.
func (s *server) olderThan(copied worldcopy.Record) []worldcopy.Record {
	older := slices.DeleteFunc(worldcopy.List(s.dir.FS()), func(other worldcopy.Record) bool { return other.Serial >= copied.Serial })
	slices.Reverse(older)
	return older
}

// hasCurrentSoftware reports whether a copy was saved by the software of the last start, and all its mods are installed.
func (s *server) hasCurrentSoftware(copied worldcopy.Record) bool {
	data := s.dir.FS()
	past, err := copied.Run(data)
	if err != nil || protocol.VersionID(copied.Version) != protocol.VersionID(s.dir.Inspect(s.lastWorld()).Version()) {
		return false
	}
	current, _ := lastrun.Load(data).Last(data)
	current.Jars = lastrun.Jars(data)
	return past.SameSettings(current.Software) && !current.Mods.Lacks(past.Mods) && len(past.LostMods(current)) == 0 &&
		past.Server().Release == current.Server().Release
}

// discardEmptied removes what is left of a copy whose worlds have moved out.
func discardEmptied(folder string, worlds []string) swap {
	plan := swap{{Action: discard, From: path.Join(folder, worldcopy.RecordFile)}, {Action: discard, From: path.Join(folder, worldcopy.ReadyFile)}}
	for _, name := range worlds {
		for ; name != "."; name = path.Dir(name) {
			plan = append(plan, step{Action: discard, From: path.Join(folder, path.Dir(name))})
		}
	}
	return plan
}
