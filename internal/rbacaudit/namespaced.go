// SPDX-License-Identifier: Apache-2.0

package rbacaudit

import "slices"

// IsClusterScoped reports whether a resource has no namespace. A RoleBinding cannot grant such a
// resource, so even a manager that watches only named namespaces needs it cluster-wide. The
// function covers the manager's resources, and a test compares it with the API server's discovery.
func IsClusterScoped(group, resource string) bool {
	switch group {
	case "authentication.k8s.io", "authorization.k8s.io":
		return slices.Contains([]string{"tokenreviews", "subjectaccessreviews"}, resource)
	case "":
		return slices.Contains([]string{"nodes", "persistentvolumes"}, resource)
	default:
		return false
	}
}
