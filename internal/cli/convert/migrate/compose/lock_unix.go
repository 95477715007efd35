// SPDX-License-Identifier: Apache-2.0

//go:build unix

package compose

import (
	"os"

	"github.com/spawnery/spawnery-operator/internal/base/volume"
)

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
