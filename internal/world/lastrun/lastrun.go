// SPDX-License-Identifier: Apache-2.0

// Package lastrun records in a data directory what is installed, and what last ran its world. The record
// stays with the world when it rests, is copied, is restored or goes to another group.
package lastrun

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/base/limited"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// maxRecordBytes leaves room for about 10,000 jars.
const maxRecordBytes = 4 << 20

// Record is the content of serverspec.SoftwareFile.
type Record struct {
	Started preflight.Run `json:"started"`
	// Earlier counts until Started has written to the world. A start may fail before it opens the world.
	Earlier preflight.Run `json:"earlier,omitzero"`
	Stage   Stage         `json:"stage,omitempty"`
	// Untouched is the datadir.FingerprintOf the world before Started, or 0 if the software has not changed.
	Untouched int64 `json:"untouched,omitempty"`
	// Guarded is true if Started is a change for which the world has a backup or a copy, or needs none.
	Guarded bool `json:"guarded,omitempty"`
}

// Stage says how far the set-up of itzg's image has come. It is empty before that, and with any other image.
type Stage string

// The values of Stage.
const (
	Installing Stage = "Installing"
	Installed  Stage = "Installed"
)

// Load returns the zero value if the file is missing or damaged.
func Load(data fs.FS) Record {
	record := decode[Record](data, serverspec.SoftwareFile)
	record.Started.Software, record.Earlier.Software = record.Started.Checked(), record.Earlier.Checked()
	return record
}

// Store replaces the record, unless it is the same. If that fails, the software is unknown, and not wrong.
func (r Record) Store(data *os.Root) error {
	content, err := json.Marshal(r)
	if old, _ := (limited.Limit{Bytes: maxRecordBytes}).ReadRegular(data.FS(), serverspec.SoftwareFile); err != nil || bytes.Equal(old, content) {
		return err
	}
	if err = volume.Replace(data, serverspec.SoftwareFile, content); err != nil {
		return errors.Join(err, data.RemoveAll(serverspec.SoftwareFile))
	}
	return nil
}

// Last returns what last ran the world, and whether that is Started.
func (r Record) Last(data fs.FS) (preflight.Run, bool) {
	hasRun := r.Stage != Installing && (r.Untouched == 0 || r.Untouched != datadir.FingerprintOf(data, r.Started.Folder))
	last, notes := r.Earlier, ReadNotes(data)
	if hasRun {
		last = r.Started.WithoutUpdate("")
	}
	if last.Mods == nil && notes.Restart != "" {
		last.Mods = append(serverspec.Mods{}, notes.Mods...)
	}
	if len(notes.Jars) > 0 {
		jars := map[string]string{}
		for _, jar := range notes.Jars {
			jars[jar] = ""
		}
		maps.Copy(jars, last.Jars)
		last.Jars = jars
	}
	return last, hasRun
}

// Begin returns the record of a start that has passed the check, on the world in a folder.
func Begin(data fs.FS, last, next preflight.Run, folder string) Record {
	next.Folder, next.WorldID, next.Sources = folder, worldmark.Load(data).ID, nil
	record := Record{Started: next, Earlier: last}
	isSame := last.Digest() == next.Digest() && last.ImageID == next.ImageID && last.Folder == folder && slices.Equal(last.Used, next.Used)
	if next.IsKnown() && (!isSame || next.Pending != "" || last.Origin != "") {
		record.Untouched = datadir.FingerprintOf(data, folder)
	}
	return record
}

// Observe describes the world in a folder. last counts only for the world that it has run.
func Observe(data fs.FS, folder string, last preflight.Run) preflight.World {
	found := datadir.Inspect(data, folder)
	world := preflight.World{Folder: folder, Exists: found.Exists(), Saved: protocol.VersionID(found.Version())}
	world.Version = world.Saved
	recorded := last.Game
	if last.Folder != "" {
		world.Replaced = last.Folder != folder || last.WorldID != worldmark.Load(data).ID
	} else if world.Replaced = last.IsKnown() && folder != path.Clean(datadir.MainWorld(data)); world.Version == "" {
		// The record of 0.8.0 or of a snapshot has only the spec's version, which may never have started.
		recorded = protocol.FindVersion(last.Version)
	}
	// A game that is killed may have converted regions without saving level.dat.
	if !world.Replaced && folders.HasEntries(data, folder) && (world.Version == "" || protocol.IsNewer(recorded, world.Version)) {
		world.Version = recorded
	}
	world.Saved = cmp.Or(world.Saved, world.Version)
	return world
}

// Read returns the software that last ran a world. It is zero if that is unknown.
func Read(data fs.FS) serverspec.Software {
	last, _ := Load(data).Last(data)
	return last.Software
}

// Restored records that a world is equal to a snapshot, which software has run. The snapshot lacks the record
// if it was excluded, or if the server's pod was of an earlier release.
func Restored(data *os.Root, software serverspec.Software) error {
	record := Load(data.FS())
	run := record.Started
	switch {
	case software.Image == "" && !run.IsKnown():
		return nil
	case record.Stage == Installing || software.Image != "" && !run.SameSettings(software):
		run = record.Earlier
	}
	if software.Image != "" && !run.SameSettings(software) {
		run = preflight.Run{Software: software}
	}
	run.Origin = preflight.FromSnapshot
	return Record{Started: run}.Store(data)
}

// WithSavedVersion returns software with the version that last saved the world, if level.dat names one.
// Only that file knows what LATEST or a modpack stood for.
func WithSavedVersion(data fs.FS, software serverspec.Software) serverspec.Software {
	software.Version = cmp.Or(datadir.Inspect(data, datadir.MainWorld(data)).Version(), software.Version)
	return software.Checked()
}

// decode returns the zero value if a file is missing or damaged.
func decode[T any](data fs.FS, name string) T {
	var found T
	content, err := limited.Limit{Bytes: maxRecordBytes}.ReadRegular(data, name)
	if err != nil || json.NewDecoder(bytes.NewReader(content)).Decode(&found) != nil {
		return *new(T)
	}
	return found
}
