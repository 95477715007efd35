// SPDX-License-Identifier: Apache-2.0

// Package crashes builds the record of a group's latest crashes. The record has two parts: the facts
// in the group's status, and the games' own lines in a ConfigMap. A line can contain a password, so it
// must never get into a status, an event or the manager's log.
package crashes

import (
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/gamelog"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// maxOutput is the number of bytes to which the kubelet cuts the output in a container's status
// (kubernetes/api, core/v1, TerminationMessagePolicy).
const maxOutput = 2048

// Evidence is what is known about the runs of a server's game. Each field may be empty.
type Evidence struct {
	Pod    *corev1.Pod
	Report *agentv1alpha1.ServerReport
	// FinalOutput is the output of a game that hung until its pod was deleted.
	FinalOutput string
}

// FinalOutput returns the end of the output of a game that the kubelet has stopped. pod may be nil.
func FinalOutput(pod *corev1.Pod) string {
	if !HasExited(pod) {
		return ""
	}
	return wholeLines(Evidence{Pod: pod}.game().State.Terminated.Message)
}

// wholeLines drops a first line that the kubelet has cut. It has lost its level, so it could be chat.
func wholeLines(output string) string {
	if _, rest, _ := strings.Cut(output, "\n"); len(output) >= maxOutput && rest != "" {
		return rest
	}
	return output
}

// Record is one crash with an excerpt of the game's own text, which may be empty.
type Record struct {
	v1alpha1.Crash
	Line string
	// MayBeSlow is true for a start that has missed its deadline without a crash report or a known cause.
	// It is no crash until its server is given up.
	MayBeSlow bool
	// weight is higher for a better source of the line.
	weight int
}

// Improves reports whether r is news after an earlier record of its server. Evidence can arrive late,
// and it disappears with the pod.
func (r Record) Improves(earlier Record) bool {
	return !r.Time.Equal(&earlier.Time) || r.weight >= earlier.weight && r.Line != earlier.Line ||
		r.DownloadOutage != nil && earlier.DownloadOutage == nil
}

// CrashReported reports whether the run that exited last wrote a crash report.
func (e Evidence) CrashReported() bool {
	exit := e.lastExit()
	return exit != nil && e.ofExit(exit).report != nil
}

// RunningGameCrashed reports whether the container that still runs has written a crash report, and has not
// started the game again since.
func (e Evidence) RunningGameCrashed() bool {
	report := e.reportOfRunningContainer()
	return report != nil && report.GetRestartedAt() == nil
}

// RestartedCrash returns the time of a crash after which a script in the running container has started the
// game again, or nil.
func (e Evidence) RestartedCrash() *metav1.Time {
	report := e.reportOfRunningContainer()
	if report.GetRestartedAt() == nil {
		return nil
	}
	return new(metav1.Unix(report.GetWrittenAt().GetSeconds(), 0))
}

func (e Evidence) reportOfRunningContainer() *agentv1alpha1.GameError {
	running := e.game().State.Running
	if running == nil {
		return nil
	}
	return e.between(running.StartedAt.Time, e.gameErrors().GetCrashReport().GetWrittenAt().AsTime()).report
}

// Record returns the record for a run. It returns false for an intended stop, and for a failure that
// was not the game's, such as a missing image or a lost node.
func (e Evidence) Record(group *v1alpha1.ServerGroup, server string, run v1alpha1.GameRun) (Record, bool) {
	if run.EndedAt == nil {
		return Record{}, false
	}
	found := e.ofRun(run)
	if !found.showsCrash(run) {
		return Record{}, false
	}
	record := Record{Time: run.EndedAt.Rfc3339Copy(), Server: server, Outcome: run.Outcome, ExitCode: run.ExitCode}
	record.Line, record.weight = found.bestLine()
	switch cause := v1alpha1.CrashCause(gamelog.CauseOf(record.Line)); {
	case found.killedForMemory:
		record.Cause = v1alpha1.CrashOutOfMemory
	case found.showsOutage(run, cause):
		record.Cause, record.DownloadOutage = v1alpha1.CrashDownloadFailed, new(true)
	case !ruledOut(cause, group, run):
		record.Cause = cause
	}
	record.MayBeSlow = missedDeadline(run) && found.report == nil && record.Cause == ""
	return record, true
}

// WithOutage sets the field DownloadOutage of the run that exited last.
func (e Evidence) WithOutage(run v1alpha1.GameRun) v1alpha1.GameRun {
	if run.Outcome != v1alpha1.RunFailedStart || run.EndedAt == nil {
		return run
	}
	found := e.ofRun(run)
	if line, _ := found.bestLine(); found.showsOutage(run, v1alpha1.CrashCause(gamelog.CauseOf(line))) {
		run.DownloadOutage = new(true)
	}
	return run
}

// StartedLate reports whether a run missed its startup deadline, and then became Ready.
func StartedLate(run v1alpha1.GameRun, readySince *metav1.Time) bool {
	return missedDeadline(run) && readySince != nil && !readySince.Before(run.EndedAt)
}

func missedDeadline(run v1alpha1.GameRun) bool {
	return run.Outcome == v1alpha1.RunFailedStart && run.ExitCode == nil && run.EndedAt != nil
}

// ruledOut reports whether the spec or the run contradicts a cause.
func ruledOut(cause v1alpha1.CrashCause, group *v1alpha1.ServerGroup, run v1alpha1.GameRun) bool {
	started := run.Outcome != v1alpha1.RunFailedStart
	return (cause == v1alpha1.CrashDownloadFailed || cause == v1alpha1.CrashBrokenDataPack) && started ||
		cause == v1alpha1.CrashEULANotAccepted && (started || ptr.Deref(group.Spec.Server.AcceptEULA, false))
}

// traces is the evidence about one run.
type traces struct {
	report, log *agentv1alpha1.GameError
	// output is the end of the container's output. The kubelet keeps none after exit code 0.
	output                   string
	running, killedForMemory bool
	// lost is true if the container ended with its node.
	lost bool
}

func (t traces) showsCrash(run v1alpha1.GameRun) bool {
	switch run.Outcome {
	case v1alpha1.RunCrash, v1alpha1.RunFreeze:
		return true
	case v1alpha1.RunFailedStart:
		return run.ExitCode != nil && !t.lost || t.running
	case v1alpha1.RunUnready:
		// A thread of a mod can keep Java alive after a crash.
		return t.report != nil
	case v1alpha1.RunStop:
	}
	return false
}

// showsOutage reports whether a start has failed only because a download service was unavailable.
func (t traces) showsOutage(run v1alpha1.GameRun, cause v1alpha1.CrashCause) bool {
	switch {
	case run.Outcome != v1alpha1.RunFailedStart, t.report != nil, t.killedForMemory, cause != "" && cause != v1alpha1.CrashDownloadFailed:
		return false
	case run.ExitCode == nil:
		return gamelog.HangsInDownload(t.output)
	}
	return gamelog.ShowsOutage(t.output)
}

// bestLine returns the excerpt from the best source, and the weight of that source.
func (t traces) bestLine() (string, int) {
	withCause := func(line string) string {
		if gamelog.CauseOf(line) == "" {
			return ""
		}
		return line
	}
	reported, logged, printed := gamelog.CleanExcerpt(t.report.GetLine()), gamelog.CleanExcerpt(t.log.GetLine()), gamelog.ErrorLine(t.output)
	if gamelog.LedTo(logged, reported) {
		reported = logged
	}
	preferred, other := printed, logged
	if t.running {
		// The output of a hung game is captured when its pod stops, so it may show only errors from the shutdown.
		preferred, other = logged, printed
	}
	lines := []string{reported, withCause(logged), withCause(printed), preferred, other, gamelog.LastLines(t.output)}
	for i, line := range lines {
		if line != "" {
			return line, len(lines) - i
		}
	}
	return "", 0
}

func (e Evidence) ofRun(run v1alpha1.GameRun) traces {
	switch game, exit := e.game(), e.lastExit(); {
	case run.ExitCode != nil && exit != nil && exit.FinishedAt.Unix() == run.EndedAt.Unix():
		return e.ofExit(exit)
	case run.ExitCode == nil && game.State.Running != nil:
		found := e.between(game.State.Running.StartedAt.Time, run.EndedAt.Time)
		found.running = true
		return found
	}
	return traces{output: e.FinalOutput, running: e.FinalOutput != ""}
}

func (e Evidence) ofExit(exit *corev1.ContainerStateTerminated) traces {
	from := exit.FinishedAt.Add(-gamelog.MaxShutdown)
	if exit.StartedAt.After(from) {
		from = exit.StartedAt.Time
	}
	found := e.between(from, exit.FinishedAt.Time)
	ended := podstatus.Exit{ContainerStateTerminated: exit}
	found.output, found.killedForMemory, found.lost = wholeLines(exit.Message), ended.OutOfMemory(), ended.Lost()
	return found
}

// between returns what the agent has found in a period. A pod's status has whole seconds, and the second
// in which a run starts may be the last of the run before it.
func (e Evidence) between(from, to time.Time) traces {
	within := func(found *agentv1alpha1.GameError) *agentv1alpha1.GameError {
		if written := found.GetWrittenAt().GetSeconds(); written <= from.Unix() || written > to.Unix() {
			return nil
		}
		if restarted := found.GetRestartedAt(); restarted != nil && restarted.GetSeconds() < to.Unix() {
			// The report is about an earlier game in the same container.
			return nil
		}
		return found
	}
	all := e.gameErrors()
	return traces{report: within(all.GetCrashReport()), log: within(all.GetLog())}
}

// gameErrors prefers the termination message of an agent that has exited to its last report.
func (e Evidence) gameErrors() *agentv1alpha1.GameErrors {
	if agent := podstatus.Container(e.Pod.Status.InitContainerStatuses, naming.ContainerAgent); agent != nil && agent.State.Terminated != nil {
		var last agentv1alpha1.GameErrors
		message := strings.TrimSuffix(strings.TrimSuffix(agent.State.Terminated.Message, serverspec.StoppedByKubelet), serverspec.RoundEnded)
		err := protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal([]byte(message), &last)
		if err == nil && agent.State.Terminated.ExitCode == 0 {
			return &last
		}
	}
	return e.Report.GetGameErrors()
}

func (e Evidence) game() corev1.ContainerStatus {
	if e.Pod == nil {
		return corev1.ContainerStatus{}
	}
	return ptr.Deref(podstatus.Container(e.Pod.Status.ContainerStatuses, naming.ContainerServer), corev1.ContainerStatus{})
}

func (e Evidence) lastExit() *corev1.ContainerStateTerminated {
	exit, _ := podstatus.LastEnd(e.Pod, new(e.game()))
	return exit.ContainerStateTerminated
}
