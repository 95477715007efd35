// SPDX-License-Identifier: Apache-2.0

package overview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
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
}

// The reasons of problems that no condition reports.
const (
	ReasonNoStatus       = "NoStatus"
	reasonStatusOutdated = "StatusOutdated"
	reasonNoAddress      = "NoAddress"
	// ReasonDeletionPending means that a Server is deleted, but the manager has not started its drain.
	ReasonDeletionPending = "DeletionPending"
)

// IsStale reports whether the problem is that no manager has reacted, so that any status may be out of date.
func (p *Problem) IsStale() bool {
	return slices.Contains([]string{ReasonNoStatus, reasonStatusOutdated, ReasonDeletionPending, reasonBackupMissed}, p.Reason)
}

// reactionTime is the time within which a running manager starts the drain of a deleted Server.
const reactionTime = 15 * time.Second

// warnings are the types of conditions whose problems do not stop an object from working.
var warnings = []string{
	v1alpha1.ConditionAvailable, v1alpha1.ConditionProgressing, v1alpha1.ConditionScalingLimited, v1alpha1.ConditionBackingOff,
	v1alpha1.ConditionNodeDraining, v1alpha1.ConditionClientAddressHidden, v1alpha1.ConditionConfigApplied, v1alpha1.ConditionStorageResize,
	v1alpha1.ConditionRoutesAllowed, v1alpha1.ConditionAddressAssigned,
	v1alpha1.ConditionCountsAgree, v1alpha1.ConditionDrainProgressing, v1alpha1.ConditionForwardingSecretCurrent, v1alpha1.ConditionConfigMapsCurrent,
	v1alpha1.ConditionEntriesReady,
	v1alpha1.ConditionLuckPermsConnected, v1alpha1.ConditionTicketKeyEnforced, v1alpha1.ConditionSleepReady, v1alpha1.ConditionBoostsScheduled, v1alpha1.ConditionFieldsIgnored,
	v1alpha1.ConditionBackedUp, v1alpha1.ConditionRestorable, v1alpha1.ConditionRestartScheduled, v1alpha1.ConditionAssignmentsEnforced,
}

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
		b.problems = append(b.problems, problem)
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
	const cause = " If this lasts, no manager is running, or the manager does not watch this namespace."
	switch state {
	case NoStatus:
		return warning(ReasonNoStatus, "The manager has not written a status yet."+cause)
	case Outdated:
		return warning(reasonStatusOutdated, "The status describes an earlier spec."+cause)
	case Current, Deleting, Missing:
	}
	return nil
}

func ofCondition(condition *metav1.Condition) Problem {
	problem := Problem{Severity: Error, Reason: condition.Reason, Message: condition.Message}
	if slices.Contains(warnings, condition.Type) && !status.IsHold(condition.Reason) || condition.Reason == v1alpha1.ReasonNearSizeLimit {
		problem.Severity = Warning
	}
	return problem
}

// ofConditions returns the conditions for which the manager records a warning, and a proxy rollout that
// has no node. It leaves out a condition that another one quotes, and the one that BackupProblems reports.
func ofConditions(conditions []metav1.Condition) []Problem {
	var problems []Problem
	for i := range conditions {
		condition := &conditions[i]
		if status.IsProblem(*condition) && condition.Type != v1alpha1.ConditionBackedUp || condition.Reason == v1alpha1.ReasonNoNodeToSurge {
			problems = slices.DeleteFunc(problems, func(earlier Problem) bool { return strings.Contains(condition.Message, earlier.Message) })
			problems = append(problems, ofCondition(condition))
		}
	}
	return problems
}

// ofGroup also reports a group below its minimum, unless an error explains that.
func ofGroup(conditions []metav1.Condition) []Problem {
	problems := ofConditions(conditions)
	explained := slices.ContainsFunc(problems, func(problem Problem) bool { return problem.Severity == Error })
	if !explained && apimeta.IsStatusConditionFalse(conditions, v1alpha1.ConditionAvailable) {
		problems = append(problems, ofCondition(apimeta.FindStatusCondition(conditions, v1alpha1.ConditionAvailable)))
	}
	return problems
}

func ofDeletion(server *v1alpha1.Server, now time.Time) []Problem {
	serving := server.Status.Phase == v1alpha1.ServerReady || server.Status.Phase == v1alpha1.ServerRetiring
	if !serving || server.DeletionTimestamp == nil || now.Sub(server.DeletionTimestamp.Time) < reactionTime {
		return nil
	}
	return warning(ReasonDeletionPending, "The Server is deleted, but no manager has reacted. It is drained and stopped as soon as a manager runs.")
}

// ofServer leaves out a server that is Terminating, because it keeps the conditions of its last phase.
func ofServer(server *v1alpha1.ServerStatus) []Problem {
	if server.Phase == v1alpha1.ServerTerminating {
		return nil
	}
	return ofConditions(server.Conditions)
}

func ofAddress(group *v1alpha1.ProxyGroupStatus) []Problem {
	available := apimeta.FindStatusCondition(group.Conditions, v1alpha1.ConditionAvailable)
	if group.Address != "" || ptr.Deref(group.ReadyReplicas, 0) == 0 || available == nil {
		return nil
	}
	return warning(reasonNoAddress, "Players have no address to connect to: "+available.Message)
}

// ofRouting reports routes to groups that the Network does not have. The ProxyGroup is accepted anyway.
func ofRouting(routing *v1alpha1.Routing, network *Network) []Problem {
	missing := slices.Clone(routing.FallbackGroups)
	for _, forced := range routing.ForcedHosts {
		missing = append(missing, forced.Groups...)
	}
	missing = slices.DeleteFunc(missing, func(name string) bool {
		return network.External(name) != nil || slices.ContainsFunc(network.ServerGroups, func(group *ServerGroup) bool { return group.Name == name })
	})
	if len(missing) == 0 {
		return nil
	}
	slices.Sort(missing)
	return warning(v1alpha1.ReasonGroupNotFound, "spec.routing names ServerGroups that this Network does not have: "+strings.Join(slices.Compact(missing), ", ")+
		". Create them, or correct the names.")
}

// warning returns a list of one problem.
func warning(reason, message string) []Problem {
	return []Problem{{Severity: Warning, Reason: reason, Message: message}}
}
