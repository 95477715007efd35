// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// podState returns the state of the Server's pod, with details for the status. It checks the
// containers, because the pod's phase stays Running until the agent has stopped too.
func podState(pod *corev1.Pod, round roundInfo) (phase.Pod, string) {
	switch {
	case pod.DeletionTimestamp != nil:
		return phase.PodTerminating, ""
	case podstatus.EndedByPlatform(pod):
		return phase.PodEvicted, podstatus.DescribeEnd(pod)
	case podstatus.AwaitsVerdict(pod):
		return phase.PodWaiting, ""
	}
	return stateOfContainers(pod, round)
}

func stateOfContainers(pod *corev1.Pod, round roundInfo) (phase.Pod, string) {
	// A held start is a wait, because a new pod would be held too.
	held := starts.Held(pod).Found()
	if exit, failed := failedInitContainer(pod); failed && !held {
		if message := strings.TrimSpace(exit.Message); exit.Role == podstatus.RolePreparation && message != "" {
			return phase.PodPrepareFailed, message
		}
		return phase.PodPrepareFailed, causes.OfExit(exit).Message()
	}
	game := podstatus.Container(pod.Status.ContainerStatuses, naming.ContainerServer)
	if exit, ended := podstatus.FinalExit(pod, game); ended && !held {
		return stateAfterGame(exit, round)
	}
	if podstatus.Finished(pod) {
		return phase.PodGameExited, pod.Status.Message
	}
	switch {
	case podstatus.Ready(pod):
		return phase.PodReady, ""
	case game != nil && game.State.Running != nil:
		return phase.PodRunning, ""
	}
	return phase.PodWaiting, waitingMessage(pod)
}

// failedInitContainer returns the exit of the init container that has failed for good.
func failedInitContainer(pod *corev1.Pod) (podstatus.Exit, bool) {
	for i := range pod.Status.InitContainerStatuses {
		exit, ended := podstatus.FinalExit(pod, &pod.Status.InitContainerStatuses[i])
		if ended && exit.Role != podstatus.RoleService && exit.ExitCode != 0 {
			return exit, true
		}
	}
	return podstatus.Exit{}, false
}

// stateAfterGame returns the state of a pod whose game has stopped for good or is in a crash loop, with
// details. A world that does start has not failed, however often the kubelet has restarted it.
func stateAfterGame(exit podstatus.Exit, round roundInfo) (phase.Pod, string) {
	switch outcome := gameContainerOf(exit.Pod, round).LastExit.Outcome; {
	case outcome == v1alpha1.RunStop && !round.keepsPod:
		return phase.PodFinished, ""
	case outcome != v1alpha1.RunFailedStart && restartsInPlace(exit.Pod):
		return phase.PodWaiting, waitingMessage(exit.Pod)
	case exit.OutOfMemory():
		return phase.PodOutOfMemory, causes.OfExit(exit).Message()
	case round.readySince.IsZero():
		return phase.PodGameExited, causes.OfEarlyGameExit(exit).Message()
	case exit.ExitCode != 0, round.crashReported, restartsInPlace(exit.Pod):
		return phase.PodGameExited, causes.OfExit(exit).Message()
	}
	return phase.PodGameExited, fmt.Sprintf(
		"exit code 0 within %s of the server becoming ready, and no plugin reported the end of a round", model.MinRoundDuration)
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
