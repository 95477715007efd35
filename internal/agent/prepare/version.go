// SPDX-License-Identifier: Apache-2.0

package prepare

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/agent/upgrademark"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
)

// VersionHeldError means that the game must not open the world.
type VersionHeldError struct{ Change serverspec.VersionChange }

func (e VersionHeldError) Error() string {
	return fmt.Sprintf("Minecraft %s is not started on a world that was saved by version %s; the status of the ServerGroup "+
		"explains how to fix this", e.Change.To, e.Change.From)
}

func (d dataDir) checkVersion(change serverspec.VersionChange) error {
	if change.To == "" || !d.spec.VersionGuard.Holds(change) {
		return nil
	}
	return VersionHeldError{change}
}

// nextWorld returns the folder that the game opens once its files are written.
func (d dataDir) nextWorld(overlays gameconfig.Overlays) string {
	wanted := gameconfig.ChosenProperties(d.spec, overlays)["level-name"]
	name := cmp.Or(d.spec.Level, d.worldOfPack(wanted), wanted)
	return strings.TrimPrefix(datadir.NextWorld(d.root.FS(), datadir.Level{Name: name, Unset: name == ""}), d.spec.DataDir+"/")
}

// markUpgrade tells the agent if the game is newer than the world that it opens. It runs after
// server.properties is written, and before the start is recorded.
func (d dataDir) markUpgrade(runDir string) error {
	if d.spec.Software.Version == "" {
		return nil
	}
	data := d.root.FS()
	change := serverspec.VersionChange{From: datadir.Inspect(data, datadir.MainWorld(data)).Version(), To: d.spec.Software.Version}
	if change.From == "" {
		change = lastrun.ChangeTo(data, datadir.MainWorld(data), d.spec.Software)
	}
	if !change.IsUpgrade() {
		return nil
	}
	if err := upgrademark.Set(runDir); err != nil {
		return fmt.Errorf("recording the world upgrade: %w", err)
	}
	return nil
}
