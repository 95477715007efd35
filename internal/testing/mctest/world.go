// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"
)

// world is the server's persistent state. It stores counters in level.dat, where a real server
// stores its level.
type world struct {
	path string // path of level.dat; the world is not stored if empty
	lock *os.File

	mu    sync.Mutex
	level level
	// changed is true while there are unsaved changes.
	changed bool

	// played and playedOnDisk are the content of RegionFile. The main thread guards them.
	played, playedOnDisk int
}

type level struct {
	Joins int `json:"joins"` // since the world was created
	Saves int `json:"saves"`

	Scores map[string]int `json:"scores,omitempty"`
}

// openWorld locks and loads the world in a directory, creating it if needed. Like the game, it
// fails if another process has locked the world.
func openWorld(directory string) (*world, error) {
	if directory == "" {
		return &world{changed: true}, nil
	}
	if err := os.MkdirAll(directory, 0o775); err != nil {
		return nil, fmt.Errorf("creating the world: %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(directory, "session.lock"), os.O_RDWR|os.O_CREATE, 0o664)
	if err != nil {
		return nil, fmt.Errorf("locking the world: %w", err)
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = lock.Close()
		return nil, fmt.Errorf("locking the world: already locked, possibly by another server: %w", err)
	}
	w := &world{path: filepath.Join(directory, "level.dat"), lock: lock, changed: true}
	data, err := os.ReadFile(w.path)
	if errors.Is(err, fs.ErrNotExist) {
		return w, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &w.level)
	}
	if err != nil {
		_ = lock.Close()
		return nil, fmt.Errorf("reading the world: %w", err)
	}
	w.changed = false
	return w, nil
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

// save writes a new file and renames it, so an interrupted save leaves the old level intact.
func (w *world) save() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.path == "" {
		w.changed = false
		return nil
	}
	w.level.Saves++
	data, err := json.Marshal(w.level)
	if err != nil {
		return fmt.Errorf("saving the world: %w", err)
	}
	next := w.path + "_new"
	if err := os.WriteFile(next, append(data, '\n'), 0o664); err != nil {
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
