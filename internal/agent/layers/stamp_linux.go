// SPDX-License-Identifier: Apache-2.0

package layers

import (
	"fmt"
	"io/fs"
	"syscall"
	"time"
)

// clockStep is the coarsest resolution of file times that a volume is expected to have.
const clockStep = time.Second

// stampOf returns a text that changes whenever a file does, or "" if there is none. It uses the change time,
// because image builders and archives give different files the same modification time.
func stampOf(info fs.FileInfo, now time.Time) string {
	stat, ok := info.Sys().(*syscall.Stat_t)
	// A file that has just changed can change again without getting another time.
	if !ok || now.Sub(time.Unix(stat.Ctim.Unix())) <= clockStep {
		return ""
	}
	return fmt.Sprintf("%x-%x-%x-%x", info.Size(), stat.Ino, stat.Ctim.Nano(), info.ModTime().Unix())
}
