// SPDX-License-Identifier: Apache-2.0

package stopcheck

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/joinable"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backoff"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// world is a persistent Server with the objects that it depends on. Each of those may be nil.
type world struct {
	server *v1alpha1.Server
	group  *v1alpha1.ServerGroup
	pod    *corev1.Pod
	claim  *corev1.PersistentVolumeClaim
	// problem and node apply to the next pod.
	problem claims.Problem
	node    model.NodeState
	state   GroupState
	// refusal explains why the API server would refuse the next pod, or is empty.
	refusal string
	trial   ordinals.Trial
}

// IsWanted reports whether the owner expects the world with an ordinal back after a stop.
func IsWanted(group *v1alpha1.ServerGroup, ordinal int32) bool {
	return ordinal >= 0 && ordinal < ptr.Deref(group.Spec.Replicas, 0) && !slices.Contains(group.Spec.StoppedOrdinals, ordinal)
}

// NextHold returns what would hold the next start of a running world, with the VERSION that is in effect.
func NextHold(group *v1alpha1.ServerGroup, server *v1alpha1.Server, pod *corev1.Pod) preflight.Hold {
	inEffect, _ := joinable.Recorded(group)
	return starts.Predict(inEffect.ServerGroup, server, pod).Hold
}

func (w *world) isWanted() bool { return w.group != nil && IsWanted(w.group, *w.server.Spec.Ordinal) }

func (w *world) prospect(now time.Time) ordinals.Prospect {
	prospect := ordinals.Prospect{
		Claim: observe.ClaimStateOf(w.server), ClaimProblem: w.problem.Message, Node: w.node, Upgrading: observe.IsUpgrading(&w.server.Status),
		OffClaim: IsOffClaim(w.group, w.server, w.pod), Trial: w.trial,
	}
	if w.claim != nil && w.claim.DeletionTimestamp != nil {
		prospect.Claim = model.ClaimTerminating
	}
	if !w.isWanted() {
		return prospect
	}
	group, _ := joinable.Recorded(w.group)
	prospect.InvalidSpec = cmp.Or(w.state.Problem, w.refusal)
	prospect.NextStart = starts.Obstacle(group.ServerGroup, w.server, w.pod, now)
	prospect.PartlyPublic = !w.group.HasPrivateWorlds() &&
		slices.ContainsFunc(w.group.Status.Worlds, func(world v1alpha1.WorldStatus) bool { return world.Title != "" })
	if w.hasNoAttemptLeft() {
		prospect.Gate = model.GivenUp()
	}
	return prospect
}

// hasNoAttemptLeft reads the back-off from the group's status. Where worlds sleep, it stops only those that have failed.
func (w *world) hasNoAttemptLeft() bool {
	failures, own := ptr.Deref(w.group.Status.ConsecutiveFailures, 0), claims.WorldStatus(w.group, *w.server.Spec.Ordinal)
	if w.group.HasPrivateWorlds() {
		failures = own.Failures
	}
	return failures >= backoff.GiveUpAfter && (!w.group.Sleeps() || own.FailedAt != nil)
}

// IsOffClaim reports whether the pod of a Server has the only copy of its world. A group can declare that it keeps none.
func IsOffClaim(group *v1alpha1.ServerGroup, server *v1alpha1.Server, pod *corev1.Pod) bool {
	return ptr.Deref(server.Status.Disk.Unused, false) && pod != nil && !podstatus.Finished(pod) &&
		(group == nil || group.Annotations[v1alpha1.AnnotationWorldResets] != "true")
}
