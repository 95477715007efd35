// SPDX-License-Identifier: Apache-2.0

package crashes

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

const (
	// exitKilled follows the kubelet's SIGKILL.
	exitKilled = 137
	// exitKilledByRunner is the exit code of itzg's image if its runner kills Java after STOP_DURATION. The
	// runner passes on -1, Go's code for a signal (main.go in itzg/mc-server-runner 1.15.2).
	exitKilledByRunner = 255
	// exitTerminated is the code after SIGTERM. Java also has it after a clean shutdown, so it proves nothing alone.
	exitTerminated = 143
)

// HasExited reports whether a pod's status has the exit of its game. pod may be nil.
func HasExited(pod *corev1.Pod) bool {
	exit := podstatus.Exit{ContainerStateTerminated: Evidence{Pod: pod}.game().State.Terminated}
	return exit.ContainerStateTerminated != nil && !exit.Lost()
}

// KilledSave returns the record for a game that was killed or has failed during a stop. The agent must have reported that
// the world was not saved: a game may also hang after its save, or still be installing.
func (e Evidence) KilledSave(server string) (v1alpha1.Crash, bool) {
	if !HasExited(e.Pod) || !e.Report.GetActivity().GetUnsaved() {
		return v1alpha1.Crash{}, false
	}
	exit := podstatus.Exit{ContainerStateTerminated: e.game().State.Terminated}
	crash := v1alpha1.Crash{
		Time: exit.FinishedAt.Rfc3339Copy(), Server: server, Outcome: v1alpha1.RunCrash, ExitCode: new(exit.ExitCode), Cause: v1alpha1.CrashStopTimeout,
	}
	if exit.OutOfMemory() {
		crash.Cause = v1alpha1.CrashOutOfMemory
	}
	switch exit.ExitCode {
	case 0:
		return crash, false
	case exitKilled, exitKilledByRunner:
	case exitTerminated:
		return crash, e.Report.GetActivity().GetSaveUnconfirmed()
	default:
		crash.Cause = v1alpha1.CrashStopFailed
	}
	return crash, true
}

// IsUnsavedStop reports whether an entry of status.recentCrashes is one of KilledSave.
func IsUnsavedStop(crash v1alpha1.Crash) bool {
	return crash.Cause == v1alpha1.CrashStopTimeout || crash.Cause == v1alpha1.CrashStopFailed
}
