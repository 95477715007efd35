// SPDX-License-Identifier: Apache-2.0

package backuprun

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// firstProbeTime is the time within which the kubelet reports the first readiness probe of a container.
const firstProbeTime = 15 * time.Second

// Started reports whether the run has or had its pod. It never gets another.
func (o *Observation) Started() bool { return o.Run.Status.StartedAt != nil || o.Pod != nil }

// FollowPod decides the state of a run that has started. The run fails if restic does not run
// startTimeout after the pod's creation. The message of a success is only the pod's warning, if any.
func (o *Observation) FollowPod(startTimeout time.Duration) Decision {
	startedAt := o.Now
	if o.Run.Status.StartedAt != nil {
		startedAt = o.Run.Status.StartedAt.Time
	}
	age := o.Now.Sub(startedAt)
	if o.Pod == nil {
		return o.decideWithoutPod(age)
	}
	if decision := decideEnd(o.Pod, age); decision.Made() {
		return decision
	}
	if restic := podstatus.Container(o.Pod.Status.ContainerStatuses, naming.ContainerRestic); restic != nil && restic.State.Running != nil {
		return Decision{Phase: v1alpha1.RunRunning, Reason: v1alpha1.ReasonRunning, Recheck: podspec.RunDeadline - age, Message: fmt.Sprintf(
			"restic is running. Follow it with: kubectl logs -f %s -c %s -n %s", o.Pod.Name, naming.ContainerRestic, o.Pod.Namespace)}
	}
	cause := causes.OfRun(o.Pod, o.Now)
	decision := Decision{
		Phase: v1alpha1.RunPending, Reason: cmp.Or(cause.Reason, v1alpha1.ReasonPodStarting),
		Message: cmp.Or(cause.Message(), Start().Message), Recheck: startTimeout - age,
	}
	if !cause.Found() && !cause.Recheck.IsZero() {
		decision.Message, decision.Recheck = Start().Message, min(decision.Recheck, cause.Recheck.Sub(o.Now))
	}
	if age >= startTimeout {
		return timeOut(decision, startTimeout)
	}
	return decision
}

// WaitsForLock reports whether restic cannot work, because the repository is locked. The readiness probe of
// a backup's pod fails meanwhile. It has not passed yet in the first seconds of any pod.
func (o *Observation) WaitsForLock() bool {
	restic := podstatus.Container(o.Pod.Status.ContainerStatuses, naming.ContainerRestic)
	return restic != nil && restic.State.Running != nil && !restic.Ready && o.Now.Sub(restic.State.Running.StartedAt.Time) >= firstProbeTime &&
		podstatus.Condition(o.Pod, corev1.ContainersReady).Status == corev1.ConditionFalse
}

func timeOut(wait Decision, limit time.Duration) Decision {
	return Fail(v1alpha1.ReasonStartTimeout, fmt.Sprintf("restic did not start within %.0f minutes (%s): %s", limit.Minutes(), wait.Reason, wait.Message))
}

func (o *Observation) decideWithoutPod(age time.Duration) Decision {
	switch {
	case o.Run.Status.PodName != "":
		return Fail(v1alpha1.ReasonInterrupted, fmt.Sprintf("pod %s was deleted before its result was recorded", o.Run.Status.PodName))
	case age < claims.InFlightTimeout:
		// The API server may still be working on the request that creates the pod.
		decision := Start()
		decision.Start, decision.Recheck = false, claims.InFlightTimeout-age
		return decision
	}
	return Fail(v1alpha1.ReasonInterrupted, "the operator was interrupted while it created the pod, or the pod was deleted immediately")
}

// decideEnd decides whether a pod's work has ended. It reads the containers, because an injected
// sidecar keeps the pod's phase at Running. A success counts whatever happened to the pod afterwards.
func decideEnd(pod *corev1.Pod, age time.Duration) Decision {
	exit := decideExits(pod)
	disruption := podstatus.Condition(pod, corev1.DisruptionTarget)
	switch {
	case exit.Phase == v1alpha1.RunSucceeded:
		return exit
	// The kubelet sets this reason (kubernetes/kubernetes v1.37.2, pkg/kubelet/active_deadline.go).
	case pod.Status.Reason == "DeadlineExceeded", !exit.Made() && age >= podspec.RunDeadline:
		return Fail(v1alpha1.ReasonDeadlineExceeded, fmt.Sprintf(
			"pod %s did not finish within %.0f hours; check its node and the connection to the repository", pod.Name, podspec.RunDeadline.Hours()))
	case disruption.Status == corev1.ConditionTrue && (pod.DeletionTimestamp != nil || podstatus.Finished(pod)):
		return Fail(v1alpha1.ReasonInterrupted, fmt.Sprintf("pod %s was evicted: %s", pod.Name, clean(disruption.Reason+" "+disruption.Message)))
	case pod.DeletionTimestamp != nil && (!exit.Made() || exit.Reason == v1alpha1.ReasonInterrupted):
		return Fail(v1alpha1.ReasonInterrupted, fmt.Sprintf("pod %s was deleted before it had finished", pod.Name))
	case !exit.Made() && podstatus.Finished(pod):
		return Fail(v1alpha1.ReasonInterrupted, strings.TrimSpace(fmt.Sprintf(
			"pod %s ended without a result. %s", pod.Name, clean(pod.Status.Reason+" "+pod.Status.Message))))
	}
	return exit
}

func decideExits(pod *corev1.Pod) Decision {
	install := podstatus.Container(pod.Status.InitContainerStatuses, naming.ContainerInstall)
	if install != nil && install.State.Terminated != nil && install.State.Terminated.ExitCode != 0 {
		return decideExit(install.Name, install.State.Terminated)
	}
	if restic := podstatus.Container(pod.Status.ContainerStatuses, naming.ContainerRestic); restic != nil && restic.State.Terminated != nil {
		return decideExit(restic.Name, restic.State.Terminated)
	}
	return Decision{}
}
