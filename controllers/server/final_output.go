// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/crashes"
)

// The manager cannot read logs. When the kubelet ends a game, it copies the exit code and the end of the output
// to the pod's status, and removes the pod moments later. A reconcile would often miss that status, so the
// watch keeps it.

// awaitedPod is a pod that is being deleted. last is its latest known state, or nil.
type awaitedPod struct {
	uid  types.UID
	last atomic.Pointer[corev1.Pod]
}

// noteFinalOutput enqueues the pod's Server. If finalPod has registered the pod, it first stores the game's exit.
func (r *Reconciler) noteFinalOutput(ctx context.Context, object client.Object) []reconcile.Request {
	pod, ok := object.(*corev1.Pod)
	if remembered := r.memories.Find(client.ObjectKeyFromObject(object)); remembered != nil && ok && pod.DeletionTimestamp != nil {
		if awaited := remembered.final.Load(); awaited != nil && awaited.uid == pod.UID && crashes.HasExited(pod) {
			awaited.last.Store(pod)
		}
	}
	return serverForPod(ctx, object)
}

// finalPod returns the pod of a Terminating server, or its state when the game exited. It may return nil.
// The first call registers the pod with the watch, so it must come before the pod is deleted.
func finalPod(rs *reconcileState) *corev1.Pod {
	awaited := rs.memory.final.Load()
	if awaited == nil || awaited.uid != rs.podUID {
		awaited = &awaitedPod{uid: rs.podUID}
		awaited.last.Store(rs.observed.pod)
		rs.memory.final.Store(awaited)
	}
	if last := awaited.last.Load(); crashes.HasExited(last) {
		return last
	}
	return rs.observed.pod
}

// finalOutput returns the output of a run that ended without an exit, once its pod has been stopped.
func finalOutput(rs *reconcileState, run v1alpha1.GameRun) string {
	if rs.decision.Next != v1alpha1.ServerTerminating || !endedWithoutExit(rs, run) {
		return ""
	}
	return crashes.FinalOutput(finalPod(rs))
}

// endedWithoutExit reports whether a game has frozen, died or missed its deadline, and has not recovered.
func endedWithoutExit(rs *reconcileState, run v1alpha1.GameRun) bool {
	return run.EndedAt != nil && run.ExitCode == nil && !run.EndedAt.Before(rs.server.Status.ReadySince)
}

// recordKilledSave lists a world whose game was killed before it had saved. It leaves out a game whose
// crash or freeze is listed, because more time would not have helped it.
func (r *Reconciler) recordKilledSave(ctx context.Context, rs *reconcileState, run v1alpha1.GameRun) error {
	if rs.decision.Next != v1alpha1.ServerTerminating || rs.server.Spec.Ordinal == nil || endedWithoutExit(rs, run) {
		return nil
	}
	group := rs.observed.group
	crash, killed := crashes.Evidence{Pod: finalPod(rs), Report: rs.observed.agent.Report}.KilledSave(rs.server.Name)
	if !killed || crash.Time.Equal(run.EndedAt) || crashes.Index(group.Status.RecentCrashes, crash) >= 0 {
		return nil
	}
	return r.writeCrash(ctx, group, crashes.Record{Crash: crash}, crashes.Record{})
}
