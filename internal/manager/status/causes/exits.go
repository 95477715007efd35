// SPDX-License-Identifier: Apache-2.0

package causes

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/observe/podstatus"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// EULAHint is what to check when a game exits before it was ready. It follows the word "check".
const EULAHint = "that the EULA is accepted (spec.server.acceptEula)"

// statusDelay is how long the kubelet may take to mark a pod as not ready after a container exited.
const statusDelay = 30 * time.Second

// OfProxy returns why the pod of a proxy is not ready.
func OfProxy(pod *corev1.Pod, now time.Time) Cause {
	cause := ofWaitingPod(pod, now)
	if cause.Found() {
		return cause
	}
	// Ignore exits from before the pod lost readiness. They are not the cause.
	since := podstatus.Condition(pod, corev1.PodReady).LastTransitionTime.Add(-statusDelay)
	for i := range pod.Status.ContainerStatuses {
		container := &pod.Status.ContainerStatuses[i]
		if exit := lastExit(container); exit != nil && !exit.FinishedAt.Time.Before(since) {
			return ofExit(pod, container.Name, exit)
		}
	}
	return cause
}

// ofServerExits returns the cause for the first failed container of a server's pod. It ignores
// exits before readySince, which is when the server last became ready, or zero. The game container
// is checked first, because the kubelet stops the agent after the game has exited.
func ofServerExits(pod *corev1.Pod, readySince time.Time) Cause {
	containers := slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses)
	for i := range containers {
		name, exit := containers[i].Name, lastExit(&containers[i])
		isGame := name == podspec.ContainerServer
		switch {
		case slices.Contains(podspec.Sidecars(pod), name):
			// ofSidecars explains these.
		case exit == nil, !readySince.IsZero() && exit.FinishedAt.Time.Before(readySince):
		case isGame && readySince.IsZero():
			return ofEarlyGameExit(pod, exit)
		case exit.ExitCode != 0:
			return ofExit(pod, name, exit)
		case isGame:
			// The game was stopped on purpose, or its round has ended.
			return Cause{}
		}
	}
	return Cause{}
}

func ofEarlyGameExit(pod *corev1.Pod, exit *corev1.ContainerStateTerminated) Cause {
	cause := ofExit(pod, podspec.ContainerServer, exit)
	if cause.Reason == v1alpha1.ReasonGameExited {
		cause.problem += " before it was ready"
		cause.remedy = "Check " + EULAHint + ". " + cause.remedy
	}
	return cause
}

// ofSidecars returns the cause if a user's sidecar keeps the game from starting. The kubelet starts
// the game only after it has seen each sidecar running, so even an exit with code 0 blocks it. Once
// the game has started, a sidecar is never the cause.
func ofSidecars(pod *corev1.Pod) Cause {
	game := podstatus.Container(pod.Status.ContainerStatuses, podspec.ContainerServer)
	if game != nil && (game.State.Waiting == nil || game.LastTerminationState.Terminated != nil) {
		return Cause{}
	}
	for _, name := range podspec.Sidecars(pod) {
		if sidecar := podstatus.Container(pod.Status.InitContainerStatuses, name); sidecar != nil && lastExit(sidecar) != nil {
			return ofExit(pod, name, lastExit(sidecar))
		}
	}
	return Cause{}
}

// lastExit returns a container's latest exit, or nil. It gives the same answer in each state of a
// crash loop: terminated, waiting and running again.
func lastExit(container *corev1.ContainerStatus) *corev1.ContainerStateTerminated {
	if container.Ready {
		return nil
	}
	exit := cmp.Or(container.State.Terminated, container.LastTerminationState.Terminated)
	if exit != nil && exit.Reason == "ContainerStatusUnknown" {
		// The kubelet reports this reason for a container that it cannot find. It is not a real
		// exit.
		return nil
	}
	return exit
}

// ofExit returns the cause for a container's exit. It does not quote the termination message of a
// game or a proxy. That message is the end of the log, which differs at each exit and may contain
// secrets.
func ofExit(pod *corev1.Pod, container string, exit *corev1.ContainerStateTerminated) Cause {
	exited := fmt.Sprintf("container %s of pod %s exited with code %d", container, pod.Name, exit.ExitCode)
	readLog := fmt.Sprintf("Read the log: kubectl logs %s -c %s -n %s", pod.Name, container, pod.Namespace)
	switch {
	case podstatus.OutOfMemory(exit) && slices.Contains(podspec.PreparingContainers(), container):
		return Cause{
			Reason: v1alpha1.ReasonOutOfMemory, problem: exited, quote: exit.Reason, remedy: "Raise spec.agentResources.limits.memory. " + readLog,
		}
	case podstatus.OutOfMemory(exit):
		return Cause{
			Reason: v1alpha1.ReasonOutOfMemory, problem: exited, quote: exit.Reason, remedy: "Raise the container's memory limit",
		}
	case podstatus.NeverStarted(exit):
		return containerNotStarted(pod, container, exit.Message)
	case container == podspec.ContainerServer:
		return Cause{Reason: v1alpha1.ReasonGameExited, problem: exited, remedy: readLog}
	case slices.Contains(podspec.PreparingContainers(), container):
		return Cause{
			Reason: v1alpha1.ReasonPrepareFailed, problem: exited, quote: exit.Message, remedy: "Correct the file, key or layer",
		}
	case slices.Contains(podspec.UserInitContainers(pod), container):
		return Cause{Reason: v1alpha1.ReasonPrepareFailed, problem: exited, remedy: readLog}
	}
	return Cause{Reason: v1alpha1.ReasonCrashLoopBackoff, problem: exited, remedy: readLog}
}
