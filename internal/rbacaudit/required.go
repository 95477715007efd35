// SPDX-License-Identifier: Apache-2.0

package rbacaudit

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// Required returns all permissions of the manager. The generated roles must match them exactly.
func Required() []Permission {
	permissions := apiPermissions()
	permissions = append(permissions, workloadPermissions()...)
	permissions = append(permissions, supportPermissions()...)
	return append(permissions, managerNamespacePermissions()...)
}

// apiPermissions returns the permissions for the spawnery.cloud kinds.
func apiPermissions() []Permission {
	status := "The manager writes status with server-side apply. It does not have the `update` verb, so a stale copy cannot overwrite another writer's changes."
	return []Permission{
		{
			Scope: Cluster, Group: v1alpha1.GroupName, Resource: "networks", Verbs: []string{"get", "list", "watch"},
			Reason: "Users own Networks. The manager only reads them.",
		},
		{
			Scope: Cluster, Group: v1alpha1.GroupName, Resource: "proxygroups", Verbs: []string{"get", "list", "watch"},
			Reason: "Users own ProxyGroups. The manager only reads them.",
		},
		{
			Scope: Cluster, Group: v1alpha1.GroupName, Resource: "servergroups", Verbs: []string{"get", "list", "watch"},
			Reason: "Users own ServerGroups. The manager only reads them, so autoscaling never edits a spec.",
		},
		{
			Scope: Cluster, Group: v1alpha1.GroupName, Resource: "externalservers", Verbs: []string{"get", "list", "watch"},
			Reason: "Users own ExternalServers. The manager only reads them, and runs a pod for each.",
		},
		{
			Scope: Cluster, Group: v1alpha1.GroupName, Resource: "worldassignments", Verbs: []string{"get", "list", "watch", "create"},
			Reason: "A WorldAssignment assigns a private world to a set of players, who are its members. The manager creates an assignment when a " +
				"plugin or a `/cloud` command requests a world, or to restore one after an uninstallation. It never edits or deletes assignments.",
		},
		{
			Scope: Cluster, Group: v1alpha1.GroupName, Resource: "scaleboosts", Verbs: []string{"get", "list", "watch", "create", "delete"},
			Reason: "Active boosts change the size of a group. The manager creates and ends boosts for schedules, plugins and " +
				"in-game commands, within the group's maxReplicas. It deletes expired boosts unless a GitOps tool tracks them.",
		},
		{
			Scope: Cluster, Group: v1alpha1.GroupName, Resource: "joinrules", Verbs: []string{"get", "list", "watch", "create", "delete"},
			Reason: "The manager sends bans, the allowlist, maintenance and queues to the proxies. It creates and deletes its own rules " +
				"for in-game commands, restores those of an earlier Network, and deletes expired rules unless a GitOps tool tracks them. It does not have the `patch` verb, so it cannot edit a rule.",
		},
		{
			Scope: Cluster, Group: v1alpha1.GroupName, Resource: "servers",
			Verbs: []string{"get", "list", "watch", "create", "patch", "delete"},
			Reason: "The manager creates and deletes the servers of each group. It patches them to set a finalizer and " +
				"to retire them, including on behalf of users, plugins and in-game commands.",
		},
		{
			Scope: Cluster, Group: v1alpha1.GroupName, Resource: "backups", Verbs: []string{"get", "list", "watch", "create", "patch", "delete"},
			Reason: "The manager runs each Backup. It creates the Backups that a group's spec.backup specifies, and deletes old Backups. Deleting " +
				"a Backup does not delete its snapshot. The manager sets an annotation on each Backup, so that it can later recognize a copy of that object.",
		},
		{
			Scope: Cluster, Group: v1alpha1.GroupName, Resource: "restores", Verbs: []string{"get", "list", "watch", "create", "delete"},
			Reason: "The manager runs each Restore. It creates restore drills according to a group's spec.backup.drillSchedule, and deletes " +
				"old drills that the group owns. It does not create or delete any other Restore.",
		},
		{Scope: Cluster, Group: v1alpha1.GroupName, Resource: "backups/status", Verbs: []string{"get", "patch"}, Reason: status},
		{Scope: Cluster, Group: v1alpha1.GroupName, Resource: "restores/status", Verbs: []string{"get", "patch"}, Reason: status},
		{Scope: Cluster, Group: v1alpha1.GroupName, Resource: "externalservers/status", Verbs: []string{"get", "patch"}, Reason: status},
		{Scope: Cluster, Group: v1alpha1.GroupName, Resource: "networks/status", Verbs: []string{"get", "patch"}, Reason: status},
		{Scope: Cluster, Group: v1alpha1.GroupName, Resource: "proxygroups/status", Verbs: []string{"get", "patch"}, Reason: status},
		{Scope: Cluster, Group: v1alpha1.GroupName, Resource: "servergroups/status", Verbs: []string{"get", "patch"}, Reason: status},
		{Scope: Cluster, Group: v1alpha1.GroupName, Resource: "servers/status", Verbs: []string{"get", "patch"}, Reason: status},
	}
}

// workloadPermissions returns the permissions for running servers and proxies.
func workloadPermissions() []Permission {
	const adoption = "The manager never deletes this object. It needs the `delete` verb to set the owner reference again after a restore, " +
		"on clusters with the OwnerReferencesPermissionEnforcement admission plugin."
	return []Permission{
		{
			Scope: Cluster, Resource: "pods",
			Verbs: []string{"get", "list", "watch", "create", "patch", "delete"},
			Reason: "Servers and proxies run as bare pods. The manager creates them, labels them while they have players, and deletes them. It " +
				"sets an annotation on the pods of `kubectl spawnery files` to let them proceed, and deletes those pods if they are " +
				"abandoned. Each Backup and Restore runs one pod. The manager gives each server pod a second owner reference, so that a foreground " +
				"deletion of the Server does not delete the pod before it is drained. Before it starts a server on an existing claim, it lists the " +
				"namespace's other pods to find any pod that still mounts the claim. Before it stops a world, it submits the next pod as a dry run.",
		},
		{
			// The verbs delete and update are omitted on purpose. Without delete, a bug can leave
			// an unused claim behind but cannot destroy a world. A patch raises the requested size
			// or removes the label of a Restore. An update could overwrite other fields.
			Scope: Cluster, Resource: "persistentvolumeclaims",
			Verbs: []string{"create", "get", "list", "watch", "patch"},
			Reason: "The manager creates a claim for each world and expands it by patching its requested size. It also creates the claim of a " +
				"Restore, and removes one label from that claim when the files are verified. The manager does not have the `delete` verb, " +
				"because only a user may delete a world. It does not have the `update` verb, because expanding a claim must not change its " +
				"other fields.",
		},
		{
			Scope: Cluster, Resource: "services", Verbs: []string{"get", "list", "watch", "create", "patch", "delete"},
			Reason: "A ServerGroup has a Service for spec.service and for spec.expose, and the manager deletes each Service when its field is " +
				"removed. Each ProxyGroup has a Service that players connect to. Garbage collection deletes " +
				"that Service with the group. " + adoption,
		},
		{
			Scope: Cluster, Group: "policy", Resource: "poddisruptionbudgets", Verbs: []string{"get", "list", "watch", "create", "patch", "delete"},
			Reason: "Each group has a PodDisruptionBudget for its pods with players, so that a node drain does not " +
				"disconnect the players. Garbage collection deletes the budget with the group. " + adoption,
		},
		{
			Scope: Cluster, Group: "networking.k8s.io", Resource: "networkpolicies",
			Verbs: []string{"get", "list", "watch", "create", "patch", "delete"},
			Reason: "Each ServerGroup has a NetworkPolicy that lets only its Network's proxies reach the game, and another NetworkPolicy for " +
				"spec.expose. The manager deletes these policies when the Network disables policies. Otherwise garbage collection deletes " +
				"them with the group.",
		},
		{
			Scope: Cluster, Resource: "nodes", Verbs: []string{"get", "list", "watch"},
			Reason: "The manager moves servers and the pods of ExternalServers off draining nodes if another node can run them. It also reports a node's " +
				"address for a ProxyGroup that is exposed by NodePort.",
		},
		{
			Scope: Cluster, Resource: "persistentvolumes", Verbs: []string{"get"},
			Reason: "The manager reads a world's PersistentVolume to learn whether the world's server can move to another node, or must wait for a node that is down.",
		},
	}
}

// supportPermissions returns the permissions for preparing namespaces, recording events and
// authenticating pods.
func supportPermissions() []Permission {
	return []Permission{
		{
			Scope: Cluster, Resource: "serviceaccounts", Verbs: []string{"create"},
			Reason: "The manager creates the ServiceAccounts of servers and proxies in each namespace. RBAC cannot restrict create by name.",
		},
		{
			Scope: Cluster, Resource: "serviceaccounts", Names: []string{"spawnery-server", "spawnery-proxy"}, Verbs: []string{"get"},
			Reason: "The manager reads an existing ServiceAccount with this name to check whether that ServiceAccount is managed by Spawnery.",
		},
		{
			Scope: Cluster, Resource: "configmaps", Verbs: []string{"create"},
			Reason: "The manager creates the spawnery-channel, spawnery-crashes and spawnery-join-rules ConfigMaps in each namespace. RBAC cannot restrict create by name.",
		},
		{
			Scope: Cluster, Resource: "configmaps", Names: []string{"spawnery-channel"}, Verbs: []string{"get", "patch"},
			Reason: "The manager keeps its address and CA certificate up to date in this ConfigMap.",
		},
		{
			Scope: Cluster, Resource: "configmaps", Names: []string{"spawnery-join-rules"}, Verbs: []string{"get", "patch"},
			Reason: "The manager keeps a copy of the JoinRules in this ConfigMap, for backups and for the next Network in the namespace.",
		},
		{
			Scope: Cluster, Resource: "configmaps", Names: []string{"spawnery-assignments"}, Verbs: []string{"get", "patch"},
			Reason: "`kubectl spawnery uninstall` saves the members of private worlds in this ConfigMap. The manager restores them for a new group, " +
				"and then removes them from the ConfigMap.",
		},
		{
			Scope: Cluster, Resource: "configmaps", Names: []string{"spawnery-crashes"}, Verbs: []string{"get", "patch"},
			Reason: "The manager keeps the error line of each recent crash in this ConfigMap. The line can contain a password, so it is not " +
				"stored in an object's status: more users can read a status than this ConfigMap. The manager does not read your ConfigMaps or " +
				"pod logs.",
		},
		{
			Scope: Cluster, Resource: "secrets", Verbs: []string{"create"},
			Reason: "The manager creates each Network's ticket key, and a forwarding secret for a Network that does not specify one. " +
				"It does not have the `get` verb, so it cannot read the Secrets in a network's namespace.",
		},
		{
			Scope: Cluster, Resource: "events", Verbs: []string{"create", "patch"},
			Reason: "The leader election code records its events through the core API group.",
		},
		{
			Scope: Cluster, Group: "events.k8s.io", Resource: "events", Verbs: []string{"create", "patch"},
			Reason: "The manager records its decisions as events, and patches the count of repeated events.",
		},
		{
			Scope: Cluster, Group: "authentication.k8s.io", Resource: "tokenreviews", Verbs: []string{"create"},
			Reason: "Agents and proxies authenticate with ServiceAccount tokens, which the API server verifies. " +
				"Clients of the secure metrics endpoint authenticate in the same way.",
		},
		{
			Scope: Cluster, Group: "authorization.k8s.io", Resource: "subjectaccessreviews", Verbs: []string{"create"},
			Reason: "With secure metrics, the manager asks the API server whether a client is allowed to read the metrics. The rule is " +
				"always granted, because an OLM Subscription can turn metrics on but cannot add a permission.",
		},
	}
}

// managerNamespacePermissions returns the permissions in the manager's namespace. Every rule except
// create is restricted by resource name, so that other Secrets stay unreadable even if a package
// manager such as OLM turns the Role into a ClusterRole.
func managerNamespacePermissions() []Permission {
	return []Permission{
		{
			Scope: OwnNamespace, Resource: "secrets", Verbs: []string{"create"},
			Reason: "The manager creates its certificate when it first starts. RBAC cannot restrict create by name.",
		},
		{
			Scope: OwnNamespace, Resource: "secrets", Names: []string{"spawnery-manager-tls"}, Verbs: []string{"get", "update", "patch"},
			Reason: "The manager reads and renews its certificate and CA without a cache. It does not have the `list` and `watch` verbs, " +
				"because they would expose all Secrets.",
		},
		{
			Scope: OwnNamespace, Group: "coordination.k8s.io", Resource: "leases", Verbs: []string{"create"},
			Reason: "The manager creates the leader election Lease when it first starts. RBAC cannot restrict create by name.",
		},
		{
			Scope: OwnNamespace, Group: "coordination.k8s.io", Resource: "leases", Names: []string{"spawnery-manager"},
			Verbs:  []string{"get", "update", "patch"},
			Reason: "The leader renews the Lease and releases it on exit.",
		},
		{
			Scope: OwnNamespace, Resource: "pods", Verbs: []string{"get"},
			Reason: "The manager reads its own pod, whose name is random, to learn whether another node could run that pod.",
		},
		{
			Scope: OwnNamespace, Group: "policy", Resource: "poddisruptionbudgets", Verbs: []string{"create"},
			Reason: "On a single node, the manager creates a PodDisruptionBudget to protect itself from a drain while players are online. RBAC cannot restrict create by name.",
		},
		{
			Scope: OwnNamespace, Group: "policy", Resource: "poddisruptionbudgets", Names: []string{"spawnery-manager-drain"}, Verbs: []string{"get", "delete"},
			Reason: "The manager deletes its own PodDisruptionBudget when the last player has left.",
		},
		{
			Scope: OwnNamespace, Group: "policy", Resource: "poddisruptionbudgets", Names: []string{"spawnery-manager"}, Verbs: []string{"get"},
			Reason: "The manager checks for the PodDisruptionBudget that is installed with a standby manager. If that budget exists, the manager does " +
				"not create another, because a pod with two budgets cannot be evicted.",
		},
	}
}
