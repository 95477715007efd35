// SPDX-License-Identifier: Apache-2.0

package model

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Earliest returns the earliest non-zero time, or the zero time if there is none.
func Earliest(times ...time.Time) time.Time {
	var first time.Time
	for _, t := range times {
		if !t.IsZero() && (first.IsZero() || t.Before(first)) {
			first = t
		}
	}
	return first
}

// Later returns the later of two times.
func Later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// FormatTime formats a time for a note, as RFC 3339 in UTC.
func FormatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// FromAPITime converts an API timestamp to a time.Time. It returns the zero time for nil.
func FromAPITime(t *metav1.Time) time.Time {
	if t == nil {
		return time.Time{}
	}
	return t.Time
}

// ToAPITime converts a time to an API timestamp, in whole seconds. It returns nil for the zero time.
func ToAPITime(instant time.Time) *metav1.Time {
	if instant.IsZero() {
		return nil
	}
	return new(metav1.NewTime(instant).Rfc3339Copy())
}
