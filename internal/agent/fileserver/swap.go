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
	"strings"

	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/base/limited"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	// receivedDir holds the files for a world until all of them have arrived.
	receivedDir = datadir.ImportDir + "/received"
	// draftPlan exists from the start. If it is gone, so are some of those files.
	draftPlan = datadir.ImportPlan + ".draft"
)

// recordLimit applies to the files that describe a swap, because the game can write them. A step takes about 200 bytes.
var recordLimit = limited.Limit{Bytes: 16 << 20}

// swap is the content of datadir.ImportPlan. No system call replaces several folders, so put, import and
// undo store their renames first. Without a stored plan, the worlds are untouched. With one, Settle runs
// all steps again. An agent of 0.5.0 cannot parse the list, so it starts no game on a half-swapped world.
type swap []step

type step struct {
	Action action `json:"action"`
	From   string `json:"from"`
	To     string `json:"to,omitempty"`
}

type action string

const (
	// moveOnce renames From unless To exists, because a later step may have filled From again.
	moveOnce action = "moveOnce"
	// merge renames From. If both are folders, it merges their entries.
	merge action = "merge"
	// discard removes a file or an empty folder.
	discard action = "discard"
)

// forgetSoftware removes the record of the software, because an upload may bring other software with its world.
// The next start derives the record from the installer's own files.
var forgetSoftware = step{Action: discard, From: serverspec.SoftwareFile}

func (s step) run(dir *files.Dir) error {
	from, to := dir.Unescape(s.From), dir.Unescape(s.To)
	if _, err := dir.Root.Lstat(from); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	switch s.Action {
	case moveOnce, merge:
		if s.Action == moveOnce && dir.Exists(to) {
			return nil
		}
		return cmp.Or(dir.Root.MkdirAll(path.Dir(to), 0o777), mergePath(dir, from, to))
	case discard:
		if err := dir.Root.Remove(from); !errors.Is(err, unix.ENOTEMPTY) {
			return err
		}
		return nil
	}
	return fmt.Errorf("a newer release of Spawnery started this import, and this release does not support the import step %q; upgrade the operator", s.Action)
}

// mergePath replaces a file as Dir.Write does: it keeps its permissions, and a link to it stays a link.
func mergePath(dir *files.Dir, from, to string) error {
	info, err := dir.Root.Lstat(from)
	if err != nil {
		return err
	}
	switch old, err := dir.Root.Stat(to); {
	case err != nil, info.Mode()&fs.ModeSymlink != 0:
		return dir.Root.Rename(from, to)
	case !info.IsDir():
		// Some file servers refuse this, and the content matters more.
		_ = dir.Root.Chmod(from, old.Mode().Perm())
		return dir.Root.Rename(from, dir.Resolve(to))
	}
	for name, readErr := range folders.Names(dir.FS(), from) {
		if readErr != nil {
			return cmp.Or(err, readErr)
		}
		err = cmp.Or(err, mergePath(dir, path.Join(from, name), path.Join(to, name)))
	}
	return err
}

// transact lets receive fill receivedDir, and then runs the swap that it returns. The caller holds the lock.
func (s *server) transact(ctx context.Context, receive func() (swap, error)) error {
	if err := s.dir.Root.Mkdir(datadir.ImportDir, 0o777); errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("another import is not finished: %w", err)
	} else if err != nil {
		return err
	}
	var plan swap
	err := s.dir.Root.WriteFile(draftPlan, nil, s.dir.MinMode)
	if err == nil {
		plan, err = receive()
	}
	if err == nil && !s.dir.Exists(draftPlan) {
		err = fmt.Errorf("%s was removed during the copy, so no world was changed; try again", datadir.ImportDir)
	}
	if err == nil {
		err = plan.commit(ctx, s.dir)
	}
	return errors.Join(err, settle(ctx, s.dir))
}

// commit decides the swap. It creates the folders first, so that the steps need no free space.
func (p swap) commit(ctx context.Context, dir *files.Dir) error {
	var stored swap
	for _, s := range p {
		if s.Action == moveOnce {
			if err := dir.MakeFolder(path.Dir(s.To)); err != nil {
				return err
			}
		}
		stored = append(stored, step{s.Action, files.Escape(s.From), files.Escape(s.To)})
	}
	plan, err := json.Marshal(stored)
	if err := cmp.Or(err, dir.Root.WriteFile(draftPlan, plan, dir.MinMode), volume.Sync(ctx, dir.Root.Name())); err != nil {
		return err
	}
	return dir.Root.Rename(draftPlan, datadir.ImportPlan)
}

// run flushes around each step, so that a power cut cannot reorder them.
func (p swap) run(ctx context.Context, dir *files.Dir) error {
	for _, s := range p {
		if err := volume.Sync(ctx, dir.Root.Name()); err != nil {
			return err
		}
		if err := s.run(dir); err != nil {
			return err
		}
	}
	return volume.Sync(ctx, dir.Root.Name())
}

// parsePlan also reads the plan of 0.5.0, which renames receivedDir once the old folders are out of the way.
func parsePlan(document []byte, dir *files.Dir) (swap, error) {
	var plan swap
	if !bytes.HasPrefix(document, []byte("{")) {
		err := json.Unmarshal(document, &plan)
		return plan, err
	}
	const placingDir = datadir.ImportDir + "/placing"
	var old struct{ World, Replaced string }
	err := json.Unmarshal(document, &old)
	if dir.Exists(receivedDir) {
		plan = append(setAside(dir, old.World, cmp.Or(old.Replaced, datadir.ReplacedDir)), step{moveOnce, receivedDir, placingDir})
	}
	return append(plan, place(dir, path.Join(placingDir, files.ImportedWorld), old.World)...), err
}

// exchange replaces paths with their versions in the folder from, and keeps the present ones in aside. A path that
// from lacks is only set aside. Every restore uses it.
func exchange(dir *files.Dir, names []string, from, aside string) swap {
	var plan swap
	for _, name := range names {
		if dir.Exists(name) {
			plan = append(plan, step{moveOnce, name, path.Join(aside, name)})
		}
		plan = append(plan, step{merge, path.Join(from, name), name})
	}
	return plan
}

// setAside moves the folders that a world has now into another folder.
func setAside(dir *files.Dir, world, into string) swap {
	var plan swap
	for _, folder := range foldersOf(dir, world) {
		if dir.Exists(folder) {
			plan = append(plan, step{moveOnce, folder, path.Join(into, path.Base(folder))})
		}
	}
	return plan
}

// place moves the folders of a world to where it is played.
func place(dir *files.Dir, from, world string) swap {
	if isInsideWorld(dir, world) {
		return swap{{merge, from, world}}
	}
	var plan swap
	for _, folder := range datadir.FoldersOf(dir.FS(), from) {
		plan = append(plan, step{merge, folder, world + strings.TrimPrefix(folder, from)})
	}
	return plan
}

// Settle finishes or undoes an interrupted swap. It runs before a game or a backup reads the directory.
func Settle(ctx context.Context, directory string) error {
	if _, err := os.Lstat(filepath.Join(directory, datadir.ImportDir)); errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return nil
	}
	dir, err := files.Open(directory)
	if err != nil {
		return err
	}
	defer dir.Close()
	unlock, err := volume.Lock(dir.Root, unix.LOCK_EX)
	if err != nil {
		return err
	}
	defer unlock()
	return settle(ctx, dir)
}

func settle(ctx context.Context, dir *files.Dir) error {
	document, err := recordLimit.ReadRegular(dir.FS(), datadir.ImportPlan)
	if errors.Is(err, fs.ErrNotExist) {
		return dir.Root.RemoveAll(datadir.ImportDir)
	}
	plan, parseErr := parsePlan(document, dir)
	if err := cmp.Or(err, parseErr); err != nil {
		return fmt.Errorf("reading %s: %w", datadir.ImportPlan, err)
	}
	if err := plan.run(ctx, dir); err != nil {
		return fmt.Errorf("finishing the import, whose files are in %s: %w", datadir.ImportDir, err)
	}
	// A plan that came back after a power cut could act on later changes.
	return cmp.Or(dir.Root.RemoveAll(datadir.ImportDir), volume.Sync(ctx, dir.Root.Name()))
}
