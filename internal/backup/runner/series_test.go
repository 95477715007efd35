// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// runSeries backs up some worlds, and returns how often restic has checked and pruned the repository.
func (f *fixture) runSeries(ordinals ...int32) (int, int) {
	f.t.Helper()
	commands := filepath.Join(f.t.TempDir(), "commands")
	f.setenv("BEFORE_COMMAND", `echo "$*" >>`+commands)
	f.Spec.SeriesStart = time.Now()
	for _, ordinal := range ordinals {
		f.Spec.World.Ordinal = &ordinal
		f.backUp()
	}
	log, err := os.ReadFile(commands)
	must(f.t, err)
	return strings.Count(string(log), "check --quiet"), strings.Count(string(log), "prune")
}

func TestSeriesChecksAndPrunesOnce(t *testing.T) {
	f := newFixture(t)
	f.Spec.Keep = 1
	tree{"old": "once"}.write(t, f.WorldDir)
	if checks, prunes := f.runSeries(0, 1); checks != 1 || prunes != 0 {
		t.Errorf("two new worlds: %d checks and %d prunes, want 1 and 0", checks, prunes)
	}
	must(t, os.Remove(filepath.Join(f.WorldDir, "old")))
	if checks, prunes := f.runSeries(0, 1, 2, 3); checks != 1 || prunes != 1 || len(f.ids("snapshots")) != 8 {
		t.Errorf("four worlds: %d checks, %d prunes and the snapshots %v, want 1, 1 and two for each world", checks, prunes, f.ids("snapshots"))
	}
	// This world has no snapshot to remove, but world 1 has left its data.
	if checks, prunes := f.runSeries(4); checks != 1 || prunes != 1 {
		t.Errorf("another new world: %d checks and %d prunes, want 1 and 1", checks, prunes)
	}
	f.Spec.World.Ordinal = new(int32(1))
	if _, got := f.restore(); !maps.Equal(got, smallWorld) {
		t.Errorf("files = %v, want %v", got, smallWorld)
	}
}

func TestDamageFailsEachBackupOfTheNextSeries(t *testing.T) {
	f := newFixture(t)
	f.runSeries(0)
	must(t, os.Remove(f.packOf("chunks")))
	f.Spec.SeriesStart = time.Now()
	for ordinal := range int32(2) {
		f.Spec.World.Ordinal = &ordinal
		f.expect(Backup(t.Context(), f.Config), job.RepositoryDamaged, "restic repair index")
	}
}

func TestCheckCountsOnlyWithinItsSeriesAndADay(t *testing.T) {
	now := time.Now()
	for name, test := range map[string]struct {
		tag            string
		age, seriesAge time.Duration
		want           bool
	}{
		"in the series":     {checkedTag, time.Hour, 2 * time.Hour, true},
		"before the series": {checkedTag, 3 * time.Hour, 2 * time.Hour, false},
		"a skipped check":   {uncheckedTag, time.Hour, 2 * time.Hour, false},
		"from the future":   {checkedTag, -time.Hour, 2 * time.Hour, false},
		"a day old":         {checkedTag, maxCheckAge, 2 * maxCheckAge, false},
	} {
		if got := (catalog{{Time: now.Add(-test.age), Tags: []string{test.tag}}}).hasCheck(now.Add(-test.seriesAge), now); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
