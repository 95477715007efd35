// SPDX-License-Identifier: Apache-2.0

package status

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/shorten"
)

// maxNote is the events API's limit for a note, in bytes.
const maxNote = 1024

// RecordEvents records an event for each condition transition. The event is a warning if the new
// state is a problem. No event is recorded for Reconciling and Stalled, for a condition that is
// healthy when it first appears, or for the condition types in except.
func (s *Conditions) RecordEvents(recorder events.EventRecorder, object runtime.Object, except ...string) {
	for _, transition := range s.Transitions() {
		if isSummary(transition.New) || slices.Contains(except, transition.New.Type) {
			continue
		}
		eventType := corev1.EventTypeNormal
		if IsProblem(transition.New) {
			eventType = corev1.EventTypeWarning
		} else if transition.Old.Type == "" {
			continue
		}
		recorder.Eventf(object, nil, eventType, transition.New.Reason, transition.New.Type, "%s", EventNote(transition.New.Message))
	}
}

// EventNote truncates a message to the size limit of an event note, without splitting a character.
func EventNote(message string) string { return shorten.Bytes(message, maxNote) }

// failureReasons are the reasons of the Ready condition that need a user's attention. The other reasons
// are part of a server's normal lifecycle.
var failureReasons = map[string]bool{
	v1alpha1.ReasonPrepareFailed: true, v1alpha1.ReasonStartupTimeout: true, v1alpha1.ReasonRecoveryTimeout: true,
	v1alpha1.ReasonFlapping: true, v1alpha1.ReasonUnresponsive: true, v1alpha1.ReasonGameExited: true,
	v1alpha1.ReasonOutOfMemory: true, v1alpha1.ReasonNodeNotReady: true,
}

// IsProblem reports whether a condition needs a user's attention.
func IsProblem(condition metav1.Condition) bool {
	switch condition.Type {
	case v1alpha1.ConditionBackingOff, v1alpha1.ConditionCrashing, v1alpha1.ConditionDegraded, v1alpha1.ConditionScalingLimited, v1alpha1.ConditionStartBlocked,
		v1alpha1.ConditionChannelDegraded, v1alpha1.ConditionClientAddressHidden, v1alpha1.ConditionNodeDraining, v1alpha1.ConditionFieldsIgnored:
		return condition.Status == metav1.ConditionTrue
	case v1alpha1.ConditionProgressing, v1alpha1.ConditionAvailable:
		return condition.Reason == v1alpha1.ReasonAgentOutdated || IsHold(condition.Reason)
	case v1alpha1.ConditionForwardingSecretRotating, v1alpha1.ConditionForwardingSecretCurrent, v1alpha1.ConditionConfigMapsCurrent:
		return slices.Contains([]string{v1alpha1.ReasonSecretMismatch, v1alpha1.ReasonSecretMissing, v1alpha1.ReasonConfigMapIncomplete}, condition.Reason)
	case v1alpha1.ConditionBackedUp:
		return condition.Status == metav1.ConditionFalse && condition.Reason != v1alpha1.ReasonNoBackupYet
	case v1alpha1.ConditionRestorable:
		return condition.Status == metav1.ConditionFalse && condition.Reason != v1alpha1.ReasonNoDrillYet
	case v1alpha1.ConditionTemplateCopied:
		// A world that an earlier version of the template has created is left as it is, too.
		return false
	case v1alpha1.ConditionReady:
		return failureReasons[condition.Reason]
	}
	return condition.Status == metav1.ConditionFalse || condition.Reason == v1alpha1.ReasonNearSizeLimit
}
