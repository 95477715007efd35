// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// roundInfo holds the facts that a pod's status lacks to judge an exit of its game.
type roundInfo struct {
	// readySince is the time at which the server last became ready. It is zero if the server was
	// never ready. readyRestarts identifies the run that was last ready.
	readySince    time.Time
	readyRestarts int32
	// ended is true if a plugin reported the end of the round.
	ended bool
	// crashReported is true if the run that exited last wrote a crash report.
	crashReported bool
	// keepsPod is true if the world could not come back in a new pod.
	keepsPod bool
}

// observeGame judges the Server's pod. It needs observed.pod and observed.agent.
func (r *Reconciler) observeGame(ctx context.Context, server *v1alpha1.Server, observed *observation) error {
	pod := observed.pod
	var err error
	isDown := server.Status.ReadySince != nil && (!podstatus.Ready(pod) || observed.gameHangs())
	if isDown || server.Status.Phase == v1alpha1.ServerFailed || podstatus.Finished(pod) || observed.agent.Report.GetDisk().GetFull() {
		observed.prospect, err = r.observeProspect(ctx, server, observed)
	}
	observed.startHold = starts.Held(pod)
	round := roundInfoOf(server, observed)
	observed.podState, observed.podDetail = podState(pod, round)
	if kept := observed.prospect.Obstacle(ordinals.ForEviction); observed.podState == phase.PodEvicted && kept != "" {
		// Even a pod that has ended keeps Kubernetes from deleting its claim.
		observed.podState, observed.podDetail = phase.PodGameExited, observed.podDetail+". The pod is kept, because "+kept
	}
	r.evictions.Record(evictionKey(server), pod, observed.now)
	observed.game = gameContainerOf(pod, round)
	observed.game.LastExit = observed.crashEvidence().WithOutage(observed.game.LastExit)
	observed.game.CrashReported = observed.crashEvidence().RunningGameCrashed()
	observed.game.RestartedCrash = observed.crashEvidence().RestartedCrash()
	return err
}

// gameHangs reports whether the agent has evidence of a frozen or dead game.
func (o observation) gameHangs() bool {
	return o.agent.Report.GetSilentSeconds() > 0 || o.agent.Report.GetActivity().GetDead()
}

func roundInfoOf(server *v1alpha1.Server, observed *observation) roundInfo {
	return roundInfo{
		readySince:    model.FromAPITime(server.Status.ReadySince),
		readyRestarts: server.Status.ReadyRestartCount,
		ended:         server.Spec.Ordinal == nil && (observe.RoundEnded(observed.agent, &server.Status) || podstatus.EndedRound(observed.pod)),
		crashReported: observed.crashEvidence().CrashReported(),
		keepsPod:      observed.prospect.Obstacle(ordinals.ForExit) != "",
	}
}

func restartsInPlace(pod *corev1.Pod) bool {
	return pod.Spec.RestartPolicy != corev1.RestartPolicyNever
}

// gameContainerOf judges the game's latest exit, also if the game runs again. The kubelet stops the game
// of a deleted or evicted pod, so that exit is left out, unless the game wrote a crash report.
func gameContainerOf(pod *corev1.Pod, round roundInfo) observe.GameContainer {
	status := podstatus.Container(pod.Status.ContainerStatuses, naming.ContainerServer)
	if status == nil {
		return observe.GameContainer{}
	}
	game := observe.GameContainer{Restarts: status.RestartCount}
	if running := status.State.Running; running != nil {
		game.StartedAt = running.StartedAt.Time
	}
	exit, ended := podstatus.LastEnd(pod, status)
	if !ended || podstatus.Interrupted(pod) && !round.crashReported || starts.IsHold(exit) {
		return game
	}
	restarts := status.RestartCount
	if status.State.Running != nil {
		restarts = max(0, restarts-1)
	}
	run := model.Run{
		Event: model.RunExitedWithError, World: restartsInPlace(pod), RoundEnded: round.ended, CrashReported: round.crashReported,
		WasReady: round.wasReady(restarts, exit), ReadyFor: exit.FinishedAt.Sub(round.readySince),
	}
	if exit.Lost() {
		run.Event = model.RunTimedOut
	} else if exit.ExitCode == 0 && !exit.OutOfMemory() {
		run.Event = model.RunExitedCleanly
	}
	game.LastExit = v1alpha1.GameRun{
		Outcome: run.Outcome(), EndedAt: model.ToAPITime(exit.FinishedAt.Time), ExitCode: new(exit.ExitCode), RestartCount: restarts,
	}
	return game
}

// wasReady reports whether the server was Ready in a run. A manager before 0.5.0 did not record the run,
// so the times count too.
func (r roundInfo) wasReady(restarts int32, exit podstatus.Exit) bool {
	readySinceItsStart := r.readyRestarts == 0 && exit.HasStartTime() && r.readySince.After(exit.StartedAt.Time)
	return !r.readySince.IsZero() && (restarts <= r.readyRestarts || readySinceItsStart)
}
