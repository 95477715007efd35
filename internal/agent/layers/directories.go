// SPDX-License-Identifier: Apache-2.0

package layers

import (
	"cmp"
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

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// runtimeMounts lists the paths that are mounted into a container and are not part of its image.
var runtimeMounts = []string{"/proc", "/sys", "/dev", "/spawnery"}

// openLayer opens the directory of a layer. It follows links only within the layer's image or
// volume.
func openLayer(layer serverspec.Layer) (*os.Root, error) {
	root, err := filepath.EvalSymlinks(layer.Root)
	if err != nil {
		return nil, err
	}
	resolved, err := filepath.EvalSymlinks(filepath.Join(root, layer.Path))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, errors.New("the directory does not exist")
	case err != nil:
		return nil, err
	}
	relative, err := filepath.Rel(root, resolved)
	if err != nil || !filepath.IsLocal(relative) || root == "/" && isRuntimeMount(resolved) {
		return nil, fmt.Errorf("the path resolves to %s, which is outside the layer's image or volume", resolved)
	}
	info, err := os.Stat(resolved)
	switch {
	case err != nil:
		return nil, err
	case !info.IsDir():
		return nil, errors.New("the path is not a directory: specify the directory that contains the file")
	}
	return os.OpenRoot(resolved)
}

func isRuntimeMount(resolved string) bool {
	return slices.ContainsFunc(runtimeMounts, func(mount string) bool { return strings.HasPrefix(resolved+"/", mount+"/") })
}

// dataDir is the data directory of a server. os.Root prevents access outside of it, even through
// links in an existing world.
type dataDir struct {
	*os.Root
	spec serverspec.Spec
}

// volumeError adds the volume's name and a suggested fix to a write error.
func (d dataDir) volumeError(err error) error {
	volume := cmp.Or(d.spec.DataVolume, "the volume of the data directory")
	switch {
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return fmt.Errorf("%s is full: raise spec.storage.size or the node's ephemeral storage: %w", volume, err)
	case errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EROFS):
		return fmt.Errorf("%s cannot be written by user %d, group %d: change the volume's owner, or set spec.server.user: %w",
			volume, os.Getuid(), os.Getgid(), err)
	}
	return fmt.Errorf("writing to %s: %w", volume, err)
}

// isLink reports whether name is a symbolic link, even a broken one.
func (d dataDir) isLink(name string) bool {
	info, err := d.Lstat(name)
	return err == nil && info.Mode().Type() == fs.ModeSymlink
}

// linkError finds the first link in the path that cannot be followed, and adds its name to err.
func (d dataDir) linkError(name string, err error) error {
	prefix := ""
	for part := range strings.SplitSeq(name, "/") {
		prefix = path.Join(prefix, part)
		target, linkErr := d.Readlink(prefix)
		if linkErr != nil {
			continue
		}
		if _, statErr := d.Stat(prefix); statErr != nil {
			return fmt.Errorf("%s in the data directory is a link to %s, which is missing or outside the data directory: remove the link: %w", prefix, target, err)
		}
	}
	return fmt.Errorf("%s in the data directory: %w", name, err)
}

// Install copies the agent binary to a directory, so that a container with another image can run
// it. The binary needs no files from that image.
func Install(directory string) error {
	// /proc/self/exe is the running binary, regardless of how it was started.
	source, err := os.Open("/proc/self/exe")
	if err != nil {
		return fmt.Errorf("reading the agent binary: %w", err)
	}
	defer func() { _ = source.Close() }()
	target := filepath.Join(directory, "agent")
	// Remove the copy that a previous run of this container may have left.
	if err := os.Remove(target); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("installing the agent binary: %w", err)
	}
	destination, err := os.OpenFile(target, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o555)
	if err != nil {
		return fmt.Errorf("installing the agent binary: %w", err)
	}
	_, err = io.Copy(destination, source)
	if err := errors.Join(err, destination.Chmod(0o555), destination.Close()); err != nil {
		return fmt.Errorf("installing the agent binary: %w", err)
	}
	return nil
}
