// SPDX-License-Identifier: Apache-2.0

package causes

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/minecraft/gamelog"
	"github.com/spawnery/spawnery-operator/internal/objects/crashes"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// statusDelay is how long the kubelet may take to mark a pod as not ready after a container exited.
const statusDelay = 30 * time.Second

// steadyRun is how long a proxy must run for its earlier restarts to be ignored. The kubelet resets
// its backoff after the same time, but never the restart count.
const steadyRun = 10 * time.Minute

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
		if exit, found := podstatus.LastExit(pod, container); found && !exit.FinishedAt.Time.Before(since) {
			cause = OfExit(exit)
			cause.crashLoop = container.RestartCount >= podstatus.CrashLoopRestarts && exit.RanFor() < steadyRun
			break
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
		exit, found := podstatus.LastExit(pod, &containers[i])
		switch {
		case slices.Contains(naming.Sidecars(pod), exit.Container):
			// ofSidecars explains these.
		case !found, !readySince.IsZero() && exit.FinishedAt.Time.Before(readySince):
		case exit.Role == podstatus.RoleGame && readySince.IsZero():
			return OfEarlyGameExit(exit)
		case exit.ExitCode != 0:
			return OfExit(exit)
		case exit.Role == podstatus.RoleGame:
			// The game was stopped on purpose, or its round has ended.
			return Cause{}
		}
	}
	return Cause{}
}

// OfEarlyGameExit is like OfExit, for a game that was never ready.
func OfEarlyGameExit(exit podstatus.Exit) Cause {
	cause := OfExit(exit)
	if cause.Reason == v1alpha1.ReasonGameExited {
		cause.problem += " before it was ready"
		cause.neverReady = true
	}
	return cause
}

// WithCrashCause adds the remedy from the group's record if c is about the exit of a game. Without a
// known cause, it suggests the EULA, unless the spec accepts it.
func (c Cause) WithCrashCause(group *v1alpha1.ServerGroup) Cause {
	if c.gameExit.Pod == nil {
		return c
	}
	remedy := crashes.Remedy(c.crashCause(group), group)
	if remedy == "" && c.neverReady && !ptr.Deref(group.Spec.Server.AcceptEULA, false) {
		remedy = "Check that the EULA is accepted (spec.server.acceptEula)."
	}
	if remedy != "" {
		c.remedy = remedy + " " + c.remedy
	}
	return c
}

// crashCause reads the pod's status until the exit is in the group's record, so that the first event
// already has the remedy.
func (c Cause) crashCause(group *v1alpha1.ServerGroup) v1alpha1.CrashCause {
	exit, recent := c.gameExit, group.Status.RecentCrashes
	if i := crashes.Index(recent, v1alpha1.Crash{Time: exit.FinishedAt, Server: exit.Pod.Name}); i >= 0 {
		return recent[i].Cause
	}
	outcome := model.Run{Event: model.RunExitedWithError, WasReady: !c.neverReady}.Outcome()
	run := v1alpha1.GameRun{Outcome: outcome, EndedAt: &exit.FinishedAt, ExitCode: &exit.ExitCode}
	record, _ := crashes.Evidence{Pod: exit.Pod}.Record(group, exit.Pod.Name, run)
	return record.Cause
}

// ofSidecars returns the cause if a user's sidecar keeps the game from starting. The kubelet starts
// the game only after it has seen each sidecar running, so even an exit with code 0 blocks it. Once
// the game has started, a sidecar is never the cause.
func ofSidecars(pod *corev1.Pod) Cause {
	game := podstatus.Container(pod.Status.ContainerStatuses, naming.ContainerServer)
	if !podstatus.NeverRan(game) {
		return Cause{}
	}
	for _, name := range naming.Sidecars(pod) {
		if exit, found := podstatus.LastExit(pod, podstatus.Container(pod.Status.InitContainerStatuses, name)); found {
			return OfExit(exit)
		}
	}
	return Cause{}
}

// OfExit returns the cause for a container's exit. It does not quote the termination message of a
// game, a proxy or a user's container. That message is the end of the log, which differs at each
// exit and may contain secrets.
func OfExit(exit podstatus.Exit) Cause {
	cause := Cause{
		Reason:  v1alpha1.ReasonCrashLoopBackoff,
		problem: fmt.Sprintf("container %s of pod %s exited with code %d", exit.Container, exit.Pod.Name, exit.ExitCode),
		remedy:  fmt.Sprintf("Read the log: kubectl logs %s -c %s -n %s", exit.Pod.Name, exit.Container, exit.Pod.Namespace),
	}
	switch {
	case exit.OutOfMemory() && exit.Role == podstatus.RolePreparation:
		cause.Reason, cause.quote, cause.remedy = v1alpha1.ReasonOutOfMemory, exit.Reason, "Raise spec.agentResources.limits.memory. "+cause.remedy
	case exit.OutOfMemory():
		cause.Reason, cause.quote, cause.remedy = v1alpha1.ReasonOutOfMemory, exit.Reason, "Raise the container's memory limit"
	case exit.NeverStarted():
		return containerNotStarted(exit.Pod, exit.Container, exit.Message)
	case exit.Role == podstatus.RoleGame:
		cause.Reason, cause.gameExit = v1alpha1.ReasonGameExited, exit
		if exit.Pod.Spec.RestartPolicy != corev1.RestartPolicyNever {
			cause.remedy += ". If the game has restarted since, add --previous"
		}
	case exit.Role == podstatus.RolePreparation:
		cause.Reason, cause.quote, cause.remedy = v1alpha1.ReasonPrepareFailed, exit.Message, "Correct the file, key or layer"
		if gamelog.CauseOf(exit.Message) == gamelog.DiskFull {
			cause.remedy = "The disk is full. Expand the disk, or delete files"
		}
	case exit.Role == podstatus.RoleUserInit:
		cause.Reason = v1alpha1.ReasonPrepareFailed
	}
	return cause
}
