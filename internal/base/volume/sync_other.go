// SPDX-License-Identifier: Apache-2.0

//go:build unix && !linux

package volume

import (
	"os"
	"syscall"
)

func syncFileSystem(*os.File) error { return syscall.Sync() }

// StartWriteback is a hint that only Linux takes.
func StartWriteback(*os.File) {}
