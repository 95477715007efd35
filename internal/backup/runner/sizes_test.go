// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import "testing"

func TestReceiptThatHasCountedTheCopiesShowsNoLoss(t *testing.T) {
	old := []string{"bytes=300", "terrain=270", "main-terrain=90"}
	for name, test := range map[string]struct {
		then []string
		now  sizes
		want bool
	}{
		"the copies are left out":       {old, sizes{bytesKey: 100, terrainKey: 90, mainTerrainKey: 90, replacedKey: 1}, false},
		"the main world is lost too":    {old, sizes{bytesKey: 20, terrainKey: 10, mainTerrainKey: 10, replacedKey: 1}, true},
		"the claim never had a copy":    {old, sizes{bytesKey: 100, terrainKey: 90, mainTerrainKey: 90, replacedKey: 0}, true},
		"both have left the copies out": {append(old, "replaced=1"), sizes{bytesKey: 100, terrainKey: 90, mainTerrainKey: 90, replacedKey: 1}, true},
	} {
		if _, got := (catalog{{receipt: &snapshot{Tags: test.then}}}).findLoss(test.now); got != test.want {
			t.Errorf("%s: a loss is found: %t, want %t", name, got, test.want)
		}
	}
}

func TestCopiesAreNotBackedUpButSetAsideWorldsAre(t *testing.T) {
	for name, want := range map[string]bool{
		"replaced-worlds/before-update/world/level.dat": true, "replaced-worlds/before-update-1799000000/world/level.dat": true,
		"replaced-worlds/.spawnery-trash/world/level.dat": true, "replaced-worlds/before-update-keep/world/level.dat": false,
		"replaced-worlds/2027-01-01-000000/world/level.dat": false,
	} {
		if got := newExcludes(nil).Match(name); got != want {
			t.Errorf("%s is excluded: %t, want %t", name, got, want)
		}
	}
}
