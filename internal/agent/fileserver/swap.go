// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/datadir"
	"github.com/spawnery/spawnery-operator/internal/volume"
)

// A world has up to three folders, and no system call swaps them all. The files show how far an import has come:
//
//	no plan                the old world is untouched; the import is undone
//	plan, receivedDir      the old folders are being moved away
//	plan, placingDir       the new folders are being moved in
const (
	receivedDir = datadir.ImportDir + "/received"
	placingDir  = datadir.ImportDir + "/placing"
)

var errBusy = errors.New("an import or an export of this world is running; wait until it has ended")

// swap is the content of datadir.ImportPlan.
type swap struct {
	// World is the main world's folder.
	World string `json:"world"`
	// Replaced receives the old folders. It is empty if there are none.
	Replaced string `json:"replaced,omitempty"`
}

// commit decides the import. The remaining steps only rename and remove.
func (p swap) commit(ctx context.Context, dir *files.Dir) error {
	plan, err := json.Marshal(p)
	const draft = datadir.ImportPlan + ".draft"
	err = cmp.Or(err, dir.MakeFolder(path.Dir(p.World)), dir.MakeFolder(cmp.Or(p.Replaced, ".")),
		dir.Write(files.Entry{Name: draft, Size: int64(len(plan))}, bytes.NewReader(plan)), volume.Sync(ctx, dir.Root.Name()))
	if err != nil {
		return err
	}
	return dir.Root.Rename(draft, datadir.ImportPlan)
}

// steps returns what remains of the swap. Each step is atomic, and may be repeated.
func (p swap) steps(ctx context.Context, dir *files.Dir) []func() error {
	flush := func() error { return volume.Sync(ctx, dir.Root.Name()) }
	move := func(from, to string) func() error { return func() error { return moveIfExists(dir, from, to) } }
	steps := []func() error{flush}
	folders := datadir.WorldFolders(p.World)
	if dir.Exists(receivedDir) {
		for _, folder := range folders {
			steps = append(steps, move(folder, path.Join(cmp.Or(p.Replaced, replacedDir), path.Base(folder))))
		}
		steps = append(steps, flush, move(receivedDir, placingDir), flush)
	}
	for i, received := range datadir.WorldFolders(files.ImportedWorld) {
		steps = append(steps, move(path.Join(placingDir, received), folders[i]))
	}
	// The record of the software that ran last describes the old world.
	return append(steps, func() error { return dir.Root.RemoveAll(serverspec.SoftwareFile) }, flush)
}

func moveIfExists(dir *files.Dir, from, to string) error {
	if _, err := dir.Root.Lstat(from); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := dir.Root.MkdirAll(path.Dir(to), 0o777); err != nil {
		return err
	}
	return dir.Root.Rename(from, to)
}

// Settle finishes or undoes an interrupted import. It runs before a game or a backup reads the directory.
func Settle(ctx context.Context, directory string) error {
	if _, err := os.Lstat(filepath.Join(directory, datadir.ImportDir)); errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return nil
	}
	dir, err := files.Open(directory)
	if err != nil {
		return err
	}
	defer dir.Close()
	unlock, err := lock(dir, unix.LOCK_EX)
	if err != nil {
		return err
	}
	defer unlock()
	return settle(ctx, dir)
}

func settle(ctx context.Context, dir *files.Dir) error {
	document, err := dir.Root.ReadFile(datadir.ImportPlan)
	if errors.Is(err, fs.ErrNotExist) {
		return dir.Root.RemoveAll(datadir.ImportDir)
	}
	var plan swap
	if err := cmp.Or(err, json.Unmarshal(document, &plan)); err != nil {
		return fmt.Errorf("reading %s: %w", datadir.ImportPlan, err)
	}
	for _, step := range plan.steps(ctx, dir) {
		if err := step(); err != nil {
			return fmt.Errorf("finishing the import, whose files are in %s: %w", datadir.ImportDir, err)
		}
	}
	return dir.Root.RemoveAll(datadir.ImportDir)
}

// lock keeps an import apart from other imports and from exports. All files pods of a claim run on one
// node, and the kernel releases the lock of a killed process. A volume without locks goes unlocked.
func lock(dir *files.Dir, kind int) (func(), error) {
	handle, err := dir.Root.Open(".")
	if err != nil {
		return nil, err
	}
	unlock := func() { _ = handle.Close() }
	if errors.Is(unix.Flock(int(handle.Fd()), kind|unix.LOCK_NB), unix.EWOULDBLOCK) {
		unlock()
		return nil, errBusy
	}
	return unlock, nil
}
