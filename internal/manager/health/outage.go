// SPDX-License-Identifier: Apache-2.0

package health

import (
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

// ReasonUnavailable is the reason of an outage that no condition explains.
const ReasonUnavailable = "Unavailable"

// patience is how long players may be locked out, outside a planned start, before that is an outage.
// It leaves time for an alert and a notification within five minutes.
const patience = 2 * time.Minute

// causeIn returns the Error that best explains why an object is down, or nil.
func causeIn(problems []Problem) *Problem {
	var cause *Problem
	best := 0
	for i := range problems {
		if problem := &problems[i]; problem.IsError() && problem.explains > best {
			cause, best = problem, problem.explains
		}
	}
	return cause
}

// withOutage raises the known cause to an outage. Without one, it adds an outage that describes the symptom.
func withOutage(problems []Problem, symptom string) []Problem {
	if cause := causeIn(problems); cause != nil {
		cause.Severity = catalogue.Outage
		return problems
	}
	return append(problems, Problem{
		Severity: catalogue.Outage, Reason: ReasonUnavailable, Message: "Players cannot join: " + symptom,
		Headline: "A server or proxy is down, and the cause is not known.",
	})
}

// withShortage warns of a False Available or Ready condition, unless an Error explains it.
func withShortage(problems []Problem, condition metav1.Condition) []Problem {
	if condition.Status != metav1.ConditionFalse || causeIn(problems) != nil {
		return problems
	}
	return append(problems, Problem{Severity: catalogue.Warning, Condition: condition.Type, Reason: condition.Reason, Message: condition.Message})
}

// excuse withdraws the outages of an object that its owner has closed or deleted. A condition that
// reports a fault remains an Error.
func (n *network) excuse(object metav1.Object, problems []Problem) []Problem {
	closed := n.maintenance[""] || object.GetDeletionTimestamp() != nil
	switch object.(type) {
	case *v1alpha1.ServerGroup, *v1alpha1.ExternalServer:
		closed = closed || n.maintenance[object.GetName()]
	}
	for i := range problems {
		switch problem := &problems[i]; {
		case !closed || !problem.IsOutage():
		case problem.Condition == "":
			problem.Severity = catalogue.Warning
		default:
			problem.Severity = catalogue.Error
		}
	}
	return problems
}

// conditionOf returns the zero value for a missing condition.
func conditionOf(conditions []metav1.Condition, conditionType string) metav1.Condition {
	if condition := apimeta.FindStatusCondition(conditions, conditionType); condition != nil {
		return *condition
	}
	return metav1.Condition{}
}

// lasted reports whether limit has passed since a known time.
func lasted(since time.Time, limit time.Duration, now time.Time) bool {
	return !since.IsZero() && now.Sub(since) >= limit
}

// outageAfter returns the severity of a lockout that is normal while a network is being set up.
func outageAfter(since metav1.Time, now time.Time) catalogue.Severity {
	if lasted(since.Time, patience, now) {
		return catalogue.Outage
	}
	return catalogue.Warning
}

// markRefusedService makes a refusal an outage if it leaves ready pods without an address.
func markRefusedService(problems []Problem, ready *int32, address string) {
	if refused := causeIn(problems); refused != nil && ptr.Deref(ready, 0) > 0 && address == "" {
		refused.Severity = catalogue.Outage
	}
}

// softenWait makes a temporary obstacle a Warning until limit has passed. A group that scales up often
// waits for a new node.
func softenWait(problems []Problem, conditions []metav1.Condition, limit time.Duration, now time.Time) {
	for _, condition := range conditions {
		if problem := find(problems, condition.Type); problem != nil && catalogue.Lookup(condition).Waits && now.Sub(condition.LastTransitionTime.Time) < limit {
			problem.Severity = catalogue.Warning
		}
	}
}
