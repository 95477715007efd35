// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

func TestStageWritesBesideTheWorld(t *testing.T) {
	f := newFixture(t)
	tree{"replaced-worlds/old/world/level.dat": "imported over"}.write(t, f.WorldDir)
	made := f.backUp()
	tree{"world/region/r.0.0.mca": "crater"}.write(t, f.WorldDir)
	played := readTree(t, f.WorldDir)
	tree{serverspec.StageDir("abandoned") + "/world/level.dat": "a part"}.write(t, f.WorldDir)
	f.Spec.Stage = true

	f.Measure = func(string) volume.Space {
		return volume.Space{Size: volume.Amount{Bytes: 1 << 20}, Free: volume.Amount{Bytes: 1}}
	}
	f.expect(Restore(t.Context(), f.Config), job.ClaimTooSmall, "no room for both the world and snapshot")
	if diff := cmp.Diff(played, readTree(t, f.WorldDir)); diff != "" {
		t.Errorf("after the refusal, the claim differs (-want +got):\n%s", diff)
	}

	f.Measure = nil
	f.expect(Restore(t.Context(), f.Config), "", "")
	folder, want, got := serverspec.StageDir(made.SnapshotID), maps.Clone(played), readTree(t, f.WorldDir)
	for name, content := range smallWorld {
		want[folder+"/"+name] = content
	}
	delete(got, folder+"/"+worldcopy.RecordFile)
	if record, _ := worldcopy.Read(os.DirFS(f.WorldDir), folder); !record.Whole || !cmp.Equal(want, got) {
		t.Errorf("the record is %+v, and the claim differs (-want +got):\n%s", record, cmp.Diff(want, got))
	}

	// An interrupted swap still needs the folder.
	tree{datadir.ImportPlan: "[]"}.write(t, f.WorldDir)
	f.expect(Restore(t.Context(), f.Config), job.WorldUnreadable, "was interrupted")
	must(t, os.RemoveAll(filepath.Join(f.WorldDir, datadir.ImportDir)))

	must(t, os.Remove(f.packOf("chunks")))
	if result := Restore(t.Context(), f.Config); result.Failure == "" || !cmp.Equal(played, readTree(t, f.WorldDir)) {
		t.Errorf("a damaged snapshot ends with %+v, and leaves %v", result, readTree(t, f.WorldDir))
	}
}

func TestListingShowsAKeptBackupThatRetentionHasSkipped(t *testing.T) {
	f := newFixture(t)
	tree{serverspec.SoftwareFile: `{"started":{"image":"game","specMods":"a1","installer":"s","steps":{"s":{"name":"Paper","build":"7"}}}}`}.write(t, f.WorldDir)
	f.Spec.Keep, f.Spec.KeepAs = 1, "season-1"
	kept := f.backUp()
	f.Spec.KeepAs = ""
	f.backUp()
	newest := f.backUp()

	var output bytes.Buffer
	f.expect(f.fetch(func() error { return Fetch(f.ScratchDir, strings.NewReader(""), &output) }, job.StatesFile), "", "")
	var listing job.Listing
	must(t, json.Unmarshal([]byte(readArchive(&output)[job.StatesFile]), &listing))
	if len(listing.States) != 2 || listing.Chosen.Snapshot != newest.SnapshotID {
		t.Fatalf("the listing is %+v, want the kept backup and the newest", listing)
	}
	if got := listing.States[1]; got.Snapshot != kept.SnapshotID || got.KeptAs != "season-1" || got.Run.SpecMods != "a1" || got.Run.Server().Build != "7" {
		t.Errorf("the kept backup is %+v", got)
	}
}
