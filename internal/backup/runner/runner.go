// SPDX-License-Identifier: Apache-2.0

// Package runner makes one backup or one restore with restic. It runs in the pod of a Backup or a
// Restore. docs/concepts/backups.md describes what it keeps in the repository.
package runner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/backup/restic"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

// Config describes one run.
type Config struct {
	Spec job.Spec
	// The directories are absolute paths.
	WorldDir, RepositoryDir, ScratchDir, RulesDir string
	// Environment holds the variables of the Secret, like os.Environ.
	Environment []string
	// Output receives the progress, as lines for people.
	Output io.Writer
	Clock  clock.WithTicker
	Limits Limits
	// Measure replaces volume.Measure, unless it is nil.
	Measure func(directory string) volume.Space
}

// Limits bound the waits of a run.
type Limits struct {
	// Interval is the time between two progress lines, renewals of the pause, or attempts.
	Interval time.Duration
	// Connect limits the first contact with the repository, and Agent that with the agent.
	Connect, Agent time.Duration
	// Request limits the retries of a later request to the repository.
	Request time.Duration
	// Lock limits the wait for an exclusive lock to go away. It is longer than the 30 minutes after
	// which restic regards a lock as stale (internal/restic/lock.go).
	Lock time.Duration
	// ShortLock limits the wait for a lock if the run can succeed without it.
	ShortLock time.Duration
	// Renewal is the time within which a running restic renews its lock. It does so every five minutes
	// (internal/repository/lock.go).
	Renewal time.Duration
	// OtherBackup limits the wait for another backup to end.
	OtherBackup time.Duration
	// Client limits the wait for the client that fetches files, at the start and for each write.
	Client time.Duration
	// Settle is the time that other runs get to finish initializing the same repository.
	Settle time.Duration
	// WarmUpBytes is the size of all files from which a pass runs before autosave is paused. Copying less
	// takes about as long as starting restic.
	WarmUpBytes int64
	// ManyFiles is the number of files from which a backup names the folder with most of them.
	ManyFiles int64
	// BatchBytes limits the files that a drill has on disk at a time.
	BatchBytes int64
}

// DefaultLimits returns the limits in a pod.
func DefaultLimits() Limits {
	pause := job.DefaultPauseLimits
	return Limits{
		Interval: pause.Interval, Connect: 30 * time.Second, Agent: pause.Agent, Request: 2 * time.Minute,
		Lock: 35 * time.Minute, ShortLock: 10 * time.Second, Renewal: 6 * time.Minute, OtherBackup: pause.OtherPause,
		Client: 2 * time.Minute, Settle: 5 * time.Second, WarmUpBytes: 4 << 20, ManyFiles: 100_000, BatchBytes: 512 << 20,
	}
}

// unlockTimeout limits the removal of the run's own lock after an interruption.
const unlockTimeout = 10 * time.Second

// run is the state of one backup, restore or drill.
type run struct {
	Config

	restic   restic.Client
	progress *progress
	warnings []string
	// repositoryID is set once the repository has been opened.
	repositoryID string
	// lost is set once the run has read the whole list of snapshots.
	lost job.Marks
	// mayHoldLock is set once a command that locks the repository has failed.
	mayHoldLock bool
}

// execute runs work, and turns its outcome into a result.
func execute(ctx context.Context, cfg Config, work func(*run, context.Context) (job.Result, error)) job.Result {
	r := &run{Config: cfg, progress: startProgress(cfg)}
	var result job.Result
	err := r.configure()
	if err == nil {
		result, err = work(r, ctx)
	}
	switch {
	case err == nil:
		result.Message = strings.Join(r.warnings, " ")
	case ctx.Err() != nil:
		result = job.Result{Failure: job.Interrupted, Message: "The pod was stopped before it had finished. Try again."}
	default:
		result = r.describe(err)
	}
	if r.mayHoldLock {
		// restic leaves its lock if it is killed, and sometimes if it is interrupted. Only this host can
		// tell that the lock is stale.
		unlockCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), unlockTimeout)
		defer cancel()
		_, _ = r.command(unlockCtx, "unlock")
	}
	result.Message, result.RepositoryID, result.Lost = fitMessage(result.Message), r.repositoryID, r.lost
	r.progress.finish(result)
	return result
}

// warn adds a sentence to the message of a run that succeeds.
func (r *run) warn(format string, args ...any) {
	if warning := fmt.Sprintf(format, args...); !slices.Contains(r.warnings, warning) {
		r.warnings = append(r.warnings, warning)
	}
}

func (r *run) command(ctx context.Context, args ...string) ([]byte, error) {
	return r.restic.Run(ctx, restic.Command{Args: args})
}

// ifSupported returns a flag with its values, or nothing if this version of restic lacks it.
func (r *run) ifSupported(ctx context.Context, command string, flag ...string) []string {
	if help, _ := r.command(ctx, command, "--help"); strings.Contains(string(help), flag[0]) {
		return flag
	}
	return nil
}

// resticError returns the details of an error of restic. They are empty for other errors.
func resticError(err error) restic.Error {
	if details, ok := errors.AsType[*restic.Error](err); ok {
		return *details
	}
	return restic.Error{}
}

func failureOf(err error) job.Failure { return resticError(err).Failure }
