// SPDX-License-Identifier: Apache-2.0

package worldcopy

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	// blockBytes is the unit in which a file takes space.
	blockBytes = 4 << 10
	// copiers hides the latency of a network volume.
	copiers = 4
	// pieceBytes is how much is copied between two reports of the progress.
	pieceBytes = 16 << 20
	// minWritebackBytes is the size from which a piece goes to the disk at once. The disk then works during the
	// copy, and unwritten pages do not fill the container's memory.
	minWritebackBytes = 256 << 10
)

// walk visits a path and everything below it, a folder before its entries. It follows no link, and passes
// over what a running game removes meanwhile. It needs no order, because no game runs during a copy.
func walk(root *os.Root, top string, visit func(name string, info fs.FileInfo) error) error {
	switch info, err := root.Lstat(top); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.IsDir():
		return visit(top, info)
	}
	return folders.Scan(folders.FS(root), top, func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		return visit(name, info)
	})
}

// Size returns the room that a copy of the paths takes.
func Size(root *os.Root, paths ...string) (volume.Amount, error) {
	var size volume.Amount
	for _, name := range paths {
		err := walk(root, name, func(_ string, info fs.FileInfo) error {
			size = size.Plus(volume.Amount{Bytes: (info.Size() + blockBytes - 1) / blockBytes * blockBytes, Files: 1})
			return nil
		})
		if err != nil {
			return volume.Amount{}, err
		}
	}
	return size, nil
}

// copyTrees copies the job's paths to the same paths in another directory. The game converts its files in
// place, so a hard link would be no copy. Pipes and sockets are no part of a world.
func copyTrees(ctx context.Context, from, to *os.Root, job Job) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(copiers)
	visit := func(name string, info fs.FileInfo) error {
		switch {
		case info.IsDir():
			return to.Mkdir(name, info.Mode().Perm()|0o700)
		case info.Mode()&fs.ModeSymlink != 0:
			target, err := from.Readlink(name)
			return cmp.Or(err, to.Symlink(target, name))
		case info.Mode().IsRegular() && info.Name() != datadir.SessionLock:
			group.Go(func() error { return fileCopy{from, to, name, name, info}.run(ctx, job.Progress) })
		}
		return ctx.Err()
	}
	var err error
	for _, name := range job.Record.Paths {
		if err = cmp.Or(to.MkdirAll(path.Dir(name), 0o777), walk(from, name, visit)); err != nil {
			break
		}
	}
	return cmp.Or(group.Wait(), err)
}

type fileCopy struct {
	from, to *os.Root
	// source is the path in from, and name the one in to.
	source, name string
	info         fs.FileInfo
}

// run lets the kernel copy the file, which shares its blocks on a file system that can.
func (c fileCopy) run(ctx context.Context, progress func(int64)) error {
	source, err := c.from.Open(c.source)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }()
	target, err := c.to.OpenFile(c.name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, c.info.Mode().Perm())
	if err != nil {
		return err
	}
	for left := c.info.Size(); left > 0 && err == nil; left -= pieceBytes {
		var copied int64
		copied, err = io.CopyN(target, source, min(left, pieceBytes))
		if copied >= minWritebackBytes {
			volume.StartWriteback(target)
		}
		progress(copied)
		err = cmp.Or(err, ctx.Err())
	}
	if err := errors.Join(err, target.Close()); err != nil {
		return err
	}
	// Some file servers refuse this, and the content matters more.
	_ = c.to.Chtimes(c.name, time.Time{}, c.info.ModTime())
	return nil
}
