// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"fmt"
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// usableEntries returns the entries of allowed groups for the proxies' settings.
func usableEntries(group *v1alpha1.ProxyGroup) []*agentv1alpha1.UpstreamEntry {
	var entries []*agentv1alpha1.UpstreamEntry
	for _, entry := range group.Spec.Upstream.Entries {
		if group.Spec.Routing.Allows(entry.Group) {
			entries = append(entries, &agentv1alpha1.UpstreamEntry{Name: entry.Name, Group: entry.Group, Port: entry.Port})
		}
	}
	return entries
}

// portProblems returns the reasons why proxies cannot open the ports of entries.
func (o observation) portProblems() []string {
	var reasons []string
	for _, pod := range o.pods {
		for _, problem := range pod.state.Report.GetConfigProblems() {
			if problem.GetPart() == agentv1alpha1.ConfigPart_CONFIG_PART_UNSPECIFIED && problem.GetKey() == agentv1alpha1.EntryPortProblem {
				reasons = append(reasons, shorten.Bytes(problem.GetReason(), maxProblemLength))
			}
		}
	}
	slices.Sort(reasons)
	return slices.Compact(reasons)
}

// reportEntries sets the EntriesReady condition. The previous one is kept while no proxy is reporting.
func reportEntries(conditions *status.Conditions, group *v1alpha1.ProxyGroup, observed observation) {
	const condition = v1alpha1.ConditionEntriesReady
	if len(group.Spec.Upstream.Entries) == 0 {
		return
	}
	missing := entriesExcept(group, func(name string) bool { return observed.groups[name] })
	excluded := entriesExcept(group, group.Spec.Routing.Allows)
	closed := observed.portProblems()
	switch {
	case len(closed) > 0:
		conditions.False(condition, v1alpha1.ReasonPortNotOpen, shorten.Join(closed, maxListedProblems)+
			"; choose another port in spec.upstream.entries and in velocity.toml")
	case len(excluded) > 0:
		conditions.False(condition, v1alpha1.ReasonRouteNotAllowed, "the ports of these groups stay closed, because they are not in spec.routing.allowedGroups: "+
			shorten.Join(excluded, maxListedGroups)+"; add the groups to that field, or remove them from spec.upstream.entries")
	case len(missing) > 0:
		conditions.False(condition, v1alpha1.ReasonGroupNotFound, "spec.upstream.entries names groups that are not in this Network: "+
			shorten.Join(missing, maxListedGroups)+"; create them or correct the entries")
	case slices.ContainsFunc(observed.pods, func(pod observedPod) bool { return pod.state.Freshness == sessions.Fresh }):
		conditions.True(condition, v1alpha1.ReasonPortsOpen, "the proxies listen on the port of each entry; to print the lines for velocity.toml, "+
			"run: kubectl spawnery velocity")
	default:
		conditions.Keep(condition)
	}
}

// entriesExcept describes the entries whose groups do not match.
func entriesExcept(group *v1alpha1.ProxyGroup, matches func(group string) bool) []string {
	var entries []string
	for _, entry := range group.Spec.Upstream.Entries {
		if !matches(entry.Group) {
			entries = append(entries, fmt.Sprintf("%s (entry %s)", entry.Group, entry.Name))
		}
	}
	return entries
}
