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

func TestRestoreRefusesBeforeWriting(t *testing.T) {
	source := newFixture(t)
	made := source.backUp()
	for name, test := range map[string]struct {
		arrange     func(*fixture)
		want        job.Failure
		wantMessage string
	}{
		"a claim with files": {func(f *fixture) { tree{".hidden": "x"}.write(f.t, f.WorldDir) }, job.ClaimNotEmpty, `".hidden"`},
		"a small claim":      {func(f *fixture) { f.Spec.CapacityBytes = made.SizeBytes - 1 }, job.ClaimTooSmall, "needs 18 B, but the claim has room for 17 B"},
		"another ordinal":    {func(f *fixture) { f.Spec.World.Ordinal = new(int32(1)) }, job.SnapshotNotFound, "games/smp/0 (" + made.SnapshotID[:8]},
		"an earlier time":    {func(f *fixture) { f.Spec.Before = made.SnapshotTime.Add(-time.Second) }, job.SnapshotNotFound, "or earlier. Choose a later time"},
		"an unknown ID":      {func(f *fixture) { f.Spec.SnapshotID = "0123456789" }, job.SnapshotNotFound, "source.snapshotID"},
		"no repository":      {func(f *fixture) { f.RepositoryDir = f.t.TempDir() }, job.RepositoryNotFound, "no repository"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.WorldDir, f.RepositoryDir = t.TempDir(), source.RepositoryDir
			test.arrange(f)
			world, repository := readTree(t, f.WorldDir), readTree(t, f.RepositoryDir)
			f.expect(Restore(t.Context(), f.Config), test.want, test.wantMessage)
			if !maps.Equal(world, readTree(t, f.WorldDir)) || !maps.Equal(repository, readTree(t, f.RepositoryDir)) {
				t.Error("the restore has changed the claim or the repository")
			}
		})
	}
}

// The unreadable files belong to other worlds of the repository, or to old backups.
func TestRestoreLeavesOutSnapshotsThatCannotBeRead(t *testing.T) {
	f := newFixture(t)
	made, want := f.backUp(), readTree(t, f.WorldDir)
	file := func(digit string) string { return "snapshots/" + strings.Repeat(digit, 64) }
	tree{file("a"): strings.Repeat("x", 100), file("b"): ""}.write(t, f.RepositoryDir)
	// restic lists this one but cannot open it, like a snapshot that is removed during the listing.
	must(t, os.Symlink("missing", f.RepositoryDir+"/"+file("c")))
	if got, files := f.restore(); got.SnapshotID != made.SnapshotID || !maps.Equal(files, want) {
		t.Errorf("restored %+v with %v, want snapshot %s with %v", got, files, made.SnapshotID, want)
	}
}

func TestRestoreSelectsByOrdinalAndTimeDespiteLock(t *testing.T) {
	f := newFixture(t)
	made := f.backUp()
	f.holdLock("key", "passwd")
	f.Spec.World.Claim, f.Spec.Before = "another-claim", made.SnapshotTime.Truncate(time.Second)
	f.WorldDir = t.TempDir()
	must(t, os.Mkdir(filepath.Join(f.WorldDir, lostAndFound), 0o700))
	f.expect(Restore(t.Context(), f.Config), "", "")
	if got := readTree(t, f.WorldDir); !maps.Equal(got, smallWorld) {
		t.Errorf("files = %v, want %v", got, smallWorld)
	}
}

func TestRestorePutsSnapshotOfAnotherToolAtTheRoot(t *testing.T) {
	f := newFixture(t)
	// This directory has the name of the path's first element.
	top := strings.Split(f.WorldDir, "/")[1]
	tree{top + "/a": "a"}.write(t, f.WorldDir)
	must(t, f.plainRestic("backup", f.WorldDir).Run())
	f.Spec.SnapshotID = f.ids("snapshots")[0]
	result, got := f.restore()
	if want := readTree(t, f.WorldDir); f.expect(result, "", "").SizeBytes != 19 || !maps.Equal(got, want) {
		t.Errorf("restored %+v with %v, want 19 bytes in %v", result, got, want)
	}
}

func TestRestoreFindsTheWorldInSnapshotOfAnotherTool(t *testing.T) {
	withPlugins := tree{"world/level.dat": "level", "plugins/a.yml": "a"}
	for name, test := range map[string]struct {
		// The tool runs in a directory that holds these files below srv/data.
		files       tree
		paths       []string
		want        tree
		wantWarning string
	}{
		"two absolute paths": {withPlugins, []string{"/srv/data/world", "/srv/data/plugins"}, withPlugins, ""},
		"two relative paths": {withPlugins, []string{"srv/data/world", "srv/data/plugins"}, withPlugins, ""},
		"only the world":     {withPlugins, []string{"/srv/data/world"}, tree{"world/level.dat": "level"}, ""},
		"no world":           {withPlugins, []string{"/srv/data/plugins"}, tree{"a.yml": "a"}, "has no level.dat"},
		"another level name": {tree{"smp/level.dat": ""}, []string{"/srv/data"}, tree{"smp/level.dat": ""}, "expects the world in world/, but the snapshot has smp/ (1"},
		"regions alone":      {tree{"world/region/r.0.0.mca": "r"}, []string{"/srv/data/world"}, tree{"world/region/r.0.0.mca": "r"}, ""},
		"a path elsewhere": {
			tree{"world/level.dat": "", "../etc/a": ""},
			[]string{"/srv/data", "/srv/etc"},
			tree{"data/world/level.dat": "", "etc/a": ""},
			"the snapshot has data/world/ (1",
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			cmd := f.plainRestic("backup")
			cmd.Dir = t.TempDir()
			test.files.write(t, filepath.Join(cmd.Dir, "srv/data"))
			for _, path := range test.paths {
				if filepath.IsAbs(path) {
					path = cmd.Dir + path
				}
				cmd.Args = append(cmd.Args, path)
			}
			must(t, cmd.Run())
			f.Spec.SnapshotID = f.ids("snapshots")[0]
			// restic 0.19.0 prints such a line.
			f.setenv("BEFORE_COMMAND", `[ "$1" != stats ] || echo "[0:00] 100.00%  1 / 1 snapshots, 2 files, 6 B"`)
			result, got := f.restore()
			if f.expect(result, "", test.wantWarning); !maps.Equal(got, test.want) {
				t.Errorf("files = %v, want %v", got, test.want)
			}
		})
	}
}

func TestRestoreWarnsIfSnapshotHasLostFilesSinceItsReceipt(t *testing.T) {
	f := newFixture(t)
	f.addEarlierBackup("bytes=25")
	result, _ := f.restore()
	f.expect(result, "", "is 7 B smaller than when it was made")
}

func TestRestoreNoticesDamagedData(t *testing.T) {
	f := newFixture(t)
	f.backUp()
	path := f.packOf("chunks")
	content, err := os.ReadFile(path)
	must(t, err)
	content[20] ^= 1
	must(t, os.Remove(path))
	must(t, os.WriteFile(path, content, 0o600))
	result, _ := f.restore()
	f.expect(result, job.VerificationFailed, "restic check")
}
