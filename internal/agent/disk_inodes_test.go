// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"syscall"
	"testing"
)

func TestVolumeWithoutFreeInodesIsFull(t *testing.T) {
	for name, test := range map[string]struct {
		inodes, free uint64
		wantPercent  int32
	}{
		"no free inode":          {1024, 0, 100},
		"few free inodes":        {1024, 100, 91},
		"many free inodes":       {1024, 1000, 75},
		"no limit":               {0, 0, 75},
		"more free than a total": {1024, 1<<64 - 1, 75},
	} {
		got := diskUsageIn(&syscall.Statfs_t{Bsize: 4096, Blocks: 4096, Bfree: 1024, Bavail: 1024, Files: test.inodes, Ffree: test.free})
		if got.GetUsedPercent() != test.wantPercent || got.GetSizeBytes() != 16<<20 {
			t.Errorf("%s: usage = %v, want %d%% of 16 MiB", name, got, test.wantPercent)
		}
	}
}
