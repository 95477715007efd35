// SPDX-License-Identifier: Apache-2.0

//go:build unix

package migrate

import (
	"os"

	"github.com/spawnery/spawnery-operator/internal/base/volume"
)

func freeBytes(directory string) (int64, bool) { return volume.FreeBytes(directory) }

// isLocked reports whether a process on this machine is known to hold a lock on a file.
func isLocked(name string) bool {
	file, err := os.Open(name)
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }()
	locked, _ := volume.IsLocked(file)
	return locked
}
