// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// startProblems describes the servers that have the current spec and are Pending, Starting or
// Failed.
type startProblems struct {
	// blocked is why a Pending or Starting server does not become Ready. It comes from the first
	// such server by name that has a cause. If none has one, it describes the longest wait.
	blocked causes.Cause
	// failed is why the most recently failed server failed.
	failed   causes.Cause
	failedAt time.Time
	// failedWithoutPod is true if the most recently failed server never had a pod. Its status then
	// no longer shows what blocked it.
	failedWithoutPod bool
	// starting is true if a server is still trying to start.
	starting bool
	// recheck is the earliest time at which a starting server will have waited long enough to count
	// as blocked. It is zero if there is no such time.
	recheck time.Time
}

func findStartProblems(observed observation) startProblems {
	var found startProblems
	for i := range observed.servers {
		server, object := &observed.servers[i], observed.objects[i]
		starting := server.Phase == v1alpha1.ServerPending || server.Phase == v1alpha1.ServerStarting
		if (!starting && server.Phase != v1alpha1.ServerFailed) || !followsSpec(server) || object.DeletionTimestamp != nil {
			continue
		}
		cause := causes.OfServer(object, observed.pods[types.UID(object.Status.PodUID)], observed.now)
		found.recheck = model.Earliest(found.recheck, cause.Recheck)
		found.starting = found.starting || starting
		switch {
		case starting:
			found.blocked = found.blocked.Or(cause)
		case server.FailedAt.After(found.failedAt):
			found.failed, found.failedAt, found.failedWithoutPod = cause, server.FailedAt, object.Status.PodUID == ""
		}
	}
	return found
}

// followsSpec is also true for a server that waits for its claim. It keeps an old digest, but checks the claim
// that the group's spec names now.
func followsSpec(server *model.Server) bool {
	return server.Spec == model.SpecCurrent || server.Pod == model.PodClaimUnavailable
}

// findOutdatedStart describes a world whose first start runs or has failed with an old spec. Its Server
// keeps the corrected spec from starting, so the owner must learn how to end it.
func findOutdatedStart(group *v1alpha1.ServerGroup, observed observation) causes.Cause {
	if group.IsEphemeral() {
		return causes.Cause{}
	}
	for i := range observed.servers {
		server, object := &observed.servers[i], observed.objects[i]
		switch {
		case !server.ReadySince.IsZero(), server.Current(), server.Leaving(), server.Outage != model.OutageNone:
		case server.Claim != model.ClaimRetained, server.Writing:
			// The advice to delete the Server would destroy the world, or interrupt its upgrade.
		case server.Phase == v1alpha1.ServerFailed:
			return causes.OfServer(object, observed.pods[types.UID(object.Status.PodUID)], observed.now).WithOldSpec(object)
		case server.Phase == v1alpha1.ServerStarting && server.Game == model.GameMayRun:
			return causes.OfOutdatedStart(object)
		}
	}
	return causes.Cause{}
}

// gameStateOf returns how far the game of a Server has come. pod may be nil.
func gameStateOf(server *v1alpha1.Server, pod *corev1.Pod, now time.Time) model.GameState {
	switch {
	case server.Status.PodUID == "" && server.Status.Phase == v1alpha1.ServerFailed:
		return model.GameNotStarted
	case pod == nil, observe.GameIsDead(&server.Status):
	case podstatus.NeverRan(podstatus.Container(pod.Status.ContainerStatuses, naming.ContainerServer)):
		return model.GameNotStarted
	case apimeta.IsStatusConditionFalse(server.Status.Conditions, v1alpha1.ConditionForwardingActive):
		return model.GameMisconfigured
	case server.Status.ReadySince == nil && podstatus.OutlastsLastRun(podstatus.Container(pod.Status.ContainerStatuses, naming.ContainerServer), now):
		return model.GameMayRun
	}
	return observe.GameAfterExit(&server.Status)
}

// reportBlocked sets the StartBlocked condition. It must run after reportAccepted.
func reportBlocked(conditions *status.Conditions, group *v1alpha1.ServerGroup, observed observation, decided plan.Plan) {
	problems := findStartProblems(observed)
	problems.blocked = problems.blocked.WithStorageClass(group).WithCrashCause(group)
	failed := problems.failed.WithStorageClass(group).WithCrashCause(group).Or(findOutdatedStart(group, observed))
	blocked := problems.blocked.Or(observed.blocked)
	accepted, _ := conditions.Get(v1alpha1.ConditionAccepted)
	previous, _ := conditions.Previous(v1alpha1.ConditionStartBlocked)
	failing := decided.Failures.Streak.Attempts() > 0 && (problems.starting || !needsNoNewServer(group, observed, decided))
	// The cause of a failure can no longer be read if the failed Server never had a pod or has been
	// deleted. The previous condition is then kept.
	causeIsLost := problems.failedWithoutPod || (!failed.Found() && !problems.starting)
	switch rejected := causes.OfRejection(accepted); {
	case rejected.Found():
		causes.Report(conditions, rejected)
	case blocked.Found():
		causes.Report(conditions, blocked)
	case failing && causeIsLost && previous.Status == metav1.ConditionTrue:
		conditions.Keep(v1alpha1.ConditionStartBlocked)
	case failing || !group.IsEphemeral():
		// In a Persistent group, a failed Server blocks its ordinal, so it is always reported. In
		// an Ephemeral group, it is reported until another server starts or none is needed.
		causes.Report(conditions, failed.Or(problems.blocked))
	default:
		causes.Report(conditions, problems.blocked)
	}
}

// needsNoNewServer reports whether an Ephemeral group may create a server and creates none. No
// successful start then ends its failure streak, although nothing is blocked.
func needsNoNewServer(group *v1alpha1.ServerGroup, observed observation, decided plan.Plan) bool {
	return group.IsEphemeral() && decided.Failures.State == backoff.Retrying && len(decided.Create)+len(observed.pending.Creates) == 0
}

// groupForWaitingPod enqueues the ServerGroup of a server pod that is not ready. The StartBlocked
// condition depends on the status of such a pod, which can change without a change in its Server.
func groupForWaitingPod(_ context.Context, object client.Object) []reconcile.Request {
	pod, ok := object.(*corev1.Pod)
	if !ok || pod.Labels[naming.LabelRole] != string(naming.RoleServer) || podstatus.IsTrue(pod, corev1.PodReady) {
		return nil
	}
	return []reconcile.Request{{Namespace: pod.Namespace, Name: pod.Labels[naming.LabelGroup]}}
}
