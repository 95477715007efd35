// SPDX-License-Identifier: Apache-2.0

package rbacaudit

// Notifier returns the rules of the Role that "kubectl spawnery notify --manifest" prints.
func Notifier() []Permission {
	permissions := spawneryRules([]string{"list"}, "The notifier finds the same problems as `status`. It lists the objects for each check, so it does not need the `watch` verb.",
		"networks", "proxygroups", "servergroups", "servers", "externalservers", "scaleboosts", "joinrules")
	for i := range permissions {
		permissions[i].Scope = OwnNamespace
	}
	return permissions
}
