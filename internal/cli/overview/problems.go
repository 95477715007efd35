// SPDX-License-Identifier: Apache-2.0

package overview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/health"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Severity is the weight of a problem.
type Severity string

// The severities.
const (
	// Error means that something does not work.
	Error Severity = "Error"
	// Warning means that something waits, or works with a limit.
	Warning Severity = "Warning"
)

// Problem is something about one object that needs attention.
type Problem struct {
	Severity  Severity `json:"severity"`
	Kind      string   `json:"kind"`
	Namespace string   `json:"namespace"`
	Name      string   `json:"name"`
	// Group is the group that the object is or belongs to.
	Group   string `json:"group,omitempty"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
	// Command shows more about the problem.
	Command string `json:"command"`
	// Outage marks an Error that keeps players from joining.
	Outage bool `json:"outage,omitempty"`
	// Headline says what has happened, and is safe to post in a chat.
	Headline string `json:"-"`
	// Posted marks a Warning that the notifier posts.
	Posted bool `json:"-"`

	repeated bool
	// condition is the type of the condition that reports the problem, if there is one.
	condition string
}

// The reasons of problems that no condition reports.
const (
	ReasonNoStatus       = "NoStatus"
	reasonStatusOutdated = "StatusOutdated"
	// ReasonDeletionPending means that a Server is deleted, but the manager has not started its drain.
	ReasonDeletionPending = "DeletionPending"
)

// IsStale reports whether the problem is that no manager has reacted, so that any status may be out of date.
func (p *Problem) IsStale() bool {
	return slices.Contains([]string{ReasonManagerSilent, ReasonNoStatus, reasonStatusOutdated, ReasonDeletionPending, health.ReasonBackupMissed}, p.Reason)
}

// ConcernsBackups reports whether the problem is with a group's backups or drills, or is a lost world.
func (p *Problem) ConcernsBackups() bool {
	return p.condition == v1alpha1.ConditionBackedUp || p.condition == v1alpha1.ConditionRestorable || p.condition == v1alpha1.ConditionWorldsIntact
}

// Condition returns the type of the condition that reports the problem, or "".
func (p *Problem) Condition() string { return p.condition }

// reactionTime is the time within which a running manager starts the drain of a deleted Server.
const reactionTime = 15 * time.Second

// kindOrder puts causes before their effects.
var kindOrder = []string{KindNetwork, KindProxyGroup, KindServerGroup, KindServer, KindExternalServer, KindScaleBoost, KindJoinRule}

func compareProblems(a, b Problem) int {
	return cmp.Or(
		cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.Namespace, b.Namespace),
		cmp.Compare(slices.Index(kindOrder, a.Kind), slices.Index(kindOrder, b.Kind)), cmp.Compare(a.Name, b.Name),
	)
}

// report adds the problems of an object.
func (b *builder) report(kind string, object metav1.Object, group string, problems []Problem) {
	for _, problem := range problems {
		problem.Kind, problem.Namespace, problem.Name, problem.Group = kind, object.GetNamespace(), object.GetName(), group
		problem.Message, problem.Command = b.hints.Complete(problem.Message), b.hints.Command(problem.Namespace, commandFor(&problem))
		if problem.repeated {
			b.repeats = append(b.repeats, problem)
		} else {
			b.problems = append(b.problems, problem)
		}
	}
}

// commandFor returns the arguments of the kubectl command that helps with a problem.
func commandFor(problem *Problem) string {
	resource := strings.ToLower(problem.Kind)
	switch {
	case problem.IsStale() || problem.Reason == reasonHeapAboveLimit:
		return "spawnery doctor"
	case problem.Kind == KindServerGroup && slices.Contains([]string{v1alpha1.ReasonBackupFailed, v1alpha1.ReasonBackupOverdue, v1alpha1.ReasonSnapshotLost}, problem.Reason):
		return "spawnery backups " + problem.Name
	case problem.Kind == KindServerGroup && (problem.Reason == v1alpha1.ReasonDrillFailed || problem.Reason == v1alpha1.ReasonDrillOverdue):
		return "get mcrestore -l " + naming.LabelGroup + "=" + problem.Name
	case problem.Kind == KindNetwork || problem.Kind == KindScaleBoost || problem.Kind == KindJoinRule:
		return "describe " + resource + "." + v1alpha1.GroupName + "/" + problem.Name
	}
	return "spawnery why " + resource + "/" + problem.Name
}

func ofState(state State) []Problem {
	const cause = " If this persists, no manager is running, or the manager does not watch this namespace."
	switch state {
	case NoStatus:
		return warning(ReasonNoStatus, "The manager has not written a status yet."+cause)
	case Outdated:
		return warning(reasonStatusOutdated, "The status describes an earlier spec."+cause)
	case Current, Deleting, Missing:
	}
	return nil
}

// assessed returns the problems of an object from the health report. It is the only source of Errors, so
// that each one also reaches the metrics.
func (b *builder) assessed(object metav1.Object) []Problem {
	problems := make([]Problem, len(b.health[object]))
	for i, found := range b.health[object] {
		problems[i] = Problem{Severity: Warning, Reason: found.Reason, Message: found.Message, Outage: found.IsOutage(), repeated: found.Repeated, condition: found.Condition}
		if found.IsError() {
			problems[i].Severity, problems[i].Headline = Error, found.Headline
		} else if found.Posted {
			problems[i].Posted, problems[i].Headline = true, found.Headline
		}
	}
	return problems
}

func ofDeletion(server *v1alpha1.Server, now time.Time) []Problem {
	serving := server.Status.Phase == v1alpha1.ServerReady || server.Status.Phase == v1alpha1.ServerRetiring
	if !serving || server.DeletionTimestamp == nil || now.Sub(server.DeletionTimestamp.Time) < reactionTime {
		return nil
	}
	return warning(ReasonDeletionPending, "The Server is marked for deletion, but no manager has processed the deletion. "+
		"The Server is drained and stopped as soon as a manager runs.")
}

// warning returns a list of one problem.
func warning(reason, message string) []Problem {
	return []Problem{{Severity: Warning, Reason: reason, Message: message}}
}
