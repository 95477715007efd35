// SPDX-License-Identifier: Apache-2.0

package prepare

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/go-logr/logr"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// undoer restores the settings that have left the spec, and keeps the record of their earlier values.
type undoer struct {
	dir dataDir
	log logr.Logger
	// last is the record of the previous start. See gameconfig.Undone for pending and final.
	last, pending, final gameconfig.Record
	// notes describe the settings that cannot be restored.
	notes []string
}

// writeFiles merges and writes the files. Only a world outlives its spec, so only a world has a record.
func (d dataDir) writeFiles(log logr.Logger, files []gameconfig.File, overlays gameconfig.Overlays, terminationLog string) error {
	if d.spec.Ordinal == nil {
		changes, err := d.plan(log, files)
		if err != nil {
			return err
		}
		return d.apply(log, changes)
	}
	u := d.newUndoer(log)
	changes, err := d.plan(log, u.track(files, overlays))
	if err != nil {
		return err
	}
	if err := u.save(u.pending); err != nil {
		return err
	}
	if err := d.apply(log, changes); err != nil {
		return err
	}
	u.report(terminationLog)
	return u.save(u.final)
}

// newUndoer reads the record. A world starts without it, and then keeps all its settings.
func (d dataDir) newUndoer(log logr.Logger) *undoer {
	u := &undoer{dir: d, log: log, last: gameconfig.Record{}}
	content, _, err := d.read(serverspec.SettingsFile)
	if err == nil {
		u.last, err = gameconfig.ParseRecord(content)
	}
	if err != nil {
		u.notes = append(u.notes, fmt.Sprintf("the earlier values in %s cannot be read (%v), so keys that leave spec.server.properties keep "+
			"their current values: to change such a key, set it in spec.server.properties", serverspec.SettingsFile, err))
	}
	u.pending, u.final = maps.Clone(u.last), maps.Clone(u.last)
	return u
}

// track returns files whose merges begin with the undo.
func (u *undoer) track(files []gameconfig.File, overlays gameconfig.Overlays) []gameconfig.File {
	undos := gameconfig.Undos(u.dir.spec, overlays, u.dir.hasWorld)
	if folder := datadir.GameDir(u.dir.root.FS()); folder != "." && u.dir.spec.Itzg.Pack {
		undos = append(undos, undos[0].InPack(folder))
	}
	for _, undo := range undos {
		at := slices.IndexFunc(files, func(file gameconfig.File) bool { return file.Path == undo.Path })
		if at < 0 && len(undo.Wanted)+len(u.last[undo.Path]) == 0 {
			continue
		}
		if at < 0 {
			at = len(files)
			files = append(files, gameconfig.File{Path: undo.Path, Optional: true, Merge: func(content []byte) ([]byte, error) { return content, nil }})
		}
		merge := files[at].Merge
		files[at].Merge = func(existing []byte) ([]byte, error) { return merge(u.undo(undo, existing)) }
	}
	return files
}

// undo leaves a file that it cannot parse to the merge, which checks the memory first, and explains errors.
func (u *undoer) undo(undo gameconfig.Undo, existing []byte) []byte {
	if len(existing) > datadir.MaxPropertiesBytes {
		return existing
	}
	undone, err := undo.Apply(u.last, existing)
	if err != nil {
		return existing
	}
	u.pending[undo.Path], u.final[undo.Path] = undone.Pending, undone.Final
	if len(undone.Restored) > 0 {
		u.log.Info("restoring keys that have left the spec", "path", undo.Path, "keys", undone.Restored)
	}
	if undone.KeptLevel != "" {
		u.notes = append(u.notes, fmt.Sprintf("level-name was removed from the spec, but is still %q, because the game would have opened a world "+
			"that did not exist: set level-name in spec.server.properties to %[1]q, or to the world that you want", undone.KeptLevel))
	}
	return undone.Content
}

func (u *undoer) save(record gameconfig.Record) error {
	content, err := record.Encode()
	if err != nil {
		return fmt.Errorf("encoding %s: %w", serverspec.SettingsFile, err)
	}
	stored, _, err := u.dir.read(serverspec.SettingsFile)
	switch {
	case err == nil && bytes.Equal(stored, content) && (stored == nil) == (content == nil):
		return nil
	case content == nil:
		err = u.dir.root.Remove(serverspec.SettingsFile)
	default:
		err = u.dir.replace(serverspec.SettingsFile, content, 0o664)
	}
	if err != nil {
		return fmt.Errorf("writing %s: %w", serverspec.SettingsFile, u.dir.writeError(serverspec.SettingsFile, err))
	}
	return nil
}

// report writes the note that the manager shows in the condition SettingsRestored.
func (u *undoer) report(terminationLog string) {
	if len(u.notes) == 0 {
		return
	}
	note := strings.Join(u.notes, "; ")
	warn(u.log, note)
	// A failed write is ignored, because the note is also logged.
	_ = os.WriteFile(terminationLog, []byte(note), 0o644)
}
