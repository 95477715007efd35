// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/observe/podstatus"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// crashLoopRestarts is the number of restarts that counts as a crash loop. One or two restarts do
// not count, because something else may have killed the container.
const crashLoopRestarts = 3

// steadyRun is how long a proxy must run for its earlier restarts to be ignored. The kubelet resets
// its backoff after the same time, but never the restart count.
const steadyRun = 10 * time.Minute

// failure describes why a proxy does not start.
type failure struct{ reason, message string }

// firstFailure returns the failure of the first proxy that cannot start, or nil. It is for the
// Degraded condition, which ignores the first crashes. StartBlocked names every cause at once.
func firstFailure(observed observation) *failure {
	for _, pod := range observed.unreadyPods() {
		if failed := failureOf(pod.Pod); failed != nil {
			return failed
		}
	}
	return nil
}

func failureOf(pod *corev1.Pod) *failure {
	status := podstatus.Container(pod.Status.ContainerStatuses, podspec.ContainerProxy)
	if status == nil {
		return nil
	}
	if podstatus.PullFailed(status.State.Waiting) {
		// Do not quote the kubelet's message, because it keeps changing.
		return &failure{v1alpha1.ReasonImagePullFailed, fmt.Sprintf(
			"the image %s cannot be pulled; check spec.image and the Network's defaults.imagePullSecrets: kubectl describe pod %s -n %s",
			status.Image, pod.Name, pod.Namespace)}
	}
	if last := status.LastTerminationState.Terminated; last != nil && status.RestartCount >= crashLoopRestarts && !ranSteadily(last) {
		return &failure{v1alpha1.ReasonCrashLoopBackoff, fmt.Sprintf(
			"a proxy has restarted %d times and last exited with code %d (%s); see kubectl logs %s -n %s --previous",
			status.RestartCount, last.ExitCode, last.Reason, pod.Name, pod.Namespace)}
	}
	return nil
}

func ranSteadily(run *corev1.ContainerStateTerminated) bool {
	return !run.StartedAt.IsZero() && !podstatus.NeverStarted(run) && run.FinishedAt.Sub(run.StartedAt.Time) >= steadyRun
}

func reportFailure(conditions *status.Conditions, failed *failure) {
	if failed == nil {
		conditions.False(v1alpha1.ConditionDegraded, v1alpha1.ReasonNoRecentFailures, "no proxy is failing to start")
		return
	}
	conditions.True(v1alpha1.ConditionDegraded, failed.reason, failed.message)
}
