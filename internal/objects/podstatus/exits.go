// SPDX-License-Identifier: Apache-2.0

package podstatus

import (
	"cmp"
	"slices"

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

// LastExit returns a container's latest exit. It gives the same answer in each state of a crash
// loop: terminated, waiting and running again. The status may be nil.
func LastExit(pod *corev1.Pod, status *corev1.ContainerStatus) (Exit, bool) {
	if status == nil || status.Ready {
		return Exit{}, false
	}
	exit, found := exitOf(pod, status.Name, cmp.Or(status.State.Terminated, status.LastTerminationState.Terminated))
	return exit, found && !exit.Lost()
}

// FinalExit returns a container's latest exit if the container will not be restarted or is in a
// crash loop. The status may be nil.
func FinalExit(pod *corev1.Pod, status *corev1.ContainerStatus) (Exit, bool) {
	switch {
	case status == nil:
	case pod.Spec.RestartPolicy == corev1.RestartPolicyNever:
		return exitOf(pod, status.Name, status.State.Terminated)
	case status.State.Waiting != nil && status.State.Waiting.Reason == CrashLoop && status.RestartCount >= CrashLoopRestarts:
		return exitOf(pod, status.Name, status.LastTerminationState.Terminated)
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

// Lost reports whether the kubelet cannot find the container. That is not a real exit.
func (e Exit) Lost() bool { return e.Reason == "ContainerStatusUnknown" }

// NeverStarted reports whether the runtime failed to start the container. Such a container has the Unix
// epoch as its start time, and no log.
func (e Exit) NeverStarted() bool { return e.StartedAt.Unix() == 0 }
