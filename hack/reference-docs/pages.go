// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
	"github.com/spawnery/spawnery-operator/internal/rbacaudit"
)

const permissionsHead = `<!-- Generated from internal/rbacaudit/required.go by make docs. -->
# RBAC permissions of the manager

The ServiceAccount ` + "`spawnery-manager`" + ` has exactly these permissions. Tests check that this
list matches the roles that are generated from the code.

The permissions for watched namespaces apply in all namespaces by default. If the manager
[watches only named namespaces](../getting-started/install-namespaces.md), they apply in those namespaces and in the manager's own namespace.
`

func permissionsPage() string {
	var page strings.Builder
	page.WriteString(permissionsHead)
	for _, scope := range []struct {
		scope         rbacaudit.Scope
		clusterScoped bool
		title         string
	}{
		{rbacaudit.Cluster, true, "Cluster-wide"},
		{rbacaudit.Cluster, false, "In watched namespaces"},
		{rbacaudit.OwnNamespace, false, "In the manager's namespace"},
	} {
		fmt.Fprintf(&page, "\n## %s\n\n| group | resource | verbs | why |\n|---|---|---|---|\n", scope.title)
		for _, permission := range rbacaudit.Required() {
			if permission.Scope == scope.scope && rbacaudit.IsClusterScoped(permission.Group, permission.Resource) == scope.clusterScoped {
				page.WriteString(permissionRow(permission))
			}
		}
	}
	return page.String()
}

func permissionRow(permission rbacaudit.Permission) string {
	resource := "`" + permission.Resource + "`"
	if len(permission.Names) > 0 {
		resource += " named `" + strings.Join(permission.Names, "`, `") + "`"
	}
	return fmt.Sprintf("| %s | %s | %s | %s |\n",
		cmp.Or(permission.Group, "core"), resource, strings.Join(permission.Verbs, ", "), permission.Reason)
}

const conditionsHead = `<!-- Generated from internal/manager/status/catalogue by make docs. -->
# Conditions and their reasons

Every condition has an ` + "`observedGeneration`" + `. Its message describes the state and, for a
problem, the next step. [Health](../concepts/health.md) explains the severities, and when a problem's severity differs from these tables.
`

func conditionsPage() string {
	var page strings.Builder
	page.WriteString(conditionsHead)
	var kind, condition string
	for _, entry := range catalogue.Conditions() {
		if entry.Kind != kind {
			kind, condition = entry.Kind, ""
			fmt.Fprintf(&page, "\n## %s\n\n| condition | status | reason | severity | meaning |\n|---|---|---|---|---|\n", kind)
		}
		label := ""
		if entry.Type != condition {
			condition = entry.Type
			label = "`" + condition + "`"
		}
		fmt.Fprintf(&page, "| %s | %s | `%s` | %s | %s |\n", label, entry.Status, entry.Reason, entry.Severity, entry.Description)
	}
	return page.String()
}

const eventsHead = `<!-- Generated from internal/manager/status/catalogue by make docs. -->
# Events

A group records an event for each action on its servers or proxies, and for requests from plugins.
The event names the server, proxy or boost and gives the reason. Use
` + "`kubectl describe servergroup`" + ` to see the events.

An object also records an event when the status or reason of one of its [conditions](conditions.md)
changes. The event's reason is the condition's reason, and its action is the condition's type. It
is a warning if the condition needs your attention. An unchanged condition is not recorded again.
When more than 20 Servers start together, the event for first becoming Ready is limited to about one Server per second.

| object | reason | action | meaning |
|---|---|---|---|
`

func eventsPage() string {
	var page strings.Builder
	page.WriteString(eventsHead)
	for _, event := range catalogue.Events() {
		fmt.Fprintf(&page, "| %s | `%s` | `%s` | %s |\n", event.Kind, event.Reason, event.Action, event.Description)
	}
	return page.String()
}
