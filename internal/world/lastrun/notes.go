// SPDX-License-Identifier: Apache-2.0

package lastrun

import (
	"encoding/json"
	"io/fs"
	"os"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// Notes is the content of serverspec.NotesFile. It holds what the last start had, besides its software.
type Notes struct {
	// Only release 0.8.0 has written these three. Mods is known if Restart is set.
	Restart  string          `json:"restart,omitempty"`
	Mods     serverspec.Mods `json:"mods,omitempty"`
	SpecMods string          `json:"specMods,omitempty"`
	// Guardians is that of serverspec.Safeguard.
	Guardians string `json:"guardians,omitempty"`
	// UUIDs is the result of serverspec.Spec.UUIDs.
	UUIDs string `json:"uuids,omitempty"`
	// Jars are mods that the next start expects in addition to those of the Record.
	Jars []string `json:"jars,omitempty"`
	// Creation is the gameconfig.Creation of the main world.
	Creation map[string]string `json:"creation,omitempty"`
}

// ReadNotes returns the zero value if the file is missing or damaged.
func ReadNotes(data fs.FS) Notes { return decode[Notes](data, serverspec.NotesFile) }

// Store replaces the notes of a data directory. After a failure, the old ones remain.
func (n Notes) Store(data *os.Root) error {
	content, err := json.Marshal(n)
	if err != nil {
		return err
	}
	return volume.Replace(data, serverspec.NotesFile, content)
}

// MissingJars returns those of Jars that do not exist.
func (n Notes) MissingJars(data fs.FS) []string {
	return slices.DeleteFunc(slices.Clone(n.Jars), func(jar string) bool {
		_, err := fs.Stat(data, jar)
		return err == nil
	})
}
