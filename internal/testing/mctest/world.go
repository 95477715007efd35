// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// world is the server's persistent state. It stores counters in level.dat, where a real server
// stores its level.
type world struct {
	path string // path of level.dat; the world is not stored if empty
	lock *os.File
	// version is written to level.dat, and savedVersion was read from it. Only the Paper profile has them.
	version, savedVersion string

	mu    sync.Mutex
	level Level
	// changed is true while there are unsaved changes.
	changed bool

	// played and playedOnDisk are the content of RegionFile. The main thread guards them.
	played, playedOnDisk int
}

// open locks and loads the world in a directory, creating it if needed. Like the game, it
// fails if another process has locked the world.
func (w *world) open(directory, version string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.changed, w.version = true, version
	if directory == "" {
		return nil
	}
	err := os.MkdirAll(directory, 0o775)
	if err != nil {
		return fmt.Errorf("creating the world: %w", err)
	}
	if w.lock, err = os.OpenFile(filepath.Join(directory, datadir.SessionLock), os.O_RDWR|os.O_CREATE, 0o664); err != nil {
		return fmt.Errorf("locking the world: %w", err)
	}
	if err := syscall.Flock(int(w.lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return fmt.Errorf("locking the world: already locked, possibly by another server: %w", err)
	}
	w.path = filepath.Join(directory, datadir.LevelFile)
	return w.readLevel()
}

func (w *world) readLevel() error {
	data, err := os.ReadFile(w.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("reading the world: %w", err)
	}
	if w.version != "" {
		w.savedVersion = datadir.ReadVersion(bytes.NewReader(data))
	}
	// A level.dat of the real game has a version, but no counters.
	if w.level, err = ParseLevel(data); err != nil && w.savedVersion == "" {
		return fmt.Errorf("reading the world: %w", err)
	}
	w.changed = false
	return nil
}

func (w *world) recordInterruptedUpgrade() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.level.InterruptedUpgrades++
}

func (w *world) recordJoin() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.level.Joins++
	w.changed = true
	return w.level.Joins
}

func (w *world) joins() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.level.Joins
}

func (w *world) hasChanged() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.changed
}

func (w *world) save() error {
	w.mu.Lock()
	w.level.Saves++
	w.mu.Unlock()
	return w.writeLevel()
}

// writeLevel writes a new file and renames it, so an interrupted save leaves the old level intact.
func (w *world) writeLevel() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.path == "" {
		w.changed = false
		return nil
	}
	next := w.path + "_new"
	if err := os.WriteFile(next, w.level.encode(w.version), 0o664); err != nil {
		return fmt.Errorf("saving the world: %w", err)
	}
	if err := os.Rename(next, w.path); err != nil {
		return fmt.Errorf("saving the world: %w", err)
	}
	w.changed = false
	return nil
}

func (w *world) close() {
	if w.lock != nil {
		_ = w.lock.Close()
	}
}
