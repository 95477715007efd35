// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"maps"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

func TestPatternThatAlsoMatchesTheMainWorldIsReported(t *testing.T) {
	f := newFixture(t)
	f.Spec.Keep = 1
	good := f.backUp()
	tree{"bluemap/web/maps/world/tile": "tile"}.write(t, f.WorldDir)
	f.Spec.Exclude = []string{"world"}
	f.expect(Backup(t.Context(), f.Config), job.WorldUnreadable, `The main world "world" is on the claim`)
	if result, files := f.restore(); result.SnapshotID != good.SnapshotID || !maps.Equal(files, smallWorld) {
		t.Errorf("restored %+v with %v, want the last snapshot with the world", result, files)
	}
	f.Spec.Exclude = []string{"/bluemap/web/maps/world"}
	f.backUp()
	if _, files := f.restore(); !maps.Equal(files, smallWorld) || len(f.ids("snapshots")) != 2 {
		t.Errorf("restored %v from %v, want the world from one snapshot with its receipt", files, f.ids("snapshots"))
	}
}

func TestSnapshotNeedsTheWorldThatARemovedLevelNameRestores(t *testing.T) {
	f := newFixture(t)
	withOnly(tree{
		"server.properties": "level-name=event\nmanagement-server-host=127.0.0.1", "world/level.dat": "", "event/level.dat": "",
		serverspec.SettingsFile: `{"server.properties": {"level-name": {"written": ["event"]}}}`,
	})(f)
	f.Spec.Exclude = []string{"/world"}
	f.backUp()
	if _, files := f.restore(); files[serverspec.SettingsFile] == "" {
		t.Errorf("the snapshot lacks the record of the settings: %v", files)
	}
	f.Spec.LevelUnset = true
	f.expect(Backup(t.Context(), f.Config), job.WorldUnreadable, "the snapshot lacks world/level.dat")
}

func TestSnapshotIsComparedWithTheMainWorld(t *testing.T) {
	const nested = "world/dimensions/minecraft/overworld/region/r.0.0.mca"
	two := tree{"world/level.dat": "", "world/region/r.0.0.mca": "a", "world/region/r.1.0.mca": "b", "world/DIM1/region/r.0.0.mca": "c", "creative/level.dat": ""}
	for name, test := range map[string]struct {
		files                              tree
		exclude, level, volume, beforeCopy string
		wantMissing, wantWarning           string
	}{
		"level.dat":           {files: two, exclude: "*.dat", wantMissing: "world/level.dat"},
		"the overworld":       {files: two, exclude: "/world/region", wantMissing: "world/region/r.0.0.mca"},
		"a nested overworld":  {files: tree{"world/level.dat": "", nested: "a"}, exclude: "minecraft", wantMissing: nested},
		"a lone dimension":    {files: tree{"world/DIM1/region/r.0.0.mca": "a"}, exclude: "world", wantMissing: "world/DIM1/"},
		"a link's target":     {files: tree{"world": "-> /data/maps/a", "maps/a/level.dat": ""}, exclude: "maps", wantMissing: "maps/a/level.dat"},
		"another level-name":  {files: tree{"server.properties": "level-name=a/b", "a/b/level.dat": ""}, exclude: "b", wantMissing: "a/b/level.dat"},
		"the next world":      {files: two, level: "creative", exclude: "creative", wantMissing: "creative/level.dat"},
		"no next world yet":   {files: two, level: "new", exclude: "world", wantMissing: "world/region/"},
		"an unknown cause":    {files: two, beforeCopy: `set -- "$@" --exclude=region`, wantMissing: "world/region/"},
		"an empty snapshot":   {files: two, beforeCopy: `set -- "$@" --exclude='*.*'`, wantMissing: "world/region/"},
		"one region":          {files: two, exclude: "r.1.0.mca", wantWarning: "world/region/r.1.0.mca (1 in all)"},
		"a dimension":         {files: two, exclude: "DIM1"},
		"a second world":      {files: two, exclude: "creative"},
		"the previous world":  {files: two, level: "creative", exclude: "world"},
		"another volume":      {files: two, volume: "world", exclude: "/world"},
		"no world":            {files: tree{"world/notes": ""}, exclude: "world"},
		"a linked world":      {files: tree{"world": "-> /data/[\xff]", "[\xff]/level.dat": ""}},
		"a world in the root": {files: tree{"server.properties": "level-name=.", "level.dat": ""}},
		"deleted regions":     {files: two, beforeCopy: "rm -rf world/region"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			withOnly(test.files)(f)
			tree{"eula.txt": ""}.write(t, f.WorldDir)
			f.Spec.DataDir, f.Spec.Exclude, f.Spec.Level = "/data", []string{test.exclude}, test.level
			if test.volume != "" {
				f.Spec.OtherVolumes = []string{test.volume}
			}
			f.setenv("BEFORE_COPY", test.beforeCopy)
			if result := Backup(t.Context(), f.Config); test.wantMissing != "" {
				f.expect(result, job.WorldUnreadable, "the snapshot lacks "+test.wantMissing)
			} else {
				f.expect(result, "", test.wantWarning)
			}
		})
	}
}
