// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// This file must also compile in the commits that testdata/released records. See testdata/README.md.
var recordTo = flag.String("record", "", "write a repository made by this commit to that zip file")

const recordFile = "record.json"

// releaseRecord describes a repository that an earlier commit has made.
type releaseRecord struct {
	Snapshots []releasedSnapshot `json:"snapshots"`
	// NextRemoved is what that commit removes if it repeats the last backup.
	NextRemoved []string `json:"nextRemoved"`
}

type releasedSnapshot struct {
	Spec   job.Spec   `json:"spec"`
	Result job.Result `json:"result"`
	Files  tree       `json:"files"`
}

// backUpAt makes a backup whose snapshots have an earlier date. It may warn.
func (f *fixture) backUpAt(date string) job.Result {
	f.t.Helper()
	cfg := f.Config
	cfg.Environment = append(slices.Clone(cfg.Environment), `BEFORE_COMMAND=if [ "$1" = backup ]; then set -- "$@" --time "`+date+` 12:00:00"; fi`)
	result := Backup(f.t.Context(), cfg)
	return f.expect(result, "", result.Message)
}

// recordRelease leaves a private world, each kind of protected snapshot, and two ordinary ones.
func (f *fixture) recordRelease() {
	var record releaseRecord
	f.Spec.Keep, f.Spec.ClaimUID, f.Spec.Software.Image = 2, "first", "game:1"
	for i, change := range []func(){
		func() { f.Spec.World.Title, f.Spec.Members = "island", []string{"Alex"} },
		func() { f.Spec.World.Title, f.Spec.Members = "", nil },
		func() { f.Spec.ClaimUID, f.Spec.BeforeImageChange = "second", true },
		func() {
			f.Spec.BeforeImageChange = false
			tree{"world/region/r.0.0.mca": strings.Repeat("chunks", 9), "link": "-> world", "plugins/größe.yml": ""}.write(f.t, f.WorldDir)
		},
		func() { smallWorld.write(f.t, f.WorldDir) },
		func() { tree{"world/region/r.0.1.mca": strings.Repeat("chunks", 9)}.write(f.t, f.WorldDir) },
	} {
		change()
		tree{"world/level.dat": fmt.Sprint("save ", i)}.write(f.t, f.WorldDir)
		made := f.backUpAt(fmt.Sprint("2020-01-1", i))
		_, restored := f.restore()
		// A restore adds the record of the software to the world's own files.
		maps.Copy(restored, readTree(f.t, f.WorldDir))
		record.Snapshots = append(record.Snapshots, releasedSnapshot{f.Spec, made, restored})
	}
	saved := f.t.TempDir()
	must(f.t, os.CopyFS(saved, os.DirFS(f.RepositoryDir)))
	record.NextRemoved = f.backUp().Removed
	document, err := json.Marshal(record)
	must(f.t, err)
	tree{recordFile: string(document)}.write(f.t, saved)
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	must(f.t, archive.AddFS(os.DirFS(saved)))
	must(f.t, archive.Close())
	must(f.t, os.WriteFile(*recordTo, packed.Bytes(), 0o600))
}

// openRelease returns a fixture with a recorded repository, and with the job and the files of its last backup.
func openRelease(t *testing.T, path string) (*fixture, releaseRecord) {
	t.Helper()
	f := newFixture(t)
	archive, err := zip.OpenReader(path)
	must(t, err)
	f.RepositoryDir = t.TempDir()
	must(t, os.CopyFS(f.RepositoryDir, archive))
	must(t, archive.Close())
	document, err := os.ReadFile(filepath.Join(f.RepositoryDir, recordFile))
	must(t, err)
	var record releaseRecord
	must(t, json.Unmarshal(document, &record))
	last := record.Snapshots[len(record.Snapshots)-1]
	f.Spec = last.Spec
	last.Files.write(t, f.WorldDir)
	return f, record
}

func (f *fixture) expectRestored(want releasedSnapshot, id string) {
	f.t.Helper()
	f.Spec = job.Spec{RepositoryOnClaim: true, World: want.Spec.World, SnapshotID: id}
	got, restored := f.restore()
	diff := cmp.Diff(withLastRunOnly(want.Files), withLastRunOnly(restored))
	if diff != "" || got.SnapshotID != want.Result.SnapshotID || !cmp.Equal(got.Software, want.Result.Software) {
		f.t.Errorf("restored %+v, want %+v (-want +got):\n%s", got, want.Result, diff)
	}
}

// withLastRunOnly leaves out what a restore changes in the record of the software: the origin, and the start before the last.
func withLastRunOnly(files tree) tree {
	const name = ".spawnery-software"
	var record struct {
		Started map[string]any `json:"started"`
	}
	if files = maps.Clone(files); json.Unmarshal([]byte(files[name]), &record) == nil {
		delete(record.Started, "origin")
		files[name] = fmt.Sprint(record.Started)
	}
	return files
}

func TestSnapshotsOfEarlierReleases(t *testing.T) {
	if *recordTo != "" {
		newFixture(t).recordRelease()
		return
	}
	releases, err := os.ReadDir("testdata/released")
	must(t, err)
	for _, release := range releases {
		path := filepath.Join("testdata/released", release.Name())
		t.Run(release.Name()+" all stay and restore unchanged after a new backup", func(t *testing.T) {
			f, record := openRelease(t, path)
			before := f.ids("snapshots")
			f.Spec.Keep++
			f.backUp()
			after := f.ids("snapshots")
			if gone := slices.DeleteFunc(before, func(id string) bool { return slices.Contains(after, id) }); len(gone) > 0 {
				t.Errorf("snapshots or receipts are gone: %v", gone)
			}
			for _, s := range record.Snapshots {
				f.expectRestored(s, s.Result.SnapshotID)
			}
		})
		t.Run(release.Name()+" are chosen, drilled and rotated as before", func(t *testing.T) {
			f, record := openRelease(t, path)
			spec := f.Spec
			f.expectRestored(record.Snapshots[0], "")
			f.expectRestored(record.Snapshots[len(record.Snapshots)-1], "")
			f.expect(Drill(t.Context(), f.Config), "", "")
			f.Spec = spec
			if removed := f.backUp().Removed; !slices.Equal(removed, record.NextRemoved) {
				t.Errorf("removed = %v, want %v", removed, record.NextRemoved)
			}
		})
	}
}
