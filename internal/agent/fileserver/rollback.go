// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/worldcopy"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
)

// goBack swaps all worlds with those of a copy from before an update. The records of their software go with
// them. It only renames, and the folder of the replaced worlds can be swapped back in the same way.
func (s *server) goBack(ctx context.Context, copied worldcopy.Record, main string) error {
	if path.Dir(copied.Folder) != datadir.ReplacedDir || len(s.Paths) > 0 {
		return fmt.Errorf("%s holds all worlds from before an update; omit --into, and keep the folder in %s", copied.Folder, datadir.ReplacedDir)
	}
	var earlier, current []string
	for _, name := range copied.Paths {
		if name = s.dir.Unescape(name); s.dir.Exists(path.Join(copied.Folder, name)) {
			earlier, current = append(earlier, name), append(current, foldersOf(s.dir, name)...)
		}
	}
	if len(earlier) == 0 {
		return fmt.Errorf("the worlds in %s have been removed; restore a backup instead", copied.Folder)
	}
	slices.Sort(current)
	current = slices.DeleteFunc(slices.Compact(current), func(name string) bool { return !s.dir.Exists(name) })
	if err := s.checkWayBack(copied, slices.Concat(earlier, current)); err != nil {
		return err
	}
	if s.DryRun {
		return s.stream.Send(files.Reply{})
	}
	aside := s.nameForReplaced()
	err := s.transact(ctx, func() (swap, error) {
		plan, err := s.setAllAside(current, aside)
		for _, name := range append(earlier, serverspec.SoftwareFile, serverspec.NotesFile) {
			plan = append(plan, step{merge, path.Join(copied.Folder, name), name})
		}
		return append(plan, discardEmptied(copied.Folder, earlier)...), err
	})
	if err != nil {
		return err
	}
	if copied.Serial != 0 {
		s.note("The world is now as it was before " + describeUpdate(copied) + ".")
	}
	for _, older := range s.olderThan(copied) {
		s.note("A copy from before " + describeUpdate(older) + " is in " + older.Folder + ".")
	}
	return s.stream.Send(files.Reply{Paths: []string{files.Escape(main), aside}})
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
		if err := cmp.Or(s.dir.MayChange(folder), s.checkWritable(path.Dir(folder))); err != nil {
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

// setAllAside moves worlds and the records of their software to a new folder, which gets a record of its own.
func (s *server) setAllAside(worlds []string, aside string) (swap, error) {
	var plan swap
	record := worldcopy.Record{Version: s.dir.Inspect(s.lastWorld()).Version()}
	for _, name := range worlds {
		record.Paths = append(record.Paths, files.Escape(name))
	}
	for _, name := range slices.Concat(worlds, []string{serverspec.SoftwareFile, serverspec.NotesFile}) {
		if s.dir.Exists(name) {
			plan = append(plan, step{moveOnce, name, path.Join(aside, name)})
		}
	}
	draft := path.Join(datadir.ImportDir, worldcopy.RecordFile)
	return append(plan, step{moveOnce, draft, path.Join(aside, worldcopy.RecordFile)}), record.Write(s.dir.Root, draft)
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
