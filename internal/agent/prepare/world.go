// SPDX-License-Identifier: Apache-2.0

package prepare

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"reflect"
	"syscall"

	"github.com/go-logr/logr"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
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

// recordStart notes for later starts and backups what runs the world. A failure does not keep the game from starting.
func (d dataDir) recordStart(log logr.Logger, s start) {
	err := lastrun.Start(d.root, d.spec.Software)
	if notes := d.notes(s); d.spec.Ordinal != nil && !reflect.DeepEqual(notes, lastrun.ReadNotes(d.root.FS())) {
		err = errors.Join(err, notes.Store(d.root))
	}
	if err != nil {
		log.Error(err, "could not record the software of the world")
	}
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
