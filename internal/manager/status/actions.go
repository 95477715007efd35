// SPDX-License-Identifier: Apache-2.0

package status

import (
	"context"
	"slices"
	"strings"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
)

// Event holds the reason and the action of a Kubernetes event. The event records something that a
// group did to a server or a proxy.
type Event struct{ Reason, Action string }

// Member is a server or a proxy of a group.
type Member interface {
	runtime.Object
	metav1.Object
}

// Record logs a completed action and records it as an event on the group.
func (d Event) Record(ctx context.Context, recorder events.EventRecorder, group runtime.Object, member Member, message string) {
	d.RecordAll(ctx, recorder, group, []Member{member}, message)
}

// maxNamesPerEvent leaves room for the message in the note of an event that names several members.
const maxNamesPerEvent = 10

// RecordAll is like Record for members that share one message. It logs each of them, and records one
// event for up to ten. The event's related object is the first member that it names.
func (d Event) RecordAll(ctx context.Context, recorder events.EventRecorder, group runtime.Object, members []Member, message string) {
	for batch := range slices.Chunk(members, maxNamesPerEvent) {
		names := make([]string, 0, len(batch))
		for _, member := range batch {
			logr.FromContextOrDiscard(ctx).Info(d.Reason, "member", member.GetName(), "why", message)
			names = append(names, member.GetName())
		}
		recorder.Eventf(group, batch[0], corev1.EventTypeNormal, d.Reason, d.Action, "%s", memberNote(strings.Join(names, ", "), message))
	}
}

// RecordForPart is like Record, but the event's related object is a reference with a FieldPath.
// client-go's recorder merges events that differ only in their notes, and keeps the first note. A
// different FieldPath for each event prevents that, so every note is kept.
func (d Event) RecordForPart(ctx context.Context, recorder events.EventRecorder, group runtime.Object, part *corev1.ObjectReference, message string) {
	logr.FromContextOrDiscard(ctx).Info(d.Reason, "member", part.Name, "part", part.FieldPath, "why", message)
	recorder.Eventf(group, part, corev1.EventTypeNormal, d.Reason, d.Action, "%s", memberNote(part.Name, message))
}

// memberNote returns an event note that starts with the member's name.
func memberNote(name, message string) string {
	if strings.HasPrefix(message, name+" ") {
		return EventNote(message)
	}
	return EventNote(name + ": " + message)
}
