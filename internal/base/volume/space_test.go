// SPDX-License-Identifier: Apache-2.0

//go:build unix

package volume

import (
	"syscall"
	"testing"
)

const (
	mebibyte = 1 << 20
	gibibyte = 1 << 30
)

func TestSpaceLeavesOutWhatTheGameCannotUse(t *testing.T) {
	for name, test := range map[string]struct {
		inodes, free uint64
		want         Space
	}{
		"a limit on inodes":      {1024, 100, Space{Size: Amount{15 * mebibyte, 1024}, Free: Amount{3 * mebibyte, 100}}},
		"no limit":               {0, 0, Space{Size: Amount{Bytes: 15 * mebibyte}, Free: Amount{Bytes: 3 * mebibyte}}},
		"more free than a total": {1024, 1<<64 - 1, Space{Size: Amount{Bytes: 15 * mebibyte}, Free: Amount{Bytes: 3 * mebibyte}}},
	} {
		if got := spaceIn(&syscall.Statfs_t{Bsize: 4096, Blocks: 4096, Bfree: 1024, Bavail: 768, Files: test.inodes, Ffree: test.free}); got != test.want {
			t.Errorf("%s: the space is %+v, want %+v", name, got, test.want)
		}
	}
}

func TestReserveStopsOnlyAWorldThatIsAboutToFail(t *testing.T) {
	for name, test := range map[string]struct {
		space    Space
		claim    int64
		wantRoom bool
	}{
		"a small claim that is half full":   {Space{Size: Amount{Bytes: 16 * mebibyte}, Free: Amount{Bytes: 8 * mebibyte}}, 16 * mebibyte, true},
		"a small claim that is full":        {Space{Size: Amount{Bytes: 16 * mebibyte}, Free: Amount{Bytes: 96 << 10}}, 16 * mebibyte, false},
		"a large claim at 99%":              {Space{Size: Amount{Bytes: 100 * gibibyte}, Free: Amount{Bytes: gibibyte}}, 100 * gibibyte, true},
		"a large claim with 200 MiB":        {Space{Size: Amount{Bytes: 100 * gibibyte}, Free: Amount{Bytes: 200 * mebibyte}}, 0, false},
		"a small claim on a crowded disk":   {Space{Size: Amount{Bytes: 1000 * gibibyte}, Free: Amount{Bytes: 100 * mebibyte}}, gibibyte, true},
		"a disk with space, without inodes": {Space{Size: Amount{gibibyte, 65536}, Free: Amount{gibibyte / 2, 12}}, gibibyte, false},
		"a disk that reports no size":       {Space{}, gibibyte, true},
	} {
		if got := test.space.Fits(test.space.Reserve(test.claim)); got != test.wantRoom {
			t.Errorf("%s: the reserve is free: %t, want %t", name, got, test.wantRoom)
		}
	}
}
