// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/crashes"
)

// The manager cannot read logs. When the kubelet ends a game that hangs, it copies the end of the output to
// the pod's status, and removes the pod moments later. A reconcile would often miss that status, so the
// watch keeps it.

// noteFinalOutput enqueues the pod's Server. If finalOutput has registered the pod, it first stores the game's output.
func (r *Reconciler) noteFinalOutput(ctx context.Context, object client.Object) []reconcile.Request {
	if pod, ok := object.(*corev1.Pod); ok && pod.DeletionTimestamp != nil {
		if output := crashes.FinalOutput(pod); output != "" {
			r.finalOutputs.Replace(pod.UID, output)
		}
	}
	return serverForPod(ctx, object)
}

// finalOutput returns the output of a run that ended without an exit, once its pod has been stopped.
// The first call registers the pod with the watch, so it must come before the pod is deleted.
func (r *Reconciler) finalOutput(rs *reconcileState, run v1alpha1.GameRun) string {
	recovered := run.EndedAt.Before(rs.server.Status.ReadySince)
	if rs.decision.Next != v1alpha1.ServerTerminating || run.EndedAt == nil || run.ExitCode != nil || recovered {
		return ""
	}
	output, awaited := r.finalOutputs.Get(rs.podUID)
	if !awaited {
		output = crashes.FinalOutput(rs.observed.pod)
		r.finalOutputs.Set(rs.podUID, output)
	}
	return output
}
