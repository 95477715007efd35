// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// WaitReason is the reason why a required ordinal has no Server.
type WaitReason string

const (
	// GroupLeaving means that the group is being deleted. Its claims become orphans afterwards.
	GroupLeaving WaitReason = "GroupLeaving"
	// GaveUp means that the operator does not retry until a user intervenes.
	GaveUp WaitReason = "GaveUp"
	// BetweenAttempts means that the operator retries automatically.
	BetweenAttempts WaitReason = "BetweenAttempts"
	// NotAccepted means that the group's Accepted condition is False.
	NotAccepted WaitReason = "NotAccepted"
	// Due means that the Server is about to be created.
	Due WaitReason = "Due"
)

// waitReason uses a group's status to determine why a required Server is missing. It also returns a
// message for the user. Only a private world has failures of its own.
func waitReason(group *v1alpha1.ServerGroup, world v1alpha1.WorldStatus) (WaitReason, string) {
	messageOf := func(condition string) string {
		if found := apimeta.FindStatusCondition(group.Status.Conditions, condition); found != nil {
			return found.Message
		}
		return ""
	}
	conditions := group.Status.Conditions
	failures := ptr.Deref(group.Status.ConsecutiveFailures, 0)
	switch {
	case group.DeletionTimestamp != nil:
		return GroupLeaving, "the group is being deleted; the claim will then be orphaned"
	case apimeta.IsStatusConditionTrue(conditions, v1alpha1.ConditionDegraded):
		return GaveUp, messageOf(v1alpha1.ConditionDegraded)
	case apimeta.IsStatusConditionTrue(conditions, v1alpha1.ConditionBackingOff):
		return BetweenAttempts, messageOf(v1alpha1.ConditionBackingOff)
	case apimeta.IsStatusConditionFalse(conditions, v1alpha1.ConditionAccepted):
		return NotAccepted, messageOf(v1alpha1.ConditionAccepted)
	case world.Failures > 0 && world.Delay == v1alpha1.WakeFailed:
		return GaveUp, describeFailures(world.Failures, world.FailedAt)
	case world.Failures+world.OutageAttempts > 0:
		return BetweenAttempts, describeFailures(world.Failures+world.OutageAttempts, world.FailedAt)
	case world.Delay == v1alpha1.WakeAfterOtherWorld:
		return Due, "another world must stop first, because of privateWorlds.maxAwake"
	case failures > 0:
		return BetweenAttempts, describeFailures(failures, group.Status.LastFailureAt)
	case group.Status.LastDecision != "":
		return Due, "not created yet; last decision: " + group.Status.LastDecision
	}
	return Due, "not created yet, and the group does not report why; check that the operator is running"
}

func describeFailures(count int32, last *metav1.Time) string {
	return fmt.Sprintf("%d failed starts in a row, the last at %s", count, formatTime(last))
}

func formatTime(at *metav1.Time) string {
	if at == nil {
		return "an unknown time"
	}
	return at.UTC().Format("2006-01-02T15:04:05Z")
}

// UsageState indicates whether a pod uses a claim.
type UsageState string

const (
	// UsageUnknown means that Kubernetes does not report the usage. Kubernetes reports it by
	// default from version 1.37. In 1.36, the feature must be enabled.
	UsageUnknown UsageState = "Unknown"
	// InUse means that a pod that has not terminated uses the claim.
	InUse UsageState = "InUse"
	// Unused means that no pod uses the claim, or that all pods that use it have terminated.
	Unused UsageState = "Unused"
)

// Usage describes whether a pod uses a claim, according to the claim's Unused condition.
type Usage struct {
	State UsageState `json:"state"`
	// Since is the time at which the claim entered the state. If Kubernetes began to track the
	// usage later, it is the time at which the tracking began.
	Since *metav1.Time `json:"since,omitempty"`
}

func usageOf(claim *corev1.PersistentVolumeClaim) Usage {
	for _, condition := range claim.Status.Conditions {
		if condition.Type != corev1.PersistentVolumeClaimUnused {
			continue
		}
		since := condition.LastTransitionTime
		switch condition.Status {
		case corev1.ConditionTrue:
			return Usage{Unused, &since}
		case corev1.ConditionFalse:
			return Usage{InUse, &since}
		case corev1.ConditionUnknown:
		}
	}
	return Usage{State: UsageUnknown}
}
