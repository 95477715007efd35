// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/rbacaudit"
)

const userRolesHead = `<!-- Generated from internal/rbacaudit/users.go by make docs. -->
# RBAC roles for users

The installation creates these ClusterRoles. Each has exactly the rules below, which tests check on a
real API server. The commands in the tables are subcommands of ` + "`kubectl spawnery`" + `.

**Anyone who can write a ServerGroup can read every Secret of its namespace**, because a group can mount any
of them. ` + "`pods/exec`" + ` exposes the Secrets that any pod of the namespace mounts, including the forwarding secret.
`

func userRolesPage() string {
	var page strings.Builder
	page.WriteString(userRolesHead)
	for _, role := range rbacaudit.UserRoles() {
		aggregation := "No standard role includes it."
		if len(role.AggregatedTo) > 0 {
			aggregation = "These standard roles include it: `" + strings.Join(role.AggregatedTo, "`, `") + "`."
		}
		fmt.Fprintf(&page, "\n## %s\n\n%s %s\n\n| group | resource | verbs | why |\n|---|---|---|---|\n", role.Name, role.Purpose, aggregation)
		for _, permission := range role.Permissions {
			page.WriteString(permissionRow(permission))
		}
	}
	page.WriteString("\n## The notifier's Role\n\nThe manifest of the [notifier](../operations/notifications.md) has this Role for its own ServiceAccount.\n\n" +
		"| group | resource | verbs | why |\n|---|---|---|---|\n")
	for _, permission := range rbacaudit.Notifier() {
		page.WriteString(permissionRow(permission))
	}
	return page.String()
}
