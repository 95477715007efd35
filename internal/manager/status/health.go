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
}

// SummarizeGroup sets Reconciling or Stalled from the group's other conditions, so call it after
// they are set. Once a group has been Available with its current spec, ordinary scaling and pod
// replacement set neither condition.
func (s *Conditions) SummarizeGroup(progress GroupProgress) {
	accepted, _ := s.Get(v1alpha1.ConditionAccepted)
	blocked, _ := s.Get(v1alpha1.ConditionStartBlocked)
	degraded, _ := s.Get(v1alpha1.ConditionDegraded)
	progressing, _ := s.Get(v1alpha1.ConditionProgressing)
	crashing, _ := s.Get(v1alpha1.ConditionCrashing)
	joinable, _ := s.Get(v1alpha1.ConditionJoinable)
	switch {
	case accepted.Status == metav1.ConditionFalse:
		s.SummarizeProblem(accepted)
	case degraded.Status == metav1.ConditionTrue:
		if blocked.Status == metav1.ConditionTrue {
			degraded.Message += ". Cause: " + blocked.Message
		}
		s.Stalled(degraded)
	case catalogue.Lookup(progressing).Severity >= catalogue.Error:
		s.Stalled(progressing)
	case crashing.Status == metav1.ConditionTrue && progress.AwaitsRollout:
		s.Stalled(crashing)
	case joinable.Status == metav1.ConditionFalse && !progress.AwaitsRollout:
		s.SummarizeProblem(joinable)
	default:
		s.summarizeStart(progress, blocked, progressing)
	}
}

// summarizeStart summarizes a group that is not Available yet, or awaits its rollout.
func (s *Conditions) summarizeStart(progress GroupProgress, blocked, progressing metav1.Condition) {
	switch available, _ := s.Get(v1alpha1.ConditionAvailable); {
	case available.Status == metav1.ConditionTrue && !progress.AwaitsRollout:
	case blocked.Status == metav1.ConditionTrue:
		s.SummarizeProblem(blocked)
	case progress.AwaitsRollout:
		s.Reconciling(progressing)
	case progress.SpecIsNew || slices.ContainsFunc(s.previous, isSummary):
		s.Reconciling(available)
	}
}

// SummarizeProblem sets Reconciling for a problem that often ends by itself, and Stalled for any other.
func (s *Conditions) SummarizeProblem(problem metav1.Condition) {
	if catalogue.Lookup(problem).Temporary {
		s.Reconciling(problem)
		return
	}
	s.Stalled(problem)
}

// isSummary reports whether a condition is Reconciling or Stalled. These two only repeat another
// condition.
func isSummary(condition metav1.Condition) bool {
	return condition.Type == v1alpha1.ConditionReconciling || condition.Type == v1alpha1.ConditionStalled
}
