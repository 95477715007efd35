// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// reportRoutes sets the RoutesAllowed condition. A proxy that is more open than the spec says comes first.
func reportRoutes(conditions *status.Conditions, group *v1alpha1.ProxyGroup, observed observation) {
	const condition, field = v1alpha1.ConditionRoutesAllowed, "spec.routing.refuseUnknownHosts"
	routing := &group.Spec.Routing
	switch {
	case !routing.RefusesUnknownHosts():
		reportAllowedGroups(conditions, routing, observed.groups)
	case len(group.Spec.Upstream.TrustedCIDRs) > 0:
		conditions.False(condition, v1alpha1.ReasonBehindUpstream, field+" has no effect with spec.upstream; remove the field, and configure "+
			"Velocity to refuse the unwanted host names")
	case len(routing.ForcedHosts) == 0:
		conditions.False(condition, v1alpha1.ReasonNoRoute, "no player can join, because "+field+" is set without forcedHosts; add the host names, or remove the field")
	case len(routing.AllowedGroups) > 0:
		reportAllowedGroups(conditions, routing, observed.groups)
	default:
		conditions.True(condition, v1alpha1.ReasonRoutesAllowed, "the proxies accept only the host names in spec.routing.forcedHosts")
	}
}

// reportAllowedGroups sets the RoutesAllowed condition of a group that is limited to some groups.
func reportAllowedGroups(conditions *status.Conditions, routing *v1alpha1.Routing, groups map[string]bool) {
	if len(routing.AllowedGroups) == 0 {
		return
	}
	outside := routesExcept(routing, routing.Allows)
	unknown := slices.DeleteFunc(slices.Clone(routing.AllowedGroups), func(name string) bool { return groups[name] })
	notFound := fmt.Sprintf("spec.routing.allowedGroups names groups that are not in this Network: %s. Create them, or correct the names",
		shorten.Join(unknown, maxListedGroups))
	switch {
	case len(outside) > 0:
		message := fmt.Sprintf("the proxies skip routes to groups that are not in spec.routing.allowedGroups: %s. Allow the groups, or remove the routes",
			shorten.Join(outside, maxListedGroups))
		if len(routing.Allowed(routing.FallbackGroups)) == 0 {
			message += ". No fallback group is allowed, so players can reach a server only through a forced host"
		}
		if len(unknown) > 0 {
			message += ". Also, " + notFound
		}
		conditions.False(v1alpha1.ConditionRoutesAllowed, v1alpha1.ReasonRouteNotAllowed, message)
	case len(unknown) > 0:
		conditions.False(v1alpha1.ConditionRoutesAllowed, v1alpha1.ReasonAllowedGroupNotFound, notFound)
	default:
		conditions.True(v1alpha1.ConditionRoutesAllowed, v1alpha1.ReasonRoutesAllowed,
			"the proxies reach only "+shorten.Join(routing.AllowedGroups, maxListedGroups))
	}
}

// routesExcept lists the fallback groups and the groups of forced hosts that do not match, each with
// the field that names it.
func routesExcept(routing *v1alpha1.Routing, matches func(group string) bool) []string {
	var routes []string
	check := func(names []string, where string) {
		for _, name := range names {
			if !matches(name) {
				routes = append(routes, fmt.Sprintf("%s (%s)", name, where))
			}
		}
	}
	check(routing.FallbackGroups, "fallbackGroups")
	for _, forced := range routing.ForcedHosts {
		check(forced.Groups, "forcedHosts "+forced.Host)
	}
	return routes
}
