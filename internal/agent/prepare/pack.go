// SPDX-License-Identifier: Apache-2.0

package prepare

import (
	"bytes"
	"fmt"
	"path"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// withEnvFile adds the file with which itzg's image keeps the installed software, spares the prepared files,
// and sets the user's properties again after a modpack.
func (d dataDir) withEnvFile(of filesOfSpec, programDir string) []gameconfig.File {
	files, overlays := of.files, of.overlays
	file := itzg.EnvFile{Setup: d.spec.Itzg, Properties: gameconfig.ChosenProperties(d.spec, overlays), Persistent: d.spec.Ordinal != nil, ProgramDir: programDir}
	for _, prepared := range files {
		file.Prepared = append(file.Prepared, prepared.Path)
	}
	wanted := file.Properties["level-name"]
	if placed := d.worldOfPack(wanted); placed != "" {
		overlays.Warn(fmt.Sprintf("level-name %q would open an empty world, so the modpack's world %q is used instead: set level-name to the "+
			"modpack's world to keep that world, or to another unused name to generate a new world", wanted, placed))
		file.Properties["level-name"] = placed
		settings := &files[slices.IndexFunc(files, func(f gameconfig.File) bool { return f.Path == "server.properties" })]
		merge := settings.Merge
		settings.Merge = func(existing []byte) ([]byte, error) {
			merged, err := merge(existing)
			if err != nil {
				return nil, err
			}
			return gameconfig.WithLevelName(merged, placed)
		}
	}
	content := append([]byte(file.Render()), levelRecord(wanted)...)
	return append(files, gameconfig.File{Path: serverspec.ImageEnvFile, Merge: func([]byte) ([]byte, error) { return content, nil }})
}

// levelRecord is the file's last line. It lets the next pod see whether the user has changed level-name.
func levelRecord(wanted string) []byte {
	return fmt.Appendf(nil, "# The spec's level-name is %q.\n", wanted)
}

// worldOfPack returns the world that the game has played in place of the wanted one, because a pack has
// overwritten level-name. Otherwise it returns "".
func (d dataDir) worldOfPack(wanted string) string {
	if !d.spec.Itzg.Pack || d.spec.Ordinal == nil || wanted == "" || path.IsAbs(wanted) || d.hasWorld(wanted) {
		return ""
	}
	if last, _, _ := d.read(serverspec.ImageEnvFile); last != nil && !bytes.HasSuffix(last, levelRecord(wanted)) {
		return ""
	}
	settings, _, _ := d.read("server.properties")
	if current := gameconfig.LevelName(settings); d.hasWorld(current) {
		return current
	}
	return ""
}

func (d dataDir) hasWorld(name string) bool {
	return datadir.HasWorld(d.root.FS(), name)
}
