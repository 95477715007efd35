// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// A process that lives stands for one in another pod, because restic does not find its lock stale either.
func TestOnlyTheAbandonedLockOfAnEndedPodIsRemoved(t *testing.T) {
	host, err := os.Hostname()
	must(t, err)
	for name, test := range map[string]struct {
		ended   string
		renewal time.Duration
		want    job.Failure
	}{
		"its pod has ended":   {host, 0, ""},
		"it is another pod's": {"backup-other", 0, job.RepositoryLocked},
		"it may be renewed":   {host, time.Hour, job.RepositoryLocked},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.holdLock("key", "passwd")
			f.Spec.EndedPods, f.Limits.Renewal, f.Limits.Lock = []string{test.ended}, test.renewal, 0
			if got := Backup(t.Context(), f.Config); got.Failure != test.want || (len(f.ids("locks")) == 0) != (test.want == "") {
				t.Errorf("result = %+v and locks = %v, want failure %q; log:\n%s", got, f.ids("locks"), test.want, f.log)
			}
		})
	}
}

func TestLockOfAKilledPruneIsRemovedByItsOwnPod(t *testing.T) {
	f := newFixture(t)
	f.Spec.Keep = 1
	f.backUp()
	f.setenv("BEFORE_COMMAND", `if [ "$1" = forget ]; then
		mkfifo "$TMPDIR/input"; "$REAL_RESTIC" key passwd <>"$TMPDIR/input" &
		until [ -n "$(ls "$RESTIC_REPOSITORY/locks" | grep -v tmp)" ]; do sleep 0.05; done
		kill -9 $!; wait; exit 137
	fi`)
	f.expect(Backup(t.Context(), f.Config), "", "Removing old snapshots failed")
	if locks := f.ids("locks"); len(locks) > 0 {
		t.Errorf("locks = %v, want none", locks)
	}
}

func TestMarkerExistsWhileABackupWaitsForALock(t *testing.T) {
	f := newFixture(t)
	isMarked := func() bool {
		_, err := os.Stat(filepath.Join(f.ScratchDir, job.LockMarker))
		return err == nil
	}
	f.setenv("BEFORE_COPY", `[ ! -e "$TMPDIR/`+job.LockMarker+`" ] || exit 1`)
	kill := f.holdLock("key", "passwd")
	result := f.startBackup(t.Context())
	f.eventually("the marker exists", isMarked)
	kill()
	f.expect(<-result, "", "")
}
