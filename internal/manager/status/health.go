// SPDX-License-Identifier: Apache-2.0

package status

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

// Flux checks an object's health with the kstatus library. It reads Reconciling=True as in
// progress, Stalled=True as failed, and anything else as up to date (sigs.k8s.io/cli-utils v0.37.2,
// pkg/kstatus/status). The operator sets at most one of the two conditions.

// Reconciling sets Reconciling=True, which means that the object is not usable yet. The message
// repeats the reason and message of cause.
func (s *Conditions) Reconciling(cause metav1.Condition) {
	s.True(v1alpha1.ConditionReconciling, v1alpha1.ReasonInProgress, cause.Reason+": "+cause.Message)
}

// Stalled sets Stalled=True, which means that the object needs a user's action. The message repeats
// the reason and message of cause.
func (s *Conditions) Stalled(cause metav1.Condition) {
	s.True(v1alpha1.ConditionStalled, v1alpha1.ReasonActionRequired, cause.Reason+": "+cause.Message)
}

// GroupProgress holds the facts about a group that its conditions do not show.
type GroupProgress struct {
	// SpecIsNew is true in the first reconcile of a generation.
	SpecIsNew bool
	// AwaitsRollout is true during a rollout until one pod with the current spec has stayed up. For a
	// Persistent group, it is true until the last ordinal is updated.
	AwaitsRollout bool
	// Outage has the reason and message of an outage that package health finds, such as a frozen game. It
	// is zero without one.
	Outage metav1.Condition
}

// SummarizeGroup sets Reconciling or Stalled from the group's other conditions, so call it after
// they are set. Once a group has been Available with its current spec, ordinary scaling and pod
// replacement set neither condition.
func (s *Conditions) SummarizeGroup(progress GroupProgress) {
	available, _ := s.Get(v1alpha1.ConditionAvailable)
	progressing, _ := s.Get(v1alpha1.ConditionProgressing)
	short := available.Status != metav1.ConditionTrue
	gates := []catalogue.Gate{catalogue.Always, catalogue.AfterRollout}
	if progress.AwaitsRollout {
		gates = []catalogue.Gate{catalogue.Always, catalogue.DuringRollout, catalogue.WhileShort}
	} else if short {
		gates = append(gates, catalogue.WhileShort)
	}
	switch {
	case s.summarizeFirst(gates...):
	case progress.AwaitsRollout:
		s.Reconciling(progressing)
	case progress.Outage.Reason != "":
		s.Reconciling(progress.Outage)
	case short && (progress.SpecIsNew || IsSummarized(s.previous)):
		s.Reconciling(available)
	}
}

// Summarize is SummarizeGroup for an object without replicas. It reports whether a condition blocks.
func (s *Conditions) Summarize() bool {
	return s.summarizeFirst(catalogue.Always, catalogue.AfterRollout)
}

// summarizeFirst summarizes a condition of the first gate that has one. It sets Stalled if one of them
// needs a user's action, and otherwise Reconciling.
func (s *Conditions) summarizeFirst(gates ...catalogue.Gate) bool {
	for _, gate := range gates {
		var temporary []metav1.Condition
		for _, condition := range s.current {
			switch entry := catalogue.Lookup(condition); {
			case entry.Blocks != gate:
			case entry.Temporary:
				temporary = append(temporary, condition)
			default:
				s.Stalled(s.withCause(condition))
				return true
			}
		}
		if len(temporary) > 0 {
			s.Reconciling(temporary[0])
			return true
		}
	}
	return false
}

// withCause completes Degraded, which only says that starts have failed.
func (s *Conditions) withCause(condition metav1.Condition) metav1.Condition {
	if blocked, _ := s.Get(v1alpha1.ConditionStartBlocked); condition.Type == v1alpha1.ConditionDegraded && blocked.Status == metav1.ConditionTrue {
		condition.Message += ". Cause: " + blocked.Message
	}
	return condition
}

// IsSummarized reports whether the conditions include Reconciling or Stalled.
func IsSummarized(conditions []metav1.Condition) bool {
	return slices.ContainsFunc(conditions, isSummary)
}

// isSummary reports whether a condition is Reconciling or Stalled. These two only repeat another
// condition.
func isSummary(condition metav1.Condition) bool {
	return condition.Type == v1alpha1.ConditionReconciling || condition.Type == v1alpha1.ConditionStalled
}
