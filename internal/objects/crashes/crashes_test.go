// SPDX-License-Identifier: Apache-2.0

package crashes

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/timestamppb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/gamelog"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

var end = metav1.Date(2026, time.March, 6, 20, 0, 0, 0, time.UTC)

func evidenceOf(state corev1.ContainerState) Evidence {
	return Evidence{Pod: &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: naming.ContainerServer, State: state}}}}}
}

func reportAt(written time.Time) *agentv1alpha1.ServerReport {
	report := &agentv1alpha1.GameError{WrittenAt: timestamppb.New(written), Line: "java.lang.OutOfMemoryError"}
	return &agentv1alpha1.ServerReport{GameErrors: &agentv1alpha1.GameErrors{CrashReport: report}}
}

func TestRecordNamesNoCauseThatIsRuledOut(t *testing.T) {
	const eula, download = "[init] [ERROR] Please accept the Minecraft EULA at", "Failed to download mojang.jar"
	for name, row := range map[string]struct {
		output, reason string
		outcome        v1alpha1.RunOutcome
		accepted       bool
		want           v1alpha1.CrashCause
	}{
		"the EULA":                {output: eula, outcome: v1alpha1.RunFailedStart, want: v1alpha1.CrashEULANotAccepted},
		"an accepted EULA":        {output: eula, outcome: v1alpha1.RunFailedStart, accepted: true},
		"a download":              {output: download, outcome: v1alpha1.RunFailedStart, want: v1alpha1.CrashDownloadFailed},
		"a download after Ready":  {output: download, outcome: v1alpha1.RunCrash},
		"the kernel's verdict":    {output: download, reason: "OOMKilled", outcome: v1alpha1.RunFailedStart, want: v1alpha1.CrashOutOfMemory},
		"code 137 alone":          {outcome: v1alpha1.RunCrash},
		"the rest of a chat line": {output: "java.lang.OutOfMemoryError" + strings.Repeat("\n", maxOutput), outcome: v1alpha1.RunCrash},
	} {
		group := &v1alpha1.ServerGroup{}
		group.Spec.Server.AcceptEULA = &row.accepted
		evidence := evidenceOf(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{FinishedAt: end, Message: row.output, Reason: row.reason}})
		got, crashed := evidence.Record(group, "hub-a", v1alpha1.GameRun{Outcome: row.outcome, EndedAt: &end, ExitCode: new(int32(137))})
		if !crashed || got.Cause != row.want {
			t.Errorf("%s: got %+v, %v, want the cause %q", name, got, crashed, row.want)
		}
	}
}

func TestCrashReportBelongsToOneRun(t *testing.T) {
	for name, row := range map[string]struct {
		ranFor, age time.Duration
		want        bool
	}{
		"in the second of the exit":  {time.Minute, -time.Second / 2, true},
		"before a long save":         {time.Hour, 2 * time.Minute, true},
		"survived":                   {time.Hour, 10 * time.Minute, false},
		"in the second of the start": {time.Minute, time.Minute - time.Second/2, false},
		"of the next run":            {time.Minute, -5 * time.Second, false},
	} {
		evidence := evidenceOf(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{StartedAt: metav1.NewTime(end.Add(-row.ranFor)), FinishedAt: end}})
		evidence.Report = reportAt(end.Add(-row.age))
		if got := evidence.CrashReported(); got != row.want {
			t.Errorf("%s: got %v, want %v", name, got, row.want)
		}
	}
}

func TestRunWithoutAnExitIsRecordedIfTheGameFailed(t *testing.T) {
	running := evidenceOf(corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
	reported := Evidence{Pod: running.Pod, Report: reportAt(end.Add(-10 * time.Minute))}
	for name, row := range map[string]struct {
		evidence Evidence
		outcome  v1alpha1.RunOutcome
		want     string
	}{
		"a freeze":              {Evidence{}, v1alpha1.RunFreeze, "hub-a froze"},
		"a start that hangs":    {running, v1alpha1.RunFailedStart, "hub-a failed to start and did not exit"},
		"a crash that hangs":    {reported, v1alpha1.RunUnready, "hub-a crashed and did not exit (OutOfMemory)"},
		"a lost node":           {running, v1alpha1.RunUnready, ""},
		"a game that never ran": {evidenceOf(corev1.ContainerState{}), v1alpha1.RunFailedStart, ""},
	} {
		got := ""
		if record, crashed := row.evidence.Record(&v1alpha1.ServerGroup{}, "hub-a", v1alpha1.GameRun{Outcome: row.outcome, EndedAt: &end}); crashed {
			got = Describe(record.Crash)
		}
		if got != row.want {
			t.Errorf("%s: got %q, want %q", name, got, row.want)
		}
	}
}

func TestLogReplacesAReportThatShowsOnlyTheConsequence(t *testing.T) {
	const watchdog, ticking = "java.lang.Error: Watchdog", "net.minecraft.ReportedException: Ticking entity"
	for name, row := range map[string]struct {
		reported, logged string
		want             v1alpha1.CrashCause
	}{
		"a port":                     {"java.lang.IllegalStateException", "[20:00:00 WARN]: **** FAILED TO BIND TO PORT!", v1alpha1.CrashPortUnavailable},
		"a shutdown that hangs":      {watchdog, "[20:00:00 ERROR]: Encountered an unexpected exception\n" + ticking, v1alpha1.CrashTickingEntity},
		"an error that was survived": {watchdog, ticking, v1alpha1.CrashWatchdog},
	} {
		evidence := evidenceOf(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{FinishedAt: end}})
		evidence.Report = reportAt(end.Time)
		found := evidence.Report.GetGameErrors()
		found.CrashReport.Line, found.Log = row.reported, &agentv1alpha1.GameError{WrittenAt: timestamppb.New(end.Time), Line: row.logged}
		got, _ := evidence.Record(&v1alpha1.ServerGroup{}, "hub-a", v1alpha1.GameRun{Outcome: v1alpha1.RunCrash, EndedAt: &end, ExitCode: new(int32(1))})
		if got.Cause != row.want {
			t.Errorf("%s: got %+v, want the cause %s", name, got, row.want)
		}
	}
}

func TestEveryCauseHasARemedy(t *testing.T) {
	for _, cause := range []gamelog.Cause{
		gamelog.DiskFull, gamelog.OutOfMemory, gamelog.WrongJava, gamelog.BrokenMod, gamelog.DownloadFailed, gamelog.EULANotAccepted,
		gamelog.BrokenDataPack, gamelog.PortUnavailable, gamelog.Watchdog, gamelog.TickingEntity, gamelog.SuspectedMod,
		gamelog.UpgradeAborted, gamelog.Cause(v1alpha1.CrashStopFailed),
	} {
		if Remedy(v1alpha1.CrashCause(cause), &v1alpha1.ServerGroup{}) == "" {
			t.Errorf("%s has no remedy", cause)
		}
	}
}

func TestOldestLinesAndThoseOfDeletedGroupsExpire(t *testing.T) {
	key := func(group string, age int) string {
		return Key(group, v1alpha1.Crash{Time: metav1.NewTime(end.Add(-time.Duration(age) * time.Hour)), Server: group + "-a"})
	}
	lines, groups := map[string]string{key("deleted", 0): ""}, make([]v1alpha1.ServerGroup, maxLines+1)
	for i := range groups {
		groups[i].Name = fmt.Sprint("group", i)
		lines[key(groups[i].Name, i)] = ""
	}
	if got, want := ExpiredKeys(lines, groups), []string{key("deleted", 0), key(groups[maxLines].Name, maxLines)}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestTerminationMessageKeepsItsCrashReportAfterThePreStopHook(t *testing.T) {
	evidence := evidenceOf(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{FinishedAt: end}})
	message := protojson.Format(reportAt(end.Time).GetGameErrors()) + serverspec.RoundEnded + serverspec.StoppedByKubelet
	evidence.Pod.Status.InitContainerStatuses = []corev1.ContainerStatus{
		{Name: naming.ContainerAgent, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: message}}},
	}
	if !evidence.CrashReported() {
		t.Errorf("found no crash report in %q", message)
	}
}

func TestOnlyAFailedStartWithoutAnotherCauseIsAnOutage(t *testing.T) {
	// The kubelet has cut off the installer's own line.
	const refused = "\tSuppressed: java.lang.Exception: #block terminated with an error\nCaused by: java.net.ConnectException: Connection refused\n"
	for name, row := range map[string]struct {
		output, reason string
		outcome        v1alpha1.RunOutcome
		want           bool
	}{
		"a failed start":   {output: refused, outcome: v1alpha1.RunFailedStart, want: true},
		"after Ready":      {output: refused, outcome: v1alpha1.RunCrash},
		"a lack of memory": {output: refused, outcome: v1alpha1.RunFailedStart, reason: "OOMKilled"},
		"a full disk":      {output: refused + "tee: No space left on device\n", outcome: v1alpha1.RunFailedStart},
	} {
		evidence := evidenceOf(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{FinishedAt: end, Message: row.output, Reason: row.reason}})
		run := v1alpha1.GameRun{Outcome: row.outcome, EndedAt: &end, ExitCode: new(int32(1))}
		record, _ := evidence.Record(&v1alpha1.ServerGroup{}, "hub-a", run)
		run = evidence.WithOutage(run)
		if (record.DownloadOutage != nil) != row.want || (run.DownloadOutage != nil) != row.want || (record.Cause == v1alpha1.CrashDownloadFailed) != row.want {
			t.Errorf("%s: got the record %+v and the run %+v, want an outage: %t", name, record, run, row.want)
		}
	}
}
