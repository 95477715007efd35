// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// expectBackup backs up an ordinal, and lets later drills look for its snapshot.
func (f *fixture) expectBackup(ordinal int32) string {
	f.t.Helper()
	f.Spec.World.Ordinal = &ordinal
	id := f.backUp().SnapshotID[:job.ShortID]
	f.Spec.Expected = append(f.Spec.Expected, id)
	return id
}

func (f *fixture) expectLost(failure job.Failure, message string, want ...string) {
	f.t.Helper()
	got := f.expect(Drill(f.t.Context(), f.Config), failure, message)
	if diff := cmp.Diff(want, got.Lost.Select(f.Spec.Expected)); diff != "" {
		f.t.Errorf("the lost snapshots (-want +got):\n%s", diff)
	}
}

func TestDrillsListingsAndChecksFindLostSnapshots(t *testing.T) {
	f := newFixture(t)
	first := f.expectBackup(0)
	receipt := slices.DeleteFunc(f.ids("snapshots"), func(id string) bool { return strings.HasPrefix(id, first) })[0]
	second := f.expectBackup(1)
	must(t, f.plainRestic("forget", second).Run())
	f.expectLost(job.VerificationFailed, "no longer in the repository", second)
	f.Spec.ListWorlds = true
	f.expectLost("", "", second)
	f.Spec.Check = true
	f.expectLost("", "lacks 1 of the 2 snapshots", second)
	must(t, f.plainRestic("forget", receipt).Run())
	f.expectLost(job.SnapshotNotFound, "No good snapshot of games/smp is left", first, second)
}

func TestMissingPackFailsACheckButNotTheListingOfARecovery(t *testing.T) {
	f := newFixture(t)
	f.expectBackup(0)
	f.Spec.ListWorlds, f.Spec.Check, f.Spec.SeriesStart = true, true, f.Clock.Now()
	f.expectLost("", "")
	must(t, os.Remove(f.packOf("chunks")))
	f.expectLost(job.RepositoryDamaged, "damaged or missing data")
	f.Spec.Check = false
	f.expectLost("", "")
}

func TestIncompleteListCallsNoSnapshotLost(t *testing.T) {
	f := newFixture(t)
	f.expectBackup(0)
	file := f.RepositoryDir + "/snapshots/" + f.ids("snapshots")[0]
	must(t, os.Remove(file))
	must(t, os.WriteFile(file, make([]byte, 100), 0o600))
	f.Spec.ListWorlds, f.Spec.Check, f.ScratchDir = true, true, t.TempDir()
	f.expectLost(job.RepositoryDamaged, "reading snapshot")
}

func TestMarksOfTheLargestPoolFitIntoResults(t *testing.T) {
	for expected, rest := range map[int]int{job.MaxExpected: maxPageBytes + serverspec.MaxSoftwareBytes, job.MaxExpectedByCheck: maxMessageBytes} {
		ids := slices.Repeat([]string{"01234567"}, expected)
		result, err := json.Marshal(job.Result{
			Failure: job.RepositoryNotConfigured, RepositoryID: strings.Repeat("a", 64), Message: strings.Repeat("a", rest), Lost: catalog{}.findLost(ids),
		})
		must(t, err)
		spec, err := json.Marshal(job.Spec{Expected: ids})
		must(t, err)
		if len(result) > 4000 || len(spec) > 100<<10 {
			t.Errorf("with %d snapshots, the result has %d bytes, and the job %d", expected, len(result), len(spec))
		}
	}
}

func TestLargestResultOfABackupFits(t *testing.T) {
	id, ids := strings.Repeat("a", 64), slices.Repeat([]string{"01234567"}, job.MaxExpected)
	result, err := json.Marshal(job.Result{
		Message: strings.Repeat("a", maxMessageBytes), RepositoryID: id, SnapshotID: id, SnapshotTime: time.Now(), SizeBytes: 1 << 50, AddedBytes: 1 << 50, Files: 1 << 30,
		Software: serverspec.Software{Image: strings.Repeat("a", serverspec.MaxSoftwareBytes)}, Removed: ids[:maxRemovedCopies], RemovedIncomplete: 1 << 20, Lost: catalog{}.findLost(ids),
		Content: worldmark.Content{TerrainBytes: 1 << 50, Folder: "abcdef", ID: "abcdef", Imported: true, Edit: "abcdef", EditedBytes: 1 << 50}, EarlierTerrain: 1 << 50,
	})
	if err != nil || len(result) >= 4096 {
		t.Errorf("the result has %d bytes (%v)", len(result), err)
	}
}

func TestBackupMeasuresTheTerrain(t *testing.T) {
	f := newFixture(t)
	must(t, os.MkdirAll(f.WorldDir+"/world/region", 0o755))
	must(t, os.WriteFile(f.WorldDir+"/world/region/r.5.5.mca", make([]byte, 1<<16), 0o600))
	if got := f.backUp().Content; got.TerrainBytes < 1<<16 || got != worldmark.Measure(os.DirFS(f.WorldDir)) {
		t.Errorf("content = %+v, want what the agent measures", got)
	}
}

func TestBackupNoticesVanishedSnapshots(t *testing.T) {
	f := newFixture(t)
	f.Spec.World.Title = "earlier"
	otherTitle := f.backUp().SnapshotID
	f.Spec.World.Title = ""
	surplus, vanished := f.backUp().SnapshotID, f.backUp().SnapshotID
	must(t, os.Remove(f.RepositoryDir+"/snapshots/"+vanished))
	f.Spec.Keep, f.Spec.Expected = 1, []string{vanished[:job.ShortID], surplus[:job.ShortID], otherTitle[:job.ShortID]}
	made := f.backUp()
	if lost := made.Lost.Select(f.Spec.Expected); !slices.Equal(lost, f.Spec.Expected[:1]) || !slices.Equal(made.Removed, f.Spec.Expected[1:2]) {
		t.Errorf("lost = %v and removed = %v, want the first and the second of %v", lost, made.Removed, f.Spec.Expected)
	}
}
