// SPDX-License-Identifier: Apache-2.0

package server

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/manager/observe/podstatus"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
)

const (
	// minRoundDuration is how long a game server must have been ready before an exit with code 0
	// counts as the end of a round.
	minRoundDuration = 60 * time.Second
	// crashLoopRestarts is the number of restarts after which a crash-looping container counts as failed.
	crashLoopRestarts = 3
	crashLoop         = "CrashLoopBackOff"
)

// roundInfo holds the facts that distinguish the end of a round from a failure.
type roundInfo struct {
	// readySince is the time at which the server last became ready. It is zero if the server was
	// never ready.
	readySince time.Time
	// ended is true if a plugin reported the end of the round.
	ended bool
}

// podState returns the state of the Server's pod, with details for the status. It checks the
// containers, because the pod's phase stays Running until the agent has stopped too.
func podState(pod *corev1.Pod, round roundInfo) (phase.Pod, string) {
	if pod.Status.Phase == corev1.PodFailed && podstatus.IsTrue(pod, corev1.DisruptionTarget) {
		return phase.PodEvicted, ""
	}
	if pod.DeletionTimestamp != nil {
		return phase.PodTerminating, ""
	}
	if state, detail, ended := initFailure(pod); ended {
		return state, detail
	}
	if state, detail, ended := gameExit(pod, round); ended {
		return state, detail
	}
	if pod.Status.Phase == corev1.PodFailed {
		return phase.PodGameExited, strings.TrimSpace(pod.Status.Reason + " " + pod.Status.Message)
	}
	game := podstatus.Container(pod.Status.ContainerStatuses, podspec.ContainerServer)
	switch {
	case podstatus.Ready(pod):
		return phase.PodReady, ""
	case game != nil && game.State.Running != nil:
		return phase.PodRunning, ""
	}
	return phase.PodWaiting, waitingMessage(pod)
}

// initFailure reports whether an init container failed. The returned string is the container's
// termination message, which names the template layer, or the file and key, that caused the
// failure. For a user's container, it names the container instead.
func initFailure(pod *corev1.Pod) (phase.Pod, string, bool) {
	users := podspec.UserInitContainers(pod)
	for _, name := range append(podspec.PreparingContainers(), users...) {
		status := podstatus.Container(pod.Status.InitContainerStatuses, name)
		if status == nil {
			continue
		}
		ended := finalTermination(pod, status)
		if ended == nil || ended.ExitCode == 0 {
			continue
		}
		if slices.Contains(users, name) {
			return phase.PodPrepareFailed, "init container " + describeUserExit(pod, name, ended), true
		}
		return phase.PodPrepareFailed, cmp.Or(strings.TrimSpace(ended.Message), describeExit(name, ended)), true
	}
	return 0, "", false
}

// describeExit describes a container that left no termination message, usually because it was killed.
func describeExit(name string, ended *corev1.ContainerStateTerminated) string {
	if podstatus.OutOfMemory(ended) {
		return fmt.Sprintf("container %s ran out of memory", name)
	}
	return fmt.Sprintf("exit code %d", ended.ExitCode)
}

// gameExit reports whether the game server has stopped permanently. If so, it also returns the
// pod's state and details about the exit.
func gameExit(pod *corev1.Pod, round roundInfo) (phase.Pod, string, bool) {
	status := podstatus.Container(pod.Status.ContainerStatuses, podspec.ContainerServer)
	if status == nil {
		return 0, "", false
	}
	ended := finalTermination(pod, status)
	switch {
	case ended == nil:
		return 0, "", false
	case podstatus.OutOfMemory(ended):
		return phase.PodOutOfMemory, fmt.Sprintf("exit code %d", ended.ExitCode), true
	case ended.ExitCode != 0:
		return phase.PodGameExited, fmt.Sprintf("exit code %d", ended.ExitCode), true
	case round.readySince.IsZero():
		return phase.PodGameExited, "exit code 0 before the server was ready; check " + causes.EULAHint, true
	case !round.ended && ended.FinishedAt.Sub(round.readySince) < minRoundDuration:
		return phase.PodGameExited, fmt.Sprintf("exit code 0 less than %s after the server became ready, and no plugin reported the end of a round", minRoundDuration), true
	}
	return phase.PodFinished, "", true
}

// finalTermination returns a container's last termination if the container will not be restarted or
// is in a crash loop. Otherwise it returns nil.
func finalTermination(pod *corev1.Pod, status *corev1.ContainerStatus) *corev1.ContainerStateTerminated {
	if pod.Spec.RestartPolicy == corev1.RestartPolicyNever {
		return status.State.Terminated
	}
	waiting := status.State.Waiting
	if waiting != nil && waiting.Reason == crashLoop && status.RestartCount >= crashLoopRestarts {
		return status.LastTerminationState.Terminated
	}
	return nil
}

// waitingMessage returns the first message that explains why a pod is not running yet.
func waitingMessage(pod *corev1.Pod) string {
	if scheduled := podstatus.Condition(pod, corev1.PodScheduled); scheduled.Status == corev1.ConditionFalse {
		return scheduled.Message
	}
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if waiting := status.State.Waiting; waiting != nil && waiting.Message != "" {
			return status.Name + ": " + waiting.Message
		}
	}
	return volumeHint(pod)
}

// volumeHint returns a hint for a pod whose volumes are not mounted. The kubelet names the volume
// only in events, which the operator cannot read. The hint is given only if server.template uses
// PersistentVolumeClaims, because pods on other nodes may have mounted them. The claim that stores
// a world is not shared in this way.
func volumeHint(pod *corev1.Pod) string {
	claims := podspec.LayerClaims(pod)
	if len(claims) == 0 || podstatus.Condition(pod, corev1.PodReadyToStartContainers).Status != corev1.ConditionFalse {
		return ""
	}
	return fmt.Sprintf("node %s has not mounted the pod's volumes yet. server.template uses %s, and a ReadWriteOnce claim "+
		"can be mounted on only one node at a time; for details, run kubectl describe pod %s -n %s",
		pod.Spec.NodeName, strings.Join(claims, ", "), pod.Name, pod.Namespace)
}
