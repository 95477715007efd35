// SPDX-License-Identifier: Apache-2.0

package status

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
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
		if catalogue.Lookup(transition.New).Severity != catalogue.None {
			eventType = corev1.EventTypeWarning
		} else if transition.Old.Type == "" {
			continue
		}
		recorder.Eventf(object, nil, eventType, transition.New.Reason, transition.New.Type, "%s", EventNote(transition.New.Message))
	}
}

// EventNote truncates a message to the size limit of an event note, without splitting a character.
func EventNote(message string) string { return shorten.Bytes(message, maxNote) }
