// SPDX-License-Identifier: Apache-2.0

package prepare

import (
	"path"

	"github.com/go-logr/logr"

	"github.com/spawnery/spawnery-operator/internal/agent/choicefile"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
)

// creationOf returns the values that the next world was created from, or nil if it does not exist. It runs
// before server.properties is written.
func (d dataDir) creationOf(s start) gameconfig.Creation {
	if !datadir.Inspect(d.root.FS(), s.World.Folder).Exists() {
		return nil
	}
	return gameconfig.Creation(lastrun.ReadNotes(d.root.FS()).Creation).Complete(d.readProperties(path.Join(datadir.GameDir(d.root.FS()), datadir.PropertiesFile)))
}

// readProperties returns nil for a file that is missing, unreadable or too large to parse.
func (d dataDir) readProperties(name string) []byte {
	if content, _, err := d.read(name); err == nil && len(content) <= datadir.MaxPropertiesBytes {
		return content
	}
	return nil
}

// recordChoices lets the agent check the owner's keys once the game runs, and returns what the next start must know
// about the world's creation. A failure does not keep the game from starting.
func (d dataDir) recordChoices(log logr.Logger, cfg Config, overlays gameconfig.Overlays, creation gameconfig.Creation) gameconfig.Creation {
	choices := gameconfig.ChoicesOf(d.spec, overlays, gameconfig.EnvFrom(d.spec, cfg.Environment), d.readProperties(datadir.PropertiesFile))
	choices.Creation = creation
	if err := choicefile.Write(cfg.RunDir, choices); err != nil {
		log.Error(err, "the agent cannot check whether the keys of server.properties take effect")
	}
	if creation == nil {
		return choices.OfNewWorld()
	}
	return creation
}
