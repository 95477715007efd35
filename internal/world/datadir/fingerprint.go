// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"io/fs"
	"path"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
)

// maxFingerprintDepth limits the number of open folders.
const maxFingerprintDepth = 16

// Fingerprint returns a number that changes when a file of the main world is written, added, moved or
// removed. It compares no times, because a file server has its own clock. data should implement fs.StatFS,
// so that a named pipe is never opened.
func Fingerprint(data fs.FS) int64 { return FingerprintOf(data, MainWorld(data)) }

// FingerprintOf is Fingerprint for the world in a folder. It is 0 for an empty one.
func FingerprintOf(data fs.FS, world string) int64 {
	var sum int64
	for _, folder := range FoldersOf(data, world) {
		sum += fingerprintOf(data, folder, maxFingerprintDepth)
	}
	return sum
}

// fingerprintOf treats what it cannot read as missing. The sum may overflow.
func fingerprintOf(data fs.FS, folder string, depth int) int64 {
	var sum int64
	for entry, err := range folders.Entries(data, folder) {
		if err != nil {
			break
		}
		// A game takes the lock before it does any work.
		if info, err := entry.Info(); err == nil && entry.Name() != SessionLock {
			sum += info.ModTime().UnixNano() + info.Size()
		}
		if entry.IsDir() && depth > 0 {
			sum += fingerprintOf(data, path.Join(folder, entry.Name()), depth-1)
		}
	}
	return sum
}
