// SPDX-License-Identifier: Apache-2.0

package podstatus

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// The kubelet ends a pod with these statuses (kubernetes/kubernetes v1.37.2, pkg/kubelet):
//
//	cause                     source                phase             reason          DisruptionTarget
//	node pressure             eviction              Failed            Evicted         yes
//	a limit of local storage  eviction              Failed            Evicted         no
//	graceful node shutdown    nodeshutdown          Failed            Terminated      yes
//	a critical pod            preemption            Failed            Preempting      yes
//	rejection                 rejectPod             Failed            many            no
//	any, after exit code 0    generateAPIPodStatus  may be Succeeded  may be dropped  as above

// EndedByPlatform reports whether the kubelet or a reboot has ended a pod, whatever its exit codes are.
func EndedByPlatform(pod *corev1.Pod) bool {
	if pod.Spec.RestartPolicy != corev1.RestartPolicyNever {
		return Finished(pod)
	}
	return Finished(pod) && (pod.Status.Reason != "" || IsTrue(pod, corev1.DisruptionTarget) || ranPreStopHook(pod)) || lostItsContainers(pod)
}

// ranPreStopHook reports whether the kubelet has stopped a server's running game. After exit code 0, this
// is the only trace in the pod of an eviction for local storage.
func ranPreStopHook(pod *corev1.Pod) bool {
	agent, ended := LastEnd(pod, Container(pod.Status.InitContainerStatuses, naming.ContainerAgent))
	return ended && strings.HasSuffix(agent.Message, serverspec.StoppedByKubelet)
}

// lostItsContainers reports whether a container is lost, and no real exit explains the end of the pod.
func lostItsContainers(pod *corev1.Pod) bool {
	lost := false
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		switch exit, ended := exitOf(pod, status.Name, status.State.Terminated); {
		case !ended, exit.Role == RoleService:
		case exit.Lost():
			lost = true
		case exit.ExitCode != 0:
			return false
		}
	}
	return lost
}

// AwaitsVerdict reports whether the kubelet has stopped a server's game and agent, and has not said why yet.
// It publishes their exits before the pod's phase and reason (mergePodStatus in pkg/kubelet/status).
func AwaitsVerdict(pod *corev1.Pod) bool {
	agent, game := Container(pod.Status.InitContainerStatuses, naming.ContainerAgent), Container(pod.Status.ContainerStatuses, naming.ContainerServer)
	return !Finished(pod) && agent != nil && game != nil && agent.State.Terminated != nil && game.State.Terminated != nil
}

// Interrupted reports whether something outside a pod stops it, so that its exits are not failures.
func Interrupted(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp != nil || IsTrue(pod, corev1.DisruptionTarget) || EndedByPlatform(pod) || AwaitsVerdict(pod)
}

// DescribeEnd says why the platform has ended a pod.
func DescribeEnd(pod *corev1.Pod) string {
	return strings.TrimRight(cmp.Or(pod.Status.Message, Condition(pod, corev1.DisruptionTarget).Message, pod.Status.Reason,
		"the pod's containers were stopped or lost by the node; see the pod's events"), ". ")
}

// EndedRound reports whether the agent has exited after the end of a round. This is the only trace of a
// round that ended while the manager was unreachable. pod may be nil.
func EndedRound(pod *corev1.Pod) bool {
	if pod == nil {
		return false
	}
	agent := Container(pod.Status.InitContainerStatuses, naming.ContainerAgent)
	return agent != nil && agent.State.Terminated != nil &&
		strings.HasSuffix(strings.TrimSuffix(agent.State.Terminated.Message, serverspec.StoppedByKubelet), serverspec.RoundEnded)
}
