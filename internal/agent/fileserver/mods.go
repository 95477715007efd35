// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// checkMods refuses to take a mod from a running game. Its container could restart without a new pod, and
// so without the copy of the world that a start without that mod needs.
func (s *server) checkMods(name string) error {
	if s.InUse == "" || s.DryRun {
		return nil
	}
	for _, jar := range datadir.Jars(s.dir.FS()) {
		if datadir.Within(jar, name) {
			return fmt.Errorf("%s was not removed, because a restart without %s could erase the blocks and items of that mod. %s", name, jar, s.InUse)
		}
	}
	return nil
}

// keepJars keeps each jar of the last start that is about to change, so that the copy before the next start can have it.
func (s *server) keepJars() {
	if !s.writes() || s.Operation == files.Import {
		return
	}
	last, _ := lastrun.Load(s.dir.FS()).Last(s.dir.FS())
	jars, guard := worldcopy.OwnJars(last), s.dir.Guard
	s.dir.Guard = func(name string) error {
		if err := guard(name); err != nil {
			return err
		}
		for _, jar := range jars {
			// Many commands ask about a folder before they add a file to it.
			if jar == name || datadir.Within(jar, name) && s.Operation != files.Put {
				worldcopy.KeepJar(s.dir, jar)
			}
		}
		return nil
	}
}

// noteMods tells the next start which mods an operation has removed. Call the result afterwards. All mods are
// noted in advance, because the operation may be killed. Errors are ignored, because files rm must work on a full disk.
func (s *server) noteMods() func() {
	if !s.mayChangeTerrain() {
		return func() {}
	}
	jars := datadir.Jars(s.dir.FS())
	if len(jars) == 0 {
		return func() {}
	}
	expected := lastrun.ReadNotes(s.dir.FS()).Jars
	expect := func(more []string) {
		notes := lastrun.ReadNotes(s.dir.FS())
		notes.Jars = slices.Compact(slices.Sorted(slices.Values(slices.Concat(expected, more))))
		_ = notes.Store(s.dir.Root)
	}
	expect(jars)
	return func() {
		if s.wentBack {
			return
		}
		// Another command may have noted a mod meanwhile.
		noted := lastrun.Notes{Jars: slices.Concat(jars, lastrun.ReadNotes(s.dir.FS()).Jars)}
		expected = slices.DeleteFunc(expected, func(jar string) bool { return !slices.Contains(noted.Jars, jar) })
		expect(noted.MissingJars(s.dir.FS()))
	}
}

// predictCopy tells the plugin if a dry run would leave the world without room for the copy that its next start needs.
// change makes the operation's changes to the digests of the jars.
func (s *server) predictCopy(change func(jars map[string]string)) {
	if !s.DryRun {
		return
	}
	jars := lastrun.Jars(s.dir.FS())
	change(jars)
	if lost, disk := lastrun.LostMods(s.dir.FS(), jars, s.OtherVolumes), s.disk(); lost != "" && disk.LacksRoomForCopy() {
		s.tell(files.Message{Shortage: &files.Shortage{LostMods: lost, Copies: disk.Kept()}})
	}
}
