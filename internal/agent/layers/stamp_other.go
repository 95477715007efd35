// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package layers

import (
	"io/fs"
	"time"
)

// stampOf returns "", so every file is read.
func stampOf(fs.FileInfo, time.Time) string { return "" }
