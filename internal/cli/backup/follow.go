// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/await"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// logLines is the number of a pod's newest lines that each poll reads.
const logLines int64 = 20

// run is a Backup or a Restore. The pointers lead into the status of its object.
type run struct {
	kind       string
	object     client.Object
	phase      *v1alpha1.RunPhase
	conditions *[]metav1.Condition
	// podLabel is the label that holds the run's name on its pod.
	podLabel string

	// shown is the last state that was printed.
	shown string
	// lastLine is the newest log line that was read, and logged is its time.
	lastLine string
	logged   time.Time
}

func backupRun(b *v1alpha1.Backup) *run {
	return &run{kind: "Backup", object: b, phase: &b.Status.Phase, conditions: &b.Status.Conditions, podLabel: naming.LabelBackup}
}

func restoreRun(r *v1alpha1.Restore) *run {
	return &run{kind: "Restore", object: r, phase: &r.Status.Phase, conditions: &r.Status.Conditions, podLabel: naming.LabelRestore}
}

func drillRun(d *v1alpha1.Restore) *run {
	r := restoreRun(d)
	r.podLabel = naming.LabelDrill
	return r
}

func (r *run) String() string {
	if r.podLabel == naming.LabelDrill {
		return "drill " + r.object.GetName()
	}
	return r.kind + " " + r.object.GetName()
}

// failure returns the cause of a failed run, or nil.
func (r *run) failure() error {
	if *r.phase != v1alpha1.RunFailed {
		return nil
	}
	return fmt.Errorf("%s failed: %s", r, explain(*r.conditions))
}

// explain returns the reason and the message of the condition Succeeded.
func explain(conditions []metav1.Condition) string {
	condition := apimeta.FindStatusCondition(conditions, v1alpha1.ConditionSucceeded)
	if condition == nil {
		return ""
	}
	return terminal.Clean(condition.Reason + ": " + condition.Message)
}

// follower waits for runs, and prints their progress to stderr.
type follower struct {
	await.Command

	started time.Time
	// logsDenied is true if the caller may not read pods or their logs.
	logsDenied bool
	// onlyWaits is true for a run whose progress and result would only distract.
	onlyWaits bool
}

// connect also starts the time of --timeout.
func (f *follower) connect(connection *cluster.Connection) error {
	err := f.Connect(connection)
	f.started = time.Now()
	return err
}

// command returns a kubectl command line for the caller's namespace.
func (f *follower) command(arguments string) string {
	return cluster.HintsOf(f.Cmd.Flags()).Command(f.Client.Namespace, arguments)
}

// hint returns a command line of the plugin for the caller's namespace.
func (f *follower) hint(args []string) string { return cluster.HintsOf(f.Cmd.Flags()).Line(args) }

// follow updates a run's object until the run has ended. It returns an error only if it stops earlier.
func (f *follower) follow(ctx context.Context, r *run) error {
	return f.FollowAccepted(ctx, await.Task{
		Name: r.String(), Started: f.started,
		Watch: f.command(fmt.Sprintf("get mc%s %s --watch", strings.ToLower(r.kind), r.object.GetName())),
		Poll: func(ctx context.Context) (bool, error) {
			err := f.poll(ctx, r)
			return r.phase.Ended(), err
		},
		Reacted: func() bool { return *r.phase != "" },
	})
}

// followAll waits for one run after the other, and calls succeeded with the index of each that does. A
// failed run does not end the wait for the rest.
func (f *follower) followAll(ctx context.Context, runs []*run, succeeded func(int)) error {
	if !f.Wait {
		return nil
	}
	var failures []error
	for i, r := range runs {
		if err := f.follow(ctx, r); err != nil {
			return errors.Join(append(failures, err)...)
		}
		if err := r.failure(); err != nil {
			failures = append(failures, err)
		} else {
			succeeded(i)
		}
	}
	return errors.Join(failures...)
}

// poll reads a run once, and prints what is new. It returns only errors that another poll would repeat.
func (f *follower) poll(ctx context.Context, r *run) error {
	err := f.Client.Get(ctx, client.ObjectKeyFromObject(r.object), r.object)
	switch {
	case apierrors.IsNotFound(err):
		return fmt.Errorf("%s was deleted before it ended", r)
	case apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err):
		return fmt.Errorf("%w; %s continues", err, r)
	case err == nil && f.onlyWaits:
		if state := explain(*r.conditions); *r.phase == v1alpha1.RunPending && !strings.HasPrefix(state, v1alpha1.ReasonPodStarting) {
			f.show(r, state)
		}
	case err == nil:
		// The message of a success may hold a warning. That of a failure becomes the command's error.
		if *r.phase != v1alpha1.RunFailed {
			f.show(r, cluster.HintsOf(f.Cmd.Flags()).Complete(explain(*r.conditions)))
		}
		f.showLog(ctx, r)
	case ctx.Err() == nil:
		f.show(r, "Retrying after an error: "+err.Error())
	}
	return nil
}

func (f *follower) show(r *run, state string) {
	if state != "" && state != r.shown {
		f.Cmd.PrintErrln("  " + terminal.Clean(state))
	}
	r.shown = state
}

// showLog prints the new lines of the run's pod. They are an extra, so no error is reported.
func (f *follower) showLog(ctx context.Context, r *run) {
	if f.logsDenied || *r.phase != v1alpha1.RunRunning {
		return
	}
	log, err := f.readLog(ctx, r)
	f.logsDenied = apierrors.IsForbidden(err)
	for _, line := range r.newLines(log) {
		f.Cmd.PrintErrln("    " + terminal.Plain(line))
	}
}

func (f *follower) readLog(ctx context.Context, r *run) (string, error) {
	api := f.Client.Kube.CoreV1().Pods(f.Client.Namespace)
	pods, err := api.List(ctx, metav1.ListOptions{LabelSelector: r.podLabel + "=" + r.object.GetName()})
	if err != nil || len(pods.Items) == 0 {
		return "", err
	}
	// A node that does not answer must not hold up the next poll for long.
	ctx, cancel := context.WithTimeout(ctx, 10*await.PollInterval)
	defer cancel()
	log, err := api.GetLogs(pods.Items[0].Name, &corev1.PodLogOptions{Container: naming.ContainerRestic, Timestamps: true, TailLines: new(logLines)}).Do(ctx).Raw()
	return string(log), err
}

// newLines returns the lines of a log with timestamps that no earlier call returned, without the timestamps.
// It drops a line that only repeats the one before.
func (r *run) newLines(log string) []string {
	var lines []string
	before := r.logged
	for line := range strings.Lines(log) {
		stamp, text, _ := strings.Cut(strings.TrimRight(line, "\r\n"), " ")
		at, err := time.Parse(time.RFC3339Nano, stamp)
		if err != nil || !at.After(before) {
			continue
		}
		if text != r.lastLine {
			lines = append(lines, text)
		}
		r.lastLine, r.logged = text, at
	}
	return lines
}
