// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// endlessCopy replaces a copy with one that holds its lock and never gets its input.
const endlessCopy = `mkfifo "$TMPDIR/input"; exec "$REAL_RESTIC" backup --stdin 0<>"$TMPDIR/input"`

func TestBackupCreatesRepositoryAndRestoreReturnsTheFiles(t *testing.T) {
	f := newFixture(t)
	f.RepositoryDir = t.TempDir()
	want := maps.Clone(smallWorld)
	want["link"], want["plugins/cache/kept"], want["keep.jar"] = "-> world", "", "jar"
	tree{"link": "-> world", "plugins/cache/kept": "", "keep.jar": "jar"}.write(t, f.WorldDir)
	tree{"lost+found/a": "a", "cache/b": "b", "plugins/c.jar": "c"}.write(t, f.WorldDir)
	// The last pattern matches the path of the mount, but no file of the world.
	f.Spec.Exclude = []string{"/cache", "*.jar", "!keep.jar", "world/server.properties"}
	// Since 0.17, restic would list only the snapshots of this host.
	f.setenv("RESTIC_HOST", "another-tool")
	calls := f.startAgent(grantAll)

	made := f.backUp()
	if got := strings.Replace(calls.String(), "PUT ", "", 1); got != "POST DELETE " {
		t.Errorf("the agent got %s, want one pause", calls)
	}
	if len(made.SnapshotID) != 64 || made.Files != 5 || made.SizeBytes != 21 || made.AddedBytes == 0 {
		t.Errorf("result = %+v, want a full ID, 5 files and 21 bytes", made)
	}
	restored, got := f.restore()
	// Only a backup reports these.
	made.AddedBytes, made.Content = 0, worldmark.Content{}
	if diff := cmp.Diff(made, restored) + cmp.Diff(want, got); diff != "" {
		t.Errorf("restore (-want +got):\n%s", diff)
	}
}

func TestCopyWithBrokenPauseIsNeverTheNewestAndIsRemoved(t *testing.T) {
	f := newFixture(t)
	good := f.backUp()
	tree{"world/level.dat": "torn"}.write(t, f.WorldDir)
	f.startAgent(refuse(http.MethodDelete, http.StatusGone))
	f.expect(Backup(t.Context(), f.Config), job.AutosaveNotPaused, "the agent's reason")
	torn := f.worldSnapshots().filter(func(s snapshot) bool { return s.ID != good.SnapshotID })
	if len(torn) != 1 {
		t.Fatalf("new snapshots = %v, want one without a receipt", torn)
	}
	if result, files := f.restore(); result.SnapshotID != good.SnapshotID || !maps.Equal(files, smallWorld) {
		t.Errorf("restored %+v with %v, want the good snapshot", result, files)
	}
	f.Spec.SnapshotID = torn[0].ID[:8]
	result, _ := f.restore()
	f.expect(result, "", "may be inconsistent")

	f.Spec.Agent, f.Spec.Keep = nil, 2
	f.backUp()
	if ids := f.ids("snapshots"); len(ids) != 4 || !slices.Contains(ids, good.SnapshotID) {
		t.Errorf("snapshots = %v, want two good ones with their receipts", ids)
	}
}

func TestCopyIsRepeatedIfTheGameTurnsAutosaveOn(t *testing.T) {
	f := newFixture(t)
	var releases atomic.Int32
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodDelete && releases.Add(1) <= maxPauses+1 {
			w.Header().Set("Retry-After", "0")
			w.WriteHeader(http.StatusGone)
			return
		}
		w.WriteHeader(http.StatusNoContent)
	}))
	defer agent.Close()
	f.Spec.Agent = &job.Agent{Address: agent.Listener.Addr().String(), Token: "token"}
	f.expect(Backup(t.Context(), f.Config), job.AutosaveNotPaused, "does not count")
	if releases.Load() != maxPauses {
		t.Errorf("the backup gave up after %d pauses, want %d", releases.Load(), maxPauses)
	}
	good := f.backUp()
	if result, _ := f.restore(); result.SnapshotID != good.SnapshotID || releases.Load() != maxPauses+2 {
		t.Errorf("restored %+v after %d pauses, want the second copy of the second backup", result, releases.Load())
	}
}

func TestBrokenPauseEndsTheCopyAndItsLock(t *testing.T) {
	f := newFixture(t)
	f.setenv("BEFORE_COPY", endlessCopy)
	f.startAgent(func(method string) int {
		if method == http.MethodPut && len(f.ids("locks")) > 0 {
			return http.StatusGone
		}
		return http.StatusNoContent
	})
	f.expect(Backup(t.Context(), f.Config), job.AutosaveNotPaused, "does not count")
	if locks := f.ids("locks"); len(locks) > 0 {
		t.Errorf("locks = %v, want none", locks)
	}
}

func TestInterruptionReleasesThePauseAndTheLock(t *testing.T) {
	f := newFixture(t)
	f.setenv("BEFORE_COPY", endlessCopy)
	calls := f.startAgent(grantAll)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	result := f.startBackup(ctx)
	f.eventually("restic copies", func() bool { return strings.Contains(calls.String(), "PUT") && len(f.ids("locks")) > 0 })
	cancel()
	f.expect(<-result, job.Interrupted, "Try again")
	if locks := f.ids("locks"); len(locks) > 0 || !strings.HasSuffix(calls.String(), "DELETE ") {
		t.Errorf("locks = %v and the agent got %s, want no lock and a release", locks, calls)
	}
}

func TestBackupWaitsForBusyAgentAndSurvivesUnconfirmedRequests(t *testing.T) {
	f := newFixture(t)
	var begins, releases atomic.Int32
	f.startAgent(func(method string) int {
		switch {
		case method == http.MethodPost:
			return []int{http.StatusConflict, http.StatusServiceUnavailable, http.StatusNoContent}[begins.Add(1)-1]
		case method == http.MethodDelete && releases.Add(1) > 1:
			return http.StatusNoContent
		}
		return http.StatusServiceUnavailable
	})
	f.backUp()
	if begins.Load() != 3 || releases.Load() != 2 {
		t.Errorf("%d begins and %d releases, want 3 and 2", begins.Load(), releases.Load())
	}
}

func TestFilesThatChangeAreCopiedAgain(t *testing.T) {
	for name, test := range map[string]struct {
		change, wantWarning string
		wantPasses          int
	}{
		"once":            {`[ -e player.dat ] || echo new >player.dat`, "", 2},
		"always":          {`echo more >>player.dat`, "may be inconsistent: player.dat (1 in all)", maxPasses},
		"no terrain":      {`mkdir -p poi; echo more >>poi/r.0.0.mca; touch world/region/r.1.0.mca`, "poi/r.0.0.mca, world/region/r.1.0.mca", maxPasses},
		"a log":           {`mkdir -p logs; echo more >>logs/latest.log`, "", 1},
		"an excluded one": {`echo more >>world/map.png`, "", 1},
		"a temporary one": {`echo more >>world/profile.jfr.tmp`, "", 1},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.Spec.Exclude = []string{"*.png"}
			f.setenv("BEFORE_COPY", `printf x >>"$TMPDIR/passes"; `+test.change)
			f.expect(Backup(t.Context(), f.Config), "", test.wantWarning)
			if passes, _ := os.ReadFile(filepath.Join(f.ScratchDir, "passes")); len(passes) != test.wantPasses {
				t.Errorf("%d passes, want %d", len(passes), test.wantPasses)
			}
			if ids := f.ids("snapshots"); len(ids) != 2 {
				t.Errorf("snapshots = %v, want the last pass and its receipt", ids)
			}
		})
	}
}

func TestCopyOfChangingTerrainDoesNotCount(t *testing.T) {
	f := newFixture(t)
	f.setenv("BEFORE_COPY", `echo more >>world/region/r.0.0.mca`)
	f.expect(Backup(t.Context(), f.Config), job.AutosaveNotPaused, "world/region/r.0.0.mca kept changing")
	if all := f.allSnapshots(); len(all) != maxPasses+1 || len(all.filter(func(s snapshot) bool { return s.incomplete })) != len(all) {
		t.Errorf("snapshots = %v, want an incomplete one for each pass, a failure record and no receipt", all)
	}
}

func TestIncompleteCopyDoesNotCount(t *testing.T) {
	f := newFixture(t)
	f.setenv("BEFORE_COPY", `"$REAL_RESTIC" "$@"; echo "error: read /world/a: input/output error" >&2; exit 3`)
	f.expect(Backup(t.Context(), f.Config), job.WorldUnreadable, "/world/a")
	result, _ := f.restore()
	f.expect(result, job.SnapshotNotFound, "no good snapshots")
}

func TestManyChangesAreUploadedBeforeThePause(t *testing.T) {
	f := newFixture(t)
	f.Limits.WarmUpBytes = 1
	var uploaded atomic.Int32
	f.startAgent(func(method string) int {
		if method == http.MethodPost {
			uploaded.Store(int32(len(f.ids("snapshots"))))
		}
		return http.StatusNoContent
	})
	f.backUp()
	if uploaded.Load() != 1 || len(f.ids("snapshots")) != 2 {
		t.Errorf("%d snapshots before the pause and %v at the end, want 1 and 2", uploaded.Load(), f.ids("snapshots"))
	}
}

func TestLiveLockStaysAndOnlyPostponesRetention(t *testing.T) {
	f := newFixture(t)
	f.Spec.Keep = 1
	first := f.backUp()
	kill := f.holdLock("backup", "--stdin")
	if result := f.expect(Backup(t.Context(), f.Config), "", "Removing old snapshots failed"); len(result.Removed) > 0 {
		t.Errorf("removed = %v, want none", result.Removed)
	}
	if len(f.ids("locks")) != 1 || len(f.ids("snapshots")) != 4 {
		t.Fatalf("locks = %v, snapshots = %v, want the live lock and both backups", f.ids("locks"), f.ids("snapshots"))
	}
	kill()
	last := f.backUp()
	if ids := f.ids("snapshots"); len(ids) != 2 || !slices.Contains(ids, last.SnapshotID) {
		t.Errorf("snapshots = %v, want only the last backup", ids)
	}
	if len(last.Removed) != 2 || last.Removed[1] != first.SnapshotID[:8] {
		t.Errorf("removed = %v, want the second backup and %.8s", last.Removed, first.SnapshotID)
	}
}

func TestBackupWaitsForExclusiveLockWithAutosaveOn(t *testing.T) {
	f := newFixture(t)
	calls := f.startAgent(grantAll)
	kill := f.holdLock("key", "passwd")
	impatient := f.Config
	impatient.Limits.Lock = 0
	f.expect(Backup(t.Context(), impatient), job.RepositoryLocked, "restic unlock")
	if calls.String() != "" {
		t.Errorf("the agent got %s while the repository was locked", calls)
	}
	kill()
	f.backUp()
}

func TestKeysOfLostInitializationsAreRemoved(t *testing.T) {
	f := newFixture(t)
	own := f.ids("keys")
	key, err := os.ReadFile("testdata/foreign-key.json")
	must(t, err)
	// restic tries the keys in the order of the directory, which depends on the file system. With
	// keys that are older and newer than the right one, it usually meets a foreign key first.
	ownKey := readTree(t, filepath.Join(f.RepositoryDir, "keys"))
	must(t, os.Remove(filepath.Join(f.RepositoryDir, "keys", own[0])))
	for i := range 3 {
		if i == 1 {
			ownKey.write(t, filepath.Join(f.RepositoryDir, "keys"))
		}
		key = append(key, ' ')
		tree{fmt.Sprintf("keys/%x", sha256.Sum256(key)): string(key)}.write(t, f.RepositoryDir)
	}
	f.backUp()
	if got := f.ids("keys"); !slices.Equal(got, own) {
		t.Errorf("keys = %v, want %v", got, own)
	}
}

// withOnly replaces the world's files.
func withOnly(files tree) func(*fixture) {
	return func(f *fixture) {
		f.WorldDir = f.t.TempDir()
		files.write(f.t, f.WorldDir)
	}
}

func TestBackupExplainsFailures(t *testing.T) {
	// onServer puts the repository on a REST server that answers every request with status.
	onServer := func(status int) func(*fixture) {
		return func(f *fixture) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
			f.t.Cleanup(server.Close)
			if status == http.StatusServiceUnavailable {
				f.Limits.Connect = time.Second
			}
			f.Spec.RepositoryOnClaim = false
			f.setenv("RESTIC_REPOSITORY", "rest:http://someone:hunter2@"+server.Listener.Addr().String()+"/private-path")
		}
	}
	// withoutProgram names a location that needs a program, which restic does not find.
	withoutProgram := func(location string) func(*fixture) {
		return func(f *fixture) {
			f.Spec.RepositoryOnClaim = false
			f.setenv("RESTIC_REPOSITORY", location)
			f.setenv("PATH", f.ScratchDir)
		}
	}
	withAgent := func(status int) func(*fixture) {
		return func(f *fixture) {
			f.Limits.Agent, f.Limits.OtherBackup = 0, 0
			f.startAgent(refuse(http.MethodPost, status))
		}
	}
	for name, test := range map[string]struct {
		arrange     func(*fixture)
		want        job.Failure
		wantMessage string
	}{
		"no password":      {func(f *fixture) { f.setenv("RESTIC_PASSWORD", "") }, job.RepositoryNotConfigured, "RESTIC_PASSWORD"},
		"a wrong password": {func(f *fixture) { f.setenv("RESTIC_PASSWORD", "hunter2") }, job.WrongPassword, "RESTIC_PASSWORD"},
		"a directory in the pod": {func(f *fixture) {
			f.Spec.RepositoryOnClaim = false
			f.setenv("RESTIC_REPOSITORY", f.RepositoryDir)
		}, job.RepositoryNotConfigured, "RESTIC_REPOSITORY"},
		"rclone in the default image": {withoutProgram("rclone:remote:private-path"), job.ResticFailed, "needs a repository.image"},
		"sftp in the default image":   {withoutProgram("sftp:someone@127.0.0.1:/private-path"), job.ResticFailed, "needs a repository.image"},
		"a CA that is no certificate": {func(f *fixture) { f.setenv("RESTIC_CACERT", "/hunter2.pem") }, job.RepositoryNotConfigured, "PEM"},
		"wrong credentials":           {onServer(http.StatusUnauthorized), job.RepositoryAccessDenied, "credentials"},
		"an unavailable server":       {onServer(http.StatusServiceUnavailable), job.RepositoryUnreachable, "NetworkPolicies"},
		"an empty world":              {withOnly(tree{"lost+found/a": "a"}), job.WorldEmpty, "no files"},
		"a world that is elsewhere":   {withOnly(tree{"server.properties": "a", "config/paper-global.yml": "a"}), job.WorldEmpty, "server.dataDir"},
		"only a link":                 {withOnly(tree{"maps": "-> /elsewhere"}), job.WorldUnreadable, "no files"},
		"everything excluded":         {func(f *fixture) { f.Spec.Exclude = []string{"*"} }, job.WorldUnreadable, "no files"},
		"a released agent":            {withAgent(http.StatusNotFound), job.AutosaveNotPaused, "Restart the server to update its agent"},
		"another pod's agent":         {withAgent(http.StatusForbidden), job.AutosaveNotPaused, "token"},
		"a game without controls":     {withAgent(http.StatusServiceUnavailable), job.AutosaveNotPaused, "the agent's reason"},
		"a lasting other backup":      {withAgent(http.StatusConflict), job.AutosaveNotPaused, "the agent's reason"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			test.arrange(f)
			result := f.expect(Backup(t.Context(), f.Config), test.want, test.wantMessage)
			for _, secret := range []string{password, "hunter2", "someone", "private-path"} {
				if text := result.Message + f.log.String(); strings.Contains(text, secret) {
					t.Errorf("%q appears in:\n%s", secret, text)
				}
			}
			if ids := f.ids("snapshots"); len(ids) > 0 {
				t.Errorf("snapshots = %v, want none", ids)
			}
		})
	}
}
