// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
)

// drill runs without a world, as the pod does, and with an empty cache.
func (f *fixture) drill() job.Result {
	cfg := f.Config
	cfg.WorldDir, cfg.ScratchDir = "/nonexistent", f.t.TempDir()
	return Drill(f.t.Context(), cfg)
}

// cloneOf returns a fixture with a copy of another one's repository.
func cloneOf(t *testing.T, source *fixture) *fixture {
	t.Helper()
	f := newFixture(t)
	f.RepositoryDir = t.TempDir()
	must(t, os.CopyFS(f.RepositoryDir, os.DirFS(source.RepositoryDir)))
	return f
}

func (f *fixture) rewrite(path string, change func([]byte) []byte) {
	f.t.Helper()
	content, err := os.ReadFile(path)
	must(f.t, err)
	must(f.t, os.Remove(path))
	must(f.t, os.WriteFile(path, change(content), 0o600))
}

func (f *fixture) flipByte(path string, offset int) {
	f.t.Helper()
	f.rewrite(path, func(content []byte) []byte {
		content[offset] ^= 1
		return content
	})
}

// locateBlob returns the pack that holds a blob, and an offset inside that blob.
func (f *fixture) locateBlob(id string) (string, int) {
	f.t.Helper()
	for _, name := range f.ids("index") {
		var index struct {
			Packs []struct {
				ID    string
				Blobs []struct {
					ID             string
					Offset, Length int
				}
			}
		}
		f.decode(&index, "cat", "index", name)
		for _, pack := range index.Packs {
			for _, blob := range pack.Blobs {
				if blob.ID == id {
					return filepath.Join(f.RepositoryDir, "data", pack.ID[:2], pack.ID), blob.Offset + blob.Length/2
				}
			}
		}
	}
	f.t.Fatalf("no index has blob %s", id)
	return "", 0
}

func (f *fixture) decode(into any, args ...string) {
	f.t.Helper()
	output, err := f.plainRestic(append(args, "--no-lock", "--quiet")...).Output()
	must(f.t, err)
	must(f.t, json.Unmarshal(output[max(0, bytes.IndexByte(output, '{')):], into))
}

// lastDirectoryOf returns the ID of the last entry in a snapshot's root.
func (f *fixture) lastDirectoryOf(id string) string {
	f.t.Helper()
	var made struct{ Tree string }
	f.decode(&made, "cat", "snapshot", id)
	var root struct{ Nodes []struct{ Subtree string } }
	f.decode(&root, "cat", "blob", made.Tree)
	return root.Nodes[len(root.Nodes)-1].Subtree
}

func TestDrillReadsTheNewestSnapshotAndWritesNothing(t *testing.T) {
	f := newFixture(t)
	f.addEarlierBackup("bytes=18")
	large := make([]byte, 3<<20)
	_, _ = rand.Read(large)
	tree{"world/large": string(large), "world/empty": "", "latest": "-> world", strings.Repeat("ü", 120): "long"}.write(t, f.WorldDir)
	must(t, os.Link(filepath.Join(f.WorldDir, "world/level.dat"), filepath.Join(f.WorldDir, "hard")))
	must(t, syscall.Mkfifo(filepath.Join(f.WorldDir, "console"), 0o600))
	made := f.backUp()
	f.holdLock("key", "passwd")
	before := readTree(t, f.RepositoryDir)
	f.Spec.LastBackup, f.Spec.CapacityBytes = made.SnapshotTime.Truncate(time.Second), made.SizeBytes
	got := f.expect(f.drill(), "", "")
	if got.SnapshotID != made.SnapshotID || got.SizeBytes != made.SizeBytes || got.Files != made.Files {
		t.Errorf("the drill reports %+v, and the backup %+v", got, made)
	}
	if !maps.Equal(before, readTree(t, f.RepositoryDir)) {
		t.Error("the drill has changed the repository")
	}
}

func TestDrillNamesEachFault(t *testing.T) {
	source := newFixture(t)
	// The last directory holds no bytes, so its loss does not change the snapshot's size.
	tree{"zone/empty": ""}.write(t, source.WorldDir)
	made := source.backUp()
	snapshotFile := func(f *fixture) string { return filepath.Join(f.RepositoryDir, "snapshots", made.SnapshotID) }
	const repair = "restic check --read-data"
	for name, test := range map[string]struct {
		arrange     func(*fixture)
		want        job.Failure
		wantMessage string
	}{
		"a flipped byte in a file": {func(f *fixture) {
			f.flipByte(f.locateBlob(fmt.Sprintf("%x", sha256.Sum256([]byte("chunks")))))
			must(f.t, f.plainRestic("check").Run())
		}, job.RepositoryDamaged, `at "world/region/r.0.0.mca"`},
		"a flipped byte in a directory":  {func(f *fixture) { f.flipByte(f.locateBlob(f.lastDirectoryOf(made.SnapshotID))) }, job.RepositoryDamaged, repair},
		"a flipped byte in the snapshot": {func(f *fixture) { f.flipByte(snapshotFile(f), 40) }, job.RepositoryDamaged, repair},
		"a flipped byte in the index":    {func(f *fixture) { f.flipByte(filepath.Join(f.RepositoryDir, "index", f.ids("index")[0]), 40) }, job.RepositoryDamaged, repair},
		"a lost index":                   {func(f *fixture) { must(f.t, os.RemoveAll(filepath.Join(f.RepositoryDir, "index"))) }, job.RepositoryDamaged, repair},
		"a lost pack":                    {func(f *fixture) { must(f.t, os.Remove(f.packOf("level"))) }, job.RepositoryDamaged, repair},
		"a short pack": {func(f *fixture) {
			if version, _ := f.plainRestic("version").Output(); bytes.HasPrefix(version, []byte("restic 0.14")) {
				f.t.Skip("restic 0.14 retries for most of a minute")
			}
			f.rewrite(f.packOf("chunks"), func(pack []byte) []byte { return pack[:10] })
		}, job.RepositoryDamaged, repair},
		"a lost snapshot":                  {func(f *fixture) { must(f.t, os.Remove(snapshotFile(f))) }, job.VerificationFailed, "no longer in the repository"},
		"an older state of the repository": {func(f *fixture) { f.Spec.LastBackup = made.SnapshotTime.Add(time.Hour) }, job.VerificationFailed, "no longer in the repository"},
		"less than the receipt says":       {func(f *fixture) { f.addEarlierBackup("bytes=25") }, job.VerificationFailed, "has 18 bytes, but had 25 when it was made"},
		"a snapshot without a world": {func(f *fixture) {
			withOnly(tree{"server.properties": "a"})(f)
			f.addEarlierBackup("bytes=1")
		}, job.VerificationFailed, "server.dataDir"},
		"a small storage.size": {func(f *fixture) { f.Spec.CapacityBytes = 17 }, job.ClaimTooSmall, "is intact"},
		"no snapshot yet":      {func(f *fixture) { f.Spec.World.Ordinal = new(int32(1)) }, job.SnapshotNotFound, "no snapshot of games/smp/1 yet. Back up"},
		"no repository yet":    {func(f *fixture) { f.RepositoryDir = f.t.TempDir() }, job.RepositoryNotFound, "make a backup"},
		"an unreachable repository": {func(f *fixture) {
			f.Spec.RepositoryOnClaim, f.Limits.Connect = false, 200*time.Millisecond
			f.setenv(locationVariable, "rest:http://"+loopback.Address())
		}, job.RepositoryUnreachable, "cannot be reached"},
		"a restore without files": {func(f *fixture) { f.setenv("BEFORE_COMMAND", `[ "$1" != restore ] || exit 0`) }, job.ResticFailed, "only 0 of 4 files"},
		"a full node": {func(f *fixture) {
			f.setenv("BEFORE_COMMAND", `[ "$1" != restore ] || { echo "write: no space left on device" >&2; exit 1; }`)
		}, job.Interrupted, "Free space on its node"},
		"a killed restic": {func(f *fixture) { f.setenv("BEFORE_COMMAND", `[ "$1" != restore ] || kill -9 $$`) }, job.ResticFailed, "enough memory"},
	} {
		t.Run(name, func(t *testing.T) {
			f := cloneOf(t, source)
			test.arrange(f)
			f.expect(f.drill(), test.want, test.wantMessage)
		})
	}
}

func TestDrillStartsAgainIfAPruneRemovesItsSnapshot(t *testing.T) {
	f := newFixture(t)
	f.backUp()
	next := *f
	next.RepositoryDir, next.ScratchDir = t.TempDir(), t.TempDir()
	must(t, os.CopyFS(next.RepositoryDir, os.DirFS(f.RepositoryDir)))
	tree{"world/level.dat": "newer"}.write(t, f.WorldDir)
	next.Spec.Keep = 1
	made := next.backUp()
	// The repository changes to the state after that backup when the drill begins to read files.
	f.setenv("BEFORE_COMMAND", fmt.Sprintf(`if [ "$1 $3" = "restore --json" ] && [ -d %[2]q ]; then rm -rf %[1]q; mv %[2]q %[1]q; fi`, f.RepositoryDir, next.RepositoryDir))
	if got := f.expect(f.drill(), "", ""); got.SnapshotID != made.SnapshotID || !strings.Contains(f.log.String(), "Starting again") {
		t.Errorf("the drill has read %s, want %s in a second attempt; log:\n%s", got.SnapshotID, made.SnapshotID, f.log)
	}
}

func TestDrillHasNoResultIfEachAttemptMeetsAPrune(t *testing.T) {
	f := newFixture(t)
	f.backUp()
	f.setenv("BEFORE_COMMAND", `if [ "$1 $3" = "restore --json" ]; then "$REAL_RESTIC" rebuild-index --read-all-packs >/dev/null 2>&1; echo "id 1 not found in repository" >&2; exit 1; fi`)
	f.expect(f.drill(), job.Interrupted, "has no result")
}
