// SPDX-License-Identifier: Apache-2.0

package rbacaudit

// Notifier returns the rules of the Role that "kubectl spawnery notify --manifest" prints.
func Notifier() []Permission {
	permissions := spawneryRules([]string{"list"}, "It finds the same problems as `status`. It lists anew each time, so it needs no watch.",
		"networks", "proxygroups", "servergroups", "servers", "externalservers", "scaleboosts", "joinrules")
	for i := range permissions {
		permissions[i].Scope = OwnNamespace
	}
	return permissions
}
