// SPDX-License-Identifier: Apache-2.0

package rbacaudit

import (
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// UserRole is a ClusterRole that the installation provides for users.
type UserRole struct {
	Name string
	// Purpose says whom the role is for.
	Purpose string
	// AggregatedTo lists the standard roles of Kubernetes that include this role.
	AggregatedTo []string
	// Permissions are all rules of the role.
	Permissions []Permission
}

// UserRoles returns the roles for users. config/rbac/user_roles.yaml must match them exactly.
func UserRoles() []UserRole {
	read := spawneryRules([]string{"get", "list", "watch"}, "Every command reads the network's objects.",
		"networks", "proxygroups", "servergroups", "servers", "externalservers", "scaleboosts", "joinrules", "worldassignments", "backups", "restores")
	edit := slices.Concat(
		spawneryRules([]string{"create", "update", "patch", "delete", "deletecollection"}, "Users own these objects. `restart`, `wake` and `acknowledge-loss` annotate a group, `stop` and `start` edit it, and `ban`, `unban`, `maintenance` and `import` write JoinRules.",
			"networks", "proxygroups", "servergroups", "scaleboosts", "joinrules", "worldassignments"),
		spawneryRules([]string{"create", "update", "patch", "delete", "deletecollection"}, "`backup` and `restore` create these objects.",
			"backups", "restores"),
		spawneryRules([]string{"delete", "deletecollection"}, "`drain` and `restart` delete a Server. Only the manager creates Servers.", "servers"),
	)
	boost := spawneryRules([]string{"create", "delete"}, "`boost` and `pin` create a ScaleBoost, and `unboost` deletes it.", "scaleboosts")
	return []UserRole{
		{
			Name: "spawnery-viewer", AggregatedTo: []string{"view", "edit", "admin"}, Permissions: read,
			Purpose: "Grants read-only access to a network.",
		},
		{
			Name: "spawnery-booster", Permissions: slices.Concat(read, boost),
			Purpose: "Allows scaling groups within their `maxReplicas`. This includes pinning a group to 0 servers, which closes the group to " +
				"players, and ending other users' boosts.",
		},
		{
			Name: "spawnery-editor", AggregatedTo: []string{"edit", "admin"}, Permissions: edit,
			Purpose: "Adds write access to `spawnery-viewer`.",
		},
		{
			Name: "spawnery-admin", Permissions: slices.Concat(read, edit, adminPermissions()),
			Purpose: "Allows operating a network with all commands that work within one namespace.",
		},
	}
}

func spawneryRules(verbs []string, reason string, resources ...string) []Permission {
	var permissions []Permission
	for _, resource := range resources {
		permissions = append(permissions, Permission{Scope: Cluster, Group: v1alpha1.GroupName, Resource: resource, Verbs: verbs, Reason: reason})
	}
	return permissions
}

// adminPermissions returns what spawnery-admin has beyond spawnery-viewer and spawnery-editor.
func adminPermissions() []Permission {
	const events = "`status`, `why`, `report` and `kubectl events` read events to show what happened."
	inspect := []string{"get", "list"}
	return []Permission{
		{
			Scope: Cluster, Group: v1alpha1.GroupName, Resource: "externalservers", Verbs: []string{"create", "update", "patch", "delete", "deletecollection"},
			Reason: "An ExternalServer sends players to a host that the ExternalServer's author chooses. Because of this risk, the aggregated " +
				"roles do not include this rule.",
		},
		{
			Scope: Cluster, Group: v1alpha1.GroupName, Resource: "servers", Verbs: []string{"patch"},
			Reason: "`retire` and `unretire` annotate a Server. RBAC cannot limit a patch to annotations, so no aggregated role has this rule.",
		},
		{
			Scope: Cluster, Resource: "pods", Verbs: []string{"get", "list", "watch"},
			Reason: "The kubectl plugin's commands look up the pods of servers and proxies. `logs` and `restart` watch those pods.",
		},
		{
			Scope: Cluster, Resource: "pods", Verbs: []string{"create", "delete"},
			Reason: "`files` runs a short-lived pod on a claim. This permission is powerful, because a pod can use any ServiceAccount and Secret of " +
				"the namespace. If the namespace does not enforce a Pod Security level, a pod can take over its node.",
		},
		{
			Scope: Cluster, Resource: "configmaps", Names: []string{"spawnery-channel"}, Verbs: []string{"get"},
			Reason: "`files` and `notify --manifest` read the name of the operator's image, which their pods run. This ConfigMap does not contain secrets.",
		},
		{
			Scope: Cluster, Resource: "pods/exec", Verbs: []string{"get", "create"},
			Reason: "`players`, `send`, `kick`, `announce`, `exec`, `console`, `files` and `why` run a program in a pod. A WebSocket request needs the `get` verb, " +
				"and an SPDY request needs the `create` verb.",
		},
		{Scope: Cluster, Resource: "pods/log", Verbs: []string{"get"}, Reason: "`logs` and `report` read logs. `backup` and `restore` use logs to show their progress."},
		{
			Scope: Cluster, Resource: "configmaps", Names: []string{"spawnery-crashes"}, Verbs: []string{"get"},
			Reason: "`why` and the web console show the error line of each recent crash. Like a log, that line can contain a password.",
		},
		{
			Scope: Cluster, Resource: "configmaps", Names: []string{"spawnery-join-rules"}, Verbs: []string{"get"},
			Reason: "`recover` reads the copy of the JoinRules, so that it does not bring back a rule that was lifted. " +
				"`ban` and `unban` read its summary, so that they need not download all bans.",
		},
		{Scope: Cluster, Resource: "events", Verbs: []string{"list", "watch"}, Reason: events},
		{Scope: Cluster, Resource: "events", Verbs: []string{"create"}, Reason: "`kick` and `announce` record who ran them, in an event on the Network."},
		{Scope: Cluster, Group: "events.k8s.io", Resource: "events", Verbs: []string{"list", "watch"}, Reason: events},
		{
			Scope: Cluster, Resource: "namespaces", Verbs: []string{"get"},
			Reason: "`orphans` checks that the namespace exists, and `doctor` reads its Pod Security level. With a RoleBinding, the user can read only " +
				"the namespace of that binding.",
		},
		{
			Scope: Cluster, Resource: "persistentvolumeclaims", Verbs: inspect,
			Reason: "`orphans`, `doctor` and `files` read claims. The role cannot delete a claim.",
		},
		{Scope: Cluster, Resource: "resourcequotas", Verbs: inspect, Reason: "`doctor` checks the quotas."},
		{Scope: Cluster, Resource: "services", Verbs: inspect, Reason: "`doctor` checks the addresses of the proxies."},
	}
}
