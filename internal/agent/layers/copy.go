// SPDX-License-Identifier: Apache-2.0

package layers

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/go-logr/logr"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// Progress is logged after this many files or bytes.
const (
	progressFiles = 1000
	progressBytes = 256 << 20
)

// layerCopier copies one layer to the staging directory.
type layerCopier struct {
	*job

	index int
	mode  serverspec.LayerMode
	tree  *os.Root
	log   logr.Logger
	// world is the last folder of a world that was visited.
	world string
	// copiedBefore are the dimensions of the worlds that were copied completely. The owner may have reset them.
	copiedBefore []string

	copied, unchanged  int
	bytes, loggedBytes int64
}

// visit copies one entry of the layer to the staging directory, unless the entry is not needed.
func (c *layerCopier) visit(ctx context.Context, name string, entry fs.DirEntry, err error) error {
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("interrupted: %w", context.Cause(ctx))
	case name == lostAndFound, name == stagingDir, name == serverspec.SoftwareFile, name == serverspec.SettingsFile,
		name == serverspec.WorldMarkFile, name == serverspec.NotesFile, name == serverspec.WorldDirFile, name == serverspec.CopyDir,
		strings.HasPrefix(name, serverspec.UploadMarkPrefix), strings.HasPrefix(name, recordFile):
		return skip(entry)
	case err != nil:
		return readError(name, err)
	case name == ".":
		return nil
	case entry.IsDir():
		return c.copyDirectory(name)
	case c.overriddenLater(name), strings.HasPrefix(entry.Name(), originPrefix):
		return nil
	case entry.Type().IsRegular():
		return c.copyFile(name)
	case entry.Type() == fs.ModeSymlink:
		return c.copyLink(name)
	}
	c.log.Info("skipped a file that is not a regular file, directory or link", "path", name, "mode", entry.Type().String())
	return nil
}

// skip skips an entry and, for a directory, its contents.
func skip(entry fs.DirEntry) error {
	if entry != nil && entry.IsDir() {
		return fs.SkipDir
	}
	return nil
}

func readError(name string, err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%s cannot be read by user %d, group %d: change its file permissions in the template layer, or set spec.server.user: %w",
			name, os.Getuid(), os.Getgid(), err)
	}
	return fmt.Errorf("%s cannot be read: %w", name, err)
}

// overriddenLater reports whether a later layer contains the same path. The later layer always
// wins, regardless of the layers' modes.
func (c *layerCopier) overriddenLater(name string) bool {
	for _, later := range c.trees[c.index+1:] {
		if _, err := later.Lstat(name); err == nil {
			return true
		}
	}
	return false
}

// hasFile reports whether a path exists, and is not a directory.
func hasFile(tree *os.Root, name string) bool {
	info, err := tree.Lstat(name)
	return err == nil && !info.IsDir()
}

// copyDirectory creates a directory of the layer. Empty directories are created too, because a game
// may expect them.
func (c *layerCopier) copyDirectory(name string) error {
	if slices.ContainsFunc(c.trees[c.index+1:], func(later *os.Root) bool { return hasFile(later, name) }) {
		return fs.SkipDir
	}
	if err := c.admitWorld(name); err != nil {
		return err
	}
	if slices.Contains(c.copiedBefore, name) {
		return fs.SkipDir
	}
	info, err := c.data.Stat(name)
	switch {
	case err == nil && !info.IsDir():
		return fmt.Errorf("%s is a directory in the layer but a file in the data directory: remove the file from the data directory", name)
	case err != nil && (!errors.Is(err, fs.ErrNotExist) || c.data.isLink(name)):
		return c.data.linkError(name, err)
	}
	err = c.data.Mkdir(path.Join(stagingDir, name), 0o775)
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return c.data.volumeError(err)
	}
	return nil
}

// needsCopy reports whether an entry is missing from the data directory or has to be replaced
// there. The function same reports whether the existing entry already equals the layer's entry.
func (c *layerCopier) needsCopy(name string, same func(fs.FileInfo) bool) (bool, error) {
	entries, err := c.track(name)
	if err != nil {
		return false, err
	}
	info, err := c.data.Lstat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return true, nil
	case err != nil:
		return false, c.data.linkError(name, err)
	case c.mode == serverspec.LayerIfMissing:
		if c.isOutdated(name, entries) {
			return true, nil
		}
	case info.IsDir():
		return false, fmt.Errorf("%s is a file in the layer but a directory in the data directory: remove that "+
			"directory from the data directory", name)
	case !same(info):
		return true, nil
	}
	c.unchanged++
	return false, nil
}

// copyLink copies a symbolic link. It rejects a target outside the layer, because in the game's
// container that path would be a different file or would not exist.
func (c *layerCopier) copyLink(name string) error {
	target, err := c.tree.Readlink(name)
	if err != nil {
		return readError(name, err)
	}
	if path.IsAbs(target) || !filepath.IsLocal(path.Join(path.Dir(name), target)) {
		return fmt.Errorf("%s is a link to %s, which is outside the layer: replace the link with a copy of its target", name, target)
	}
	needed, err := c.needsCopy(name, func(fs.FileInfo) bool {
		existing, err := c.data.Readlink(name)
		return err == nil && existing == target
	})
	if !needed || err != nil {
		return err
	}
	if err := c.data.Symlink(target, path.Join(stagingDir, name)); err != nil {
		return c.data.volumeError(err)
	}
	c.recordProgress(0)
	return nil
}

// copyFile copies one regular file. Hard links become independent files.
func (c *layerCopier) copyFile(name string) error {
	// O_NONBLOCK avoids blocking if the file has been replaced by a named pipe.
	source, err := c.tree.OpenFile(name, os.O_RDONLY|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0)
	if err != nil {
		return readError(name, err)
	}
	defer func() { _ = source.Close() }()
	info, err := source.Stat()
	if err != nil {
		return readError(name, err)
	}
	mode := targetMode(info)
	needed, err := c.needsCopy(name, func(existing fs.FileInfo) bool {
		return existing.Mode() == mode && existing.Size() == info.Size() && c.sameContent(name, source)
	})
	if !needed || err != nil {
		return err
	}
	if _, err := source.Seek(0, io.SeekStart); err != nil {
		return readError(name, err)
	}
	size, err := c.write(path.Join(stagingDir, name), source, mode)
	if err != nil {
		return fmt.Errorf("%s: %w", name, c.data.volumeError(err))
	}
	// The error is ignored: games do not need file times, and some file systems do not store them.
	_ = c.data.Chtimes(path.Join(stagingDir, name), info.ModTime(), info.ModTime())
	c.recordProgress(size)
	return nil
}

// targetMode adds read and write permission for the game and the agent to the permissions of the
// source file.
func targetMode(info fs.FileInfo) fs.FileMode { return info.Mode().Perm() | 0o660 }

func (c *layerCopier) write(name string, source io.Reader, mode fs.FileMode) (int64, error) {
	file, err := c.data.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return 0, err
	}
	size, err := io.Copy(file, source)
	err = errors.Join(err, file.Chmod(mode))
	if c.spec.Ordinal != nil {
		// Sync the files of a persistent world. Otherwise a node crash could leave a truncated
		// file, which would then count as edited.
		err = errors.Join(err, file.Sync())
	}
	return size, errors.Join(err, file.Close())
}

// sameContent compares a file in the data directory with a source of the same size.
func (c *layerCopier) sameContent(name string, source io.Reader) bool {
	existing, err := c.data.OpenFile(name, os.O_RDONLY|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0)
	if err != nil {
		return false
	}
	defer func() { _ = existing.Close() }()
	const chunk = 64 << 10
	sourceReader, existingReader := bufio.NewReaderSize(source, chunk), bufio.NewReaderSize(existing, chunk)
	for {
		a, errA := sourceReader.Peek(chunk)
		b, errB := existingReader.Peek(chunk)
		if !bytes.Equal(a, b) {
			return false
		}
		if errA != nil || errB != nil {
			return errors.Is(errA, io.EOF) && errors.Is(errB, io.EOF)
		}
		_, _ = sourceReader.Discard(len(a)) // cannot fail, because the bytes are buffered
		_, _ = existingReader.Discard(len(b))
	}
}

func (c *layerCopier) recordProgress(size int64) {
	c.copied++
	c.bytes += size
	if c.copied%progressFiles == 0 || c.bytes-c.loggedBytes >= progressBytes {
		c.loggedBytes = c.bytes
		c.log.Info("copying a layer", "files", c.copied, "bytes", c.bytes)
	}
}
