// SPDX-License-Identifier: Apache-2.0

package prepare

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
)

// ImageID returns a digest of the names and sizes of the files in a container's root, and of its jars. The kubelet
// tells no container the ID of its image. Mounts do not count, nor do the folders in which runtimes edit files.
func ImageID(root fs.FS) string {
	skipped := map[string]bool{"proc": true, "sys": true, "dev": true, "etc": true, "run": true}
	// Without this file, more is read than needed.
	mounts, _ := fs.ReadFile(root, "proc/self/mountinfo")
	for line := range strings.Lines(string(mounts)) {
		const mountPointField = 4
		if fields := strings.Fields(line); len(fields) > mountPointField {
			skipped[strings.TrimPrefix(strings.ReplaceAll(fields[mountPointField], `\040`, " "), "/")] = true
		}
	}
	digest := sha256.New()
	// The game cannot read what this user cannot.
	_ = fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, _ error) error {
		switch {
		case entry == nil:
		case skipped[name] && entry.IsDir():
			return fs.SkipDir
		case skipped[name] || !entry.Type().IsRegular():
		case path.Ext(name) == ".jar":
			_, _ = fmt.Fprintln(digest, name, lastrun.FileDigest(root, name))
		default:
			if info, err := entry.Info(); err == nil {
				_, _ = fmt.Fprintln(digest, name, info.Size())
			}
		}
		return nil
	})
	return fmt.Sprintf("%.12x", digest.Sum(nil))
}
