// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

func TestWhatTheSnapshotLacksIsNamed(t *testing.T) {
	const missing, lacking = "failed: The world would not be in the snapshot, because ", "outside the data directory. These paths are affected: "
	onClaim := tree{"world/level.dat": "", "logs/latest.log": ""}
	for name, test := range map[string]struct {
		files            tree
		volumes, exclude []string
		want             string
	}{
		"a linked world":            {files: tree{"world": "-> /mnt/world"}, want: missing + `"world"`},
		"a relative link":           {files: tree{"world": "-> ../world"}, want: missing + `"world"`},
		"a chain of links":          {files: tree{"world": "-> /data/worlds/a", "worlds": "-> /mnt"}, want: missing + `"worlds"`},
		"a loop of links":           {files: tree{"world": "-> world"}, want: missing + `"world"`},
		"linked terrain":            {files: tree{"world/region": "-> /mnt"}, want: missing + `"world/region"`},
		"linked dimensions":         {files: tree{"world/dimensions": "-> /mnt"}, want: missing + `"world/dimensions"`},
		"a volume over an old copy": {files: onClaim, volumes: []string{"world"}, want: missing + `"world"`},
		"a link into a volume":      {files: tree{"world": "-> disk/world"}, volumes: []string{"disk"}, want: missing + `"disk"`},
		"another level name":        {files: tree{"server.properties": "level-name=a/b"}, volumes: []string{"a"}, want: missing + `"a"`},
		"a level name outside":      {files: tree{"server.properties": "level-name=../mnt"}, want: missing + `"/mnt"`},

		"another world":      {files: tree{"world_nether": "-> /mnt", "again": "-> world_nether"}, want: lacking + "world_nether (1 in all)"},
		"a plugin's volume":  {volumes: []string{"plugins/map"}, want: lacking + "plugins/map (1 in all)"},
		"a similar data dir": {files: tree{"maps": "-> /data2"}, want: lacking + "maps (1 in all)"},

		"links on the claim":     {files: tree{"world": "-> /data/worlds/a", "worlds/a/b": "-> ../../logs", "all": "-> ."}},
		"excluded gaps":          {files: tree{"world": "-> /mnt", "cache/a": "-> /mnt"}, volumes: []string{"map"}, exclude: []string{"/world", "cache", "map"}},
		"an excluded level name": {files: tree{"server.properties": "level-name=../mnt"}, exclude: []string{"/mnt"}},

		"a pattern with the data dir": {files: onClaim, exclude: []string{"/data/logs"}, want: "so write /logs."},
		"a list in one pattern":       {files: onClaim, exclude: []string{"logs,cache"}, want: `"logs,cache" of backup.exclude matches nothing`},
		"a space in a pattern":        {files: onClaim, exclude: []string{"logs "}, want: "Remove the white space"},
		"odd patterns that match":     {files: tree{"data/logs/a": "", "a,b": ""}, exclude: []string{"/data/logs", "a,b"}},
		"a pattern for later":         {files: onClaim, exclude: []string{"crash-reports"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := &run{progress: &progress{output: &lines{}}}
			r.WorldDir, r.Spec = t.TempDir(), job.Spec{DataDir: "/data", OtherVolumes: test.volumes, Exclude: test.exclude}
			test.files.write(t, r.WorldDir)
			err := r.newBackup().checkCoverage()
			got := strings.Join(r.warnings, " ")
			if err != nil {
				got = "failed: " + err.Error()
			}
			if !strings.Contains(got, test.want) || test.want == "" && got != "" {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestBackupReportsOtherVolumes(t *testing.T) {
	f := newFixture(t)
	f.Spec.OtherVolumes = []string{"world"}
	f.expect(Backup(t.Context(), f.Config), job.WorldUnreadable, "add /world to backup.exclude")
	if ids := f.ids("snapshots"); len(ids) > 0 {
		t.Errorf("snapshots = %v, want none", ids)
	}
	f.Spec.OtherVolumes = []string{"plugins/map"}
	f.expect(Backup(t.Context(), f.Config), "", "plugins/map (1 in all)")
}
