// SPDX-License-Identifier: Apache-2.0

package prepare

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"strings"
	"syscall"

	"github.com/go-logr/logr"

	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// checkWorld refuses an existing world that the game could not lock or save, such as one that root
// has copied to the claim. Otherwise only the game's log would have the cause. Other faults are left
// to the game, and so is a Custom game, which may only read its world.
func (d dataDir) checkWorld() error {
	world := path.Clean(datadir.MainWorld(d.root.FS()))
	// An empty directory may be the mount point of a volume that only the game has.
	_, err := d.root.Stat(path.Join(world, datadir.SessionLock))
	if !errors.Is(err, fs.ErrPermission) && !datadir.Inspect(d.root.FS(), world).Exists() || d.spec.Flavor == serverspec.FlavorCustom {
		return nil
	}
	culprit, err := world, d.tryWrite(world)
	if err == nil {
		culprit = path.Join(world, datadir.SessionLock)
		err = d.tryOpen(culprit)
	}
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("the world and all its files must be writable, but %w", d.permissionError(culprit, err))
	}
	return nil
}

func (d dataDir) tryOpen(name string) error {
	file, err := d.root.OpenFile(name, os.O_WRONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return err
	}
	return file.Close()
}

// nextWorld returns the folder that the game opens once its files are written.
func (d dataDir) nextWorld(overlays gameconfig.Overlays) string {
	wanted := gameconfig.ChosenProperties(d.spec, overlays)["level-name"]
	name := cmp.Or(d.spec.Level, d.worldOfPack(wanted), wanted)
	return strings.TrimPrefix(datadir.NextWorld(d.root.FS(), datadir.Level{Name: name, Unset: name == ""}), d.spec.DataDir+"/")
}

// recordWorldDir lets all programs find a world that the game's arguments have moved.
func (d dataDir) recordWorldDir() error {
	dir := path.Clean(d.spec.WorldDir)
	if path.IsAbs(dir) && datadir.Within(dir, d.spec.DataDir) {
		dir = datadir.Below(dir, d.spec.DataDir)
	}
	switch recorded, _, _ := d.read(serverspec.WorldDirFile); {
	case d.spec.Ordinal == nil, dir == "." && recorded == nil, string(recorded) == dir:
		return nil
	case dir == ".":
		return d.root.Remove(serverspec.WorldDirFile)
	}
	return volume.Replace(d.root, serverspec.WorldDirFile, []byte(dir))
}

// markWorld lets the manager recognize a copy of a persistent world. A failure does not keep the game from starting.
func (d dataDir) markWorld(log logr.Logger) {
	if d.spec.Ordinal == nil {
		return
	}
	if err := worldmark.Ensure(d.root); err != nil {
		log.Error(err, "could not record the ID of the world")
	}
}
