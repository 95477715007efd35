// SPDX-License-Identifier: Apache-2.0

package status

import (
	"slices"
	"strings"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
)

// maxMessage is the API's limit for a condition message, in bytes.
const maxMessage = 32 * 1024

// Conditions collects the conditions of an object during one reconcile.
type Conditions struct {
	previous   []metav1.Condition
	generation int64
	now        time.Time
	current    []metav1.Condition
}

// NewConditions returns an empty set for an object whose status has the conditions in previous.
func NewConditions(previous []metav1.Condition, generation int64, now time.Time) *Conditions {
	return &Conditions{previous: previous, generation: generation, now: now, current: make([]metav1.Condition, 0, len(previous))}
}

// True sets a condition to True.
func (s *Conditions) True(conditionType, reason, message string) {
	s.set(conditionType, metav1.ConditionTrue, reason, message)
}

// False sets a condition to False.
func (s *Conditions) False(conditionType, reason, message string) {
	s.set(conditionType, metav1.ConditionFalse, reason, message)
}

// Unknown sets a condition to Unknown.
func (s *Conditions) Unknown(conditionType, reason, message string) {
	s.set(conditionType, metav1.ConditionUnknown, reason, message)
}

// Keep copies a condition unchanged from the previous status, if it is there. Use it when a
// reconcile has no new information about the condition.
func (s *Conditions) Keep(conditionType string) {
	if previous, ok := s.Previous(conditionType); ok {
		s.replace(previous)
	}
}

func (s *Conditions) set(conditionType string, status metav1.ConditionStatus, reason, message string) {
	condition := metav1.Condition{
		Type: conditionType, Status: status, Reason: reason, Message: shorten.Bytes(message, maxMessage),
		ObservedGeneration: s.generation, LastTransitionTime: metav1.NewTime(s.now),
	}
	if previous, ok := s.Previous(conditionType); ok && previous.Status == status {
		condition.LastTransitionTime = previous.LastTransitionTime
	}
	s.replace(condition)
}

func (s *Conditions) replace(condition metav1.Condition) {
	s.current = slices.DeleteFunc(s.current, func(c metav1.Condition) bool { return c.Type == condition.Type })
	s.current = append(s.current, condition)
}

// Previous returns a condition from the previous status.
func (s *Conditions) Previous(conditionType string) (metav1.Condition, bool) {
	return find(s.previous, conditionType)
}

// Get returns a condition that was set during this reconcile.
func (s *Conditions) Get(conditionType string) (metav1.Condition, bool) {
	return find(s.current, conditionType)
}

func find(conditions []metav1.Condition, conditionType string) (metav1.Condition, bool) {
	if condition := apimeta.FindStatusCondition(conditions, conditionType); condition != nil {
		return *condition, true
	}
	return metav1.Condition{}, false
}

// Transition is a change in the status or reason of a condition. Old is the zero value for a new
// condition.
type Transition struct {
	Old metav1.Condition
	New metav1.Condition
}

// Transitions returns the conditions that are new or have changed, in the order in which they were set.
func (s *Conditions) Transitions() []Transition {
	var transitions []Transition
	for _, current := range s.current {
		previous, ok := s.Previous(current.Type)
		if !ok || previous.Status != current.Status || previous.Reason != current.Reason {
			transitions = append(transitions, Transition{Old: previous, New: current})
		}
	}
	return transitions
}

// List returns the conditions sorted by type, ready to be written to the status. If nothing has
// changed, it returns the previous slice, which makes comparing the two statuses cheap. Callers must
// not modify the result.
func (s *Conditions) List() []metav1.Condition {
	byType := func(a, b metav1.Condition) int { return strings.Compare(a.Type, b.Type) }
	isNew := func(condition metav1.Condition) bool { return !slices.Contains(s.previous, condition) }
	if len(s.current) == len(s.previous) && slices.IsSortedFunc(s.previous, byType) && !slices.ContainsFunc(s.current, isNew) {
		return slices.Clip(s.previous)
	}
	list := slices.Clone(s.current)
	slices.SortFunc(list, byType)
	return list
}
