// SPDX-License-Identifier: Apache-2.0

package podstatus

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// CrashLoop is the reason of a container that waits for its next restart.
	CrashLoop = "CrashLoopBackOff"
	// CrashLoopRestarts is the number of restarts that counts as a crash loop. One or two restarts do
	// not count, because something else may have killed the container.
	CrashLoopRestarts = 3
)

// Role is the job of a container in its pod.
type Role uint8

const (
	// RoleService is a container that runs as long as its pod: the agent, a proxy or a sidecar.
	RoleService Role = iota
	// RoleGame is the game server.
	RoleGame
	// RolePreparation is an init container of the operator. Its termination message names the
	// template layer, or the file and key, that caused a failure.
	RolePreparation
	// RoleUserInit is an init container of the user.
	RoleUserInit
)

// Exit is the end of one run of a container.
type Exit struct {
	*corev1.ContainerStateTerminated
	Pod       *corev1.Pod
	Container string
	Role      Role
}

// LastEnd returns how a container last ended. It gives the same answer in each state of a crash
// loop: terminated, waiting and running again. The status may be nil.
func LastEnd(pod *corev1.Pod, status *corev1.ContainerStatus) (Exit, bool) {
	if status == nil {
		return Exit{}, false
	}
	return exitOf(pod, status.Name, cmp.Or(status.State.Terminated, status.LastTerminationState.Terminated))
}

// LastExit is LastEnd for a container that has really exited, and is not ready again.
func LastExit(pod *corev1.Pod, status *corev1.ContainerStatus) (Exit, bool) {
	exit, found := LastEnd(pod, status)
	return exit, found && !status.Ready && !exit.Lost()
}

// FinalExit returns a container's latest exit if the container will not be restarted or is in a
// crash loop. The status may be nil.
func FinalExit(pod *corev1.Pod, status *corev1.ContainerStatus) (Exit, bool) {
	switch {
	case status == nil:
	case pod.Spec.RestartPolicy == corev1.RestartPolicyNever:
		return exitOf(pod, status.Name, status.State.Terminated)
	case status.State.Waiting != nil && status.State.Waiting.Reason == CrashLoop && status.RestartCount >= CrashLoopRestarts:
		return LastExit(pod, status)
	}
	return Exit{}, false
}

func exitOf(pod *corev1.Pod, container string, ended *corev1.ContainerStateTerminated) (Exit, bool) {
	exit := Exit{ContainerStateTerminated: ended, Pod: pod, Container: container}
	switch {
	case ended == nil:
		return Exit{}, false
	case container == naming.ContainerServer:
		exit.Role = RoleGame
	case slices.Contains(naming.PreparingContainers(), container):
		exit.Role = RolePreparation
	case slices.Contains(naming.UserInitContainers(pod), container):
		exit.Role = RoleUserInit
	}
	return exit, true
}

// OutOfMemory reports whether the container was killed because it ran out of memory.
func (e Exit) OutOfMemory() bool { return e.Reason == "OOMKilled" }

// Lost reports whether the kubelet or the runtime cannot find the container, as after a power loss. That is
// not a real exit (containerd/containerd v2.4.2, internal/cri/server/restart.go).
func (e Exit) Lost() bool {
	return e.Reason == "ContainerStatusUnknown" || e.Reason == "Unknown" && e.ExitCode == 255
}

// NeverStarted reports whether the runtime failed to start the container. Such a container has the Unix
// epoch as its start time, and no log.
func (e Exit) NeverStarted() bool { return e.StartedAt.Unix() == 0 }

// HasStartTime reports whether StartedAt is the start of a process.
func (e Exit) HasStartTime() bool { return e.StartedAt.Unix() > 0 }

// RanFor returns the duration of the run, or 0 if it has no start time.
func (e Exit) RanFor() time.Duration {
	if !e.HasStartTime() {
		return 0
	}
	return e.FinishedAt.Sub(e.StartedAt.Time)
}
