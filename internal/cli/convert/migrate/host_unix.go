// SPDX-License-Identifier: Apache-2.0

//go:build unix

package migrate

import "github.com/spawnery/spawnery-operator/internal/base/volume"

func freeBytes(directory string) (int64, bool) { return volume.FreeBytes(directory) }
