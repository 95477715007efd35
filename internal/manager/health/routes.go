// SPDX-License-Identifier: Apache-2.0

package health

import (
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

const (
	reasonNoAddress = "NoAddress"
	noEntrance      = "The proxies have no group to send players to."
)

// needsProxy leaves out a game that authenticates players itself, because its Joinable condition
// reports a missing route.
func needsProxy(group *v1alpha1.ServerGroup, now time.Time) bool {
	offered := ptr.Deref(group.Status.ReadyReplicas, 0) > 0 || group.Sleeps()
	return offered && !authentication.InEffect(group).GameAuthenticates() && lasted(model.FromAPITime(group.Status.FirstRegisteredAt), patience, now)
}

func (n *network) ofNetwork(object *v1alpha1.Network) []Problem {
	problems := ofConditions(object.Status.Conditions)
	if n.silent {
		problems = append(problems, Problem{
			Severity: catalogue.Error, Reason: ReasonManagerSilent, Message: DescribeSilence(object), Headline: "The operator has stopped working.",
		})
	}
	if n.needsProxy && n.proxies == 0 {
		problems = append(problems, Problem{
			Severity: catalogue.Outage, Reason: v1alpha1.ReasonNoRoute, Headline: "The network has no proxy.",
			Message: "Players cannot join the servers that need a proxy, because the Network has no ProxyGroup. Create one.",
		})
	}
	return problems
}

func (n *network) ofProxyGroup(group *v1alpha1.ProxyGroup) []Problem {
	status := &group.Status
	problems, available := ofConditions(status.Conditions), conditionOf(status.Conditions, v1alpha1.ConditionAvailable)
	markRefusedService(problems, status.ReadyReplicas, status.Address)
	switch {
	case ptr.Deref(status.ReadyReplicas, 0) > 0:
		softenWait(problems, status.Conditions, DefaultStartupDeadline, n.now)
		problems = n.withAddress(withShortage(problems, available), group, available)
	case isDown(available, problems, n.now):
		problems = withOutage(problems, available.Message)
	default:
		problems = withShortage(problems, available)
	}
	return n.withRouting(problems, group)
}

// isDown reports whether a condition is False for a known cause, or for too long.
func isDown(condition metav1.Condition, problems []Problem, now time.Time) bool {
	return condition.Status == metav1.ConditionFalse && (causeIn(problems) != nil || lasted(condition.LastTransitionTime.Time, patience, now))
}

// withAddress counts only a pending load balancer as an outage. A node port works even if its node reports no address.
func (n *network) withAddress(problems []Problem, group *v1alpha1.ProxyGroup, available metav1.Condition) []Problem {
	if group.Status.Address != "" || available.Type == "" || slices.ContainsFunc(problems, Problem.IsOutage) {
		return problems
	}
	problem := Problem{
		Severity: catalogue.Warning, Reason: reasonNoAddress, Message: "Players have no address to connect to: " + available.Message,
		Headline: "The proxies have no address.",
	}
	if group.Spec.Expose.Type == v1alpha1.ExposeLoadBalancer {
		problem.Severity = outageAfter(available.LastTransitionTime, n.now)
	}
	return append(problems, problem)
}

// withRouting reports routes to groups that the Network does not have. They are an outage if a player
// who connects has no group left.
func (n *network) withRouting(problems []Problem, group *v1alpha1.ProxyGroup) []Problem {
	routing := &group.Spec.Routing
	exists := func(name string) bool { return n.destinations[name] }
	all := slices.Clone(routing.FallbackGroups)
	for _, forced := range routing.ForcedHosts {
		all = append(all, forced.Groups...)
	}
	entrances := slices.Clone(routing.Allowed(routing.FallbackGroups))
	if len(entrances) == 0 || routing.RefusesUnknownHosts() {
		entrances = slices.Clone(routing.Allowed(all))
	}
	for _, entry := range group.Spec.Upstream.Entries {
		entrances = append(entrances, entry.Group)
	}
	severity := catalogue.Warning
	if !slices.ContainsFunc(entrances, exists) {
		severity = outageAfter(group.CreationTimestamp, n.now)
	}
	if missing := slices.DeleteFunc(all, exists); len(missing) > 0 {
		slices.Sort(missing)
		return append(problems, Problem{
			Severity: severity, Reason: v1alpha1.ReasonGroupNotFound, Headline: noEntrance,
			Message: "spec.routing names ServerGroups that this Network does not have: " + strings.Join(slices.Compact(missing), ", ") + ". Create them, or correct the names.",
		})
	}
	if refused := find(problems, v1alpha1.ConditionRoutesAllowed); refused != nil && severity > refused.Severity {
		refused.Severity, refused.Headline = severity, noEntrance
	}
	return problems
}

func ofExternal(external *v1alpha1.ExternalServer, now time.Time) []Problem {
	problems, ready := ofConditions(external.Status.Conditions), conditionOf(external.Status.Conditions, v1alpha1.ConditionReady)
	switch {
	// The players go to the group or the server that has taken the name.
	case slices.ContainsFunc(problems, func(p Problem) bool { return p.Reason == v1alpha1.ReasonNameTaken || p.IsOutage() }):
		return problems
	case isDown(ready, problems, now):
		return withOutage(problems, ready.Message)
	}
	return withShortage(problems, ready)
}
