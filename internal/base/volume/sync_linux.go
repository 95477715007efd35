// SPDX-License-Identifier: Apache-2.0

package volume

import (
	"os"

	"golang.org/x/sys/unix"
)

func syncFileSystem(dir *os.File) error { return unix.Syncfs(int(dir.Fd())) }

// StartWriteback begins to write a file's cached changes, and does not wait. It is only a hint.
func StartWriteback(file *os.File) {
	_ = unix.SyncFileRange(int(file.Fd()), 0, 0, unix.SYNC_FILE_RANGE_WRITE)
}
