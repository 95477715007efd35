// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// savePollInterval is the delay between checks whether the agent has saved the world. The
// agent's confirmation also triggers a reconcile.
const savePollInterval = time.Second

// deletePod orders the agent to save the world and then deletes the pod. A failed save does not
// prevent the deletion. A frozen game is not waited for, because the pod's preStop hook asks it again.
func (r *Reconciler) deletePod(ctx context.Context, rs *reconcileState) result.Outcome {
	if !rs.decision.Effects.Has(phase.DeletePod) || rs.observed.pod == nil {
		return result.Continue()
	}
	saved, err := r.Sessions.RequestSave(rs.podUID)
	if saved == sessions.SavePending && rs.server.Status.LastRun.Outcome != v1alpha1.RunFreeze && rs.observed.podState != phase.PodEvicted {
		return result.Wait(savePollInterval, "", "")
	}
	if saved == sessions.SaveFailed && !errors.Is(err, sessions.ErrNotConnected) {
		ctrl.LoggerFrom(ctx).Info("Could not save the world before deleting the pod", "reason", err.Error())
	}
	var options []client.DeleteOption
	if spec := podspec.SpecOf(rs.observed.pod); spec.IdleGraceSeconds != 0 && !rs.mayWriteLong(podspec.EndsByItself(rs.observed.pod, spec), saved) {
		options = append(options, client.GracePeriodSeconds(spec.IdleGraceSeconds))
	}
	if err := kube.DeleteChild(ctx, r.Client, rs.observed.pod, options...); err != nil {
		return result.Retry(err)
	}
	return result.Continue()
}

// mayWriteLong reports whether a world's pod needs its long grace period. The choice is final, because the kubelet
// ignores a second deletion with a shorter one (kubernetes/kubernetes v1.37.2, SyncTerminatingPod, and issue 83916).
// A pod that may ignore its stop signal therefore gets the long one only if its last save may be slow.
func (rs *reconcileState) mayWriteLong(endsByItself bool, saved sessions.SaveState) bool {
	o := &rs.observed
	report, game := o.agent.Report, podstatus.Container(o.pod.Status.ContainerStatuses, naming.ContainerServer)
	switch {
	case game == nil, game.State.Running == nil, rs.server.Status.LastRun.Outcome == v1alpha1.RunFreeze, o.gameHangs():
		return false
	case !o.agent.Connected || report == nil:
		return true
	case report.GetActivity().GetUpgrade().GetProgressAt() != nil:
		// While its group exists, an upgrading world is stopped only by force, or after it has stalled.
		return o.group == nil || o.group.DeletionTimestamp != nil
	case saved != sessions.SaveDone:
		// The game may have no way to save on request.
		return report.GetGameState() == agentv1alpha1.GameState_GAME_STATE_READY || report.GetActivity().GetSaving()
	}
	return endsByItself || !o.agent.SavedQuickly || o.group != nil && slices.ContainsFunc(o.group.Status.RecentCrashes, func(crash v1alpha1.Crash) bool {
		return crash.Server == rs.server.Name && crash.Cause == v1alpha1.CrashStopTimeout
	})
}

// graceEnds returns the time by which the deleted pod should be gone. A long grace period is for a game that
// saves, so it does not count while the agent is unreachable, as on a dead node.
func (o observation) graceEnds() time.Time {
	ends := o.pod.DeletionTimestamp.Time
	if o.agent.Connected {
		return ends
	}
	spec := podspec.SpecOf(o.pod)
	if grace := ptr.Deref(o.pod.DeletionGracePeriodSeconds, 0); spec.IdleGraceSeconds != 0 && grace == int64(spec.GraceSeconds) {
		shortened := ends.Add(-time.Duration(spec.GraceSeconds-spec.IdleGraceSeconds) * time.Second)
		// The agent may be on its way to a new leader.
		return slices.MaxFunc([]time.Time{shortened, o.agent.Since, o.leaderSince}, time.Time.Compare)
	}
	return ends
}

// stopForFullDisk drains a world whose disk is about to be full. Its next pod waits until there is room.
func (r *Reconciler) stopForFullDisk(ctx context.Context, rs *reconcileState) result.Outcome {
	o := &rs.observed
	if rs.server.DeletionTimestamp != nil || o.group == nil || o.pod == nil || !o.agent.Report.GetDisk().GetFull() ||
		o.prospect.Obstacle(ordinals.ForFullDisk) != "" {
		return result.Continue()
	}
	if err := kube.DeleteChild(ctx, r.Client, rs.server); err != nil {
		return result.Retry(err)
	}
	r.Events.Eventf(o.group, rs.server, corev1.EventTypeWarning, v1alpha1.EventServerDeleted, v1alpha1.EventActionDelete,
		"%s is drained, saved and stopped, because its disk is almost full", rs.server.Name)
	return result.Continue()
}
