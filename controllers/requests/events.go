// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/retirement"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// These events are recorded on a group for the requests of plugins and staff.
var (
	boostAddedEvent    = status.Event{Reason: v1alpha1.EventBoostAdded, Action: v1alpha1.EventActionBoost}
	boostEndedEvent    = status.Event{Reason: v1alpha1.EventBoostEnded, Action: v1alpha1.EventActionBoost}
	retiredEvent       = status.Event{Reason: v1alpha1.EventServerRetired, Action: v1alpha1.EventActionRetire}
	unretiredEvent     = status.Event{Reason: v1alpha1.EventServerTakenBack, Action: v1alpha1.EventActionTakeBack}
	playerSentEvent    = status.Event{Reason: v1alpha1.EventPlayerSent, Action: v1alpha1.EventActionSend}
	worldAssignedEvent = status.Event{Reason: v1alpha1.EventWorldAssigned, Action: v1alpha1.EventActionCreate}
	refusedEvent       = status.Event{Reason: v1alpha1.EventAskRefused, Action: v1alpha1.EventActionRefuse}
)

func eventFor(request retirement.Request) status.Event {
	if request == retirement.Unretire {
		return unretiredEvent
	}
	return retiredEvent
}

// playerSentRef returns the related object of a PlayerSent event. Each combination of player and
// target gets a separate event. Repeating the same move increases the count of that event.
func playerSentRef(from *v1alpha1.Server, player, to string) *corev1.ObjectReference {
	return serverRef(from, fmt.Sprintf("players{%s}.to{%s}", player, to))
}

// refusalRef returns the related object of an AskRefused event. Each combination of request and
// cause gets a separate event.
func refusalRef(sender *v1alpha1.Server, description string, cause requestrules.Cause) *corev1.ObjectReference {
	return serverRef(sender, fmt.Sprintf("asks{%s}.refused{%s}", description, cause))
}

func serverRef(server *v1alpha1.Server, fieldPath string) *corev1.ObjectReference {
	return &corev1.ObjectReference{
		APIVersion: v1alpha1.GroupVersion.String(), Kind: string(podspec.KindServer),
		Namespace: server.Namespace, Name: server.Name, UID: server.UID, FieldPath: fieldPath,
	}
}
