// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"archive/tar"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/cli/await"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// cleanupTimeout limits the deletion of the Restore after an interruption.
const cleanupTimeout = 10 * time.Second

// receiver reads the archive with the files of a Restore's spec.paths.
type receiver func(*tar.Reader) error

// readFiles gets files from the pod of a Restore. The manager creates that pod, so the caller needs
// no right to the repository's Secret.
func (f *follower) readFiles(ctx context.Context, restore *v1alpha1.Restore, receive receiver) error {
	// An older manager ignores the paths, and must not create a claim.
	restore.Spec.Drill = new(true)
	if err := f.Client.Create(ctx, restore, strict); err != nil {
		return fmt.Errorf("creating the Restore: %w", explainRefusal(err))
	}
	defer f.discard(ctx, restore)
	return f.awaitFiles(ctx, restore, receive)
}

// discard deletes a Restore that serves only this command, even after Ctrl-C. If it stays, its pod ends by itself.
func (f *follower) discard(ctx context.Context, restore *v1alpha1.Restore) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
	defer cancel()
	_ = f.Client.Delete(ctx, restore)
}

// awaitFiles asks for the files until the Restore ends. Its pod may not listen yet, and only its status
// says why it has sent nothing.
func (f *follower) awaitFiles(ctx context.Context, restore *v1alpha1.Restore, receive receiver) error {
	run, missing := restoreRun(restore), errors.New("the pod did not send a file")
	var fatal error
	err := f.Follow(ctx, await.Task{
		Started: f.started, Reacted: func() bool { return *run.phase != "" },
		Poll: func(ctx context.Context) (bool, error) {
			if fatal = f.poll(ctx, run); fatal == nil && missing != nil && *run.phase == v1alpha1.RunRunning {
				if missing = f.download(ctx, restore, receive); isFinal(missing) {
					fatal = missing
				}
			}
			return run.phase.Ended(), fatal
		},
	})
	switch {
	case err == nil:
		return outcomeOf(run, missing)
	case fatal != nil, errors.Is(err, await.ErrNoManager):
		return err
	}
	return errCut
}

var errCut = errors.New("the copy was interrupted or timed out; no partial files were left on this machine")

// outcomeOf adds the download's error only if the pod cannot know the cause.
func outcomeOf(run *run, missing error) error {
	if ended := apimeta.FindStatusCondition(*run.conditions, v1alpha1.ConditionSucceeded); ended != nil && ended.Reason == v1alpha1.ReasonInterrupted {
		return errors.Join(run.failure(), missing)
	}
	return cmp.Or(run.failure(), missing)
}

// errStream marks a failure of the connection or of the pod, unlike one of the local disk.
var errStream = errors.New("reading the files from the pod")

// isFinal reports whether waiting for the Restore would neither explain an error nor end it.
func isFinal(err error) bool {
	return err != nil && (!errors.Is(err, errStream) || strings.Contains(err.Error(), " is forbidden: "))
}

// download returns when it has all files. The end of the input then lets the pod end.
func (f *follower) download(ctx context.Context, restore *v1alpha1.Restore, receive receiver) error {
	archive, output := io.Pipe()
	input, done := io.Pipe()
	defer func() { _ = done.Close() }()
	defer context.AfterFunc(ctx, func() { _ = output.CloseWithError(errStream) })()
	process := podexec.Process{
		Pod: restore.Status.PodName, Container: naming.ContainerRestic, Stdin: input, Stdout: output, Stderr: io.Discard,
		Command: []string{path.Join(serverspec.ProgramDir, "agent"), job.CommandDrill, "--" + job.FetchFlag},
	}
	go func() {
		err := podexec.NewRunner(f.Client)(ctx, process)
		_ = output.CloseWithError(fmt.Errorf("%w: %w", errStream, cmp.Or(podexec.Explain(err), io.ErrUnexpectedEOF)))
	}()
	defer func() { _ = archive.Close() }()
	return receive(tar.NewReader(archive))
}
