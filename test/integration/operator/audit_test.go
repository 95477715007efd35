// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package operator

import (
	"encoding/json"
	"fmt"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/rbacaudit"
	"github.com/spawnery/spawnery-operator/internal/testing/auditlog"
)

// managerCalls returns the manager's requests from the audit log.
func (c *cluster) managerCalls() []auditlog.Call { return c.Calls(GinkgoTB(), managerUser) }

// expectClaimsOnlyCreatedAndExpanded checks in the audit log that the manager made only two kinds
// of writes to claims: creating one without owners or finalizers, and patching its storage request.
func (c *cluster) expectClaimsOnlyCreatedAndExpanded() {
	GinkgoHelper()
	created := 0
	for _, call := range c.managerCalls() {
		if call.Resource != "persistentvolumeclaims" || call.Name == probeClaim {
			continue
		}
		Expect(call.Subresource).To(BeEmpty(), "%+v", call)
		switch call.Verb {
		case "get", "list", "watch":
		case "create":
			var claim corev1.PersistentVolumeClaim
			Expect(json.Unmarshal([]byte(call.Body), &claim)).To(Succeed())
			Expect(claim.OwnerReferences).To(BeEmpty(), call.Body)
			Expect(claim.Finalizers).To(BeEmpty(), call.Body)
			created++
		case "patch":
			Expect(patchedFields(call.Body)).To(ConsistOf(
				"metadata.uid", "metadata.resourceVersion", "spec.resources.requests.storage"), call.Body)
		default:
			Fail(fmt.Sprintf("unexpected request for a claim: %+v", call))
		}
	}
	Expect(created).To(BeNumerically(">", 0), "the audit log must contain the writes to claims")
}

// patchedFields returns the paths of the fields that a merge patch sets.
func patchedFields(patch string) []string {
	GinkgoHelper()
	var document map[string]any
	Expect(json.Unmarshal([]byte(patch), &document)).To(Succeed())
	var paths []string
	var walk func(path string, value any)
	walk = func(path string, value any) {
		fields, nested := value.(map[string]any)
		if !nested {
			paths = append(paths, path[1:])
			return
		}
		for name, field := range fields {
			walk(path+"."+name, field)
		}
	}
	walk("", document)
	return paths
}

// repeatedEventGrant is a permission that the manager uses only if an event repeats within minutes.
// Whether that happens in the specs depends on timing.
const repeatedEventGrant = "ClusterRole: patch events.events.k8s.io"

// coveredByWatch reports whether a grant allows get or list on a resource that the manager watches.
// Such a grant may stay unused: reads from the cache send no request, and the cache needs list only
// if the API server cannot send the initial objects in the watch.
func coveredByWatch(grant rbacaudit.Grant, used []rbacaudit.Grant) bool {
	watch := grant
	watch.Verb = "watch"
	return (grant.Verb == "get" || grant.Verb == "list") && slices.Contains(used, watch)
}

// unusedGrants returns the permissions that the lifecycle specs do not use. The manager needs them
// for leader election, certificate renewal, secure metrics and a changed endpoint. The list also has
// the verb get on each status subresource, which is granted together with the write verbs. These specs
// delete no Service or budget. The API server also checks that verb when the manager adopts one.
// They have no schedule of backups or drills, no crash with an error line and no ban from the game, which other tests cover.
func unusedGrants() []string {
	return []string{
		"ClusterRole: create events",
		"ClusterRole: patch events",
		"ClusterRole: create subjectaccessreviews.authorization.k8s.io",
		"ClusterRole: patch configmaps spawnery-channel",
		"ClusterRole: patch configmaps spawnery-join-rules",
		"ClusterRole: get configmaps spawnery-assignments",
		"ClusterRole: patch configmaps spawnery-assignments",
		"ClusterRole: get configmaps spawnery-crashes",
		"ClusterRole: patch configmaps spawnery-crashes",
		"ClusterRole: delete services",
		"ClusterRole: delete poddisruptionbudgets.policy",
		"ClusterRole: create backups.spawnery.cloud",
		"ClusterRole: delete backups.spawnery.cloud",
		"ClusterRole: create restores.spawnery.cloud",
		"ClusterRole: delete restores.spawnery.cloud",
		"ClusterRole: create joinrules.spawnery.cloud",
		"ClusterRole: create worldassignments.spawnery.cloud",
		"ClusterRole: get backups/status.spawnery.cloud",
		"ClusterRole: get restores/status.spawnery.cloud",
		"ClusterRole: get externalservers/status.spawnery.cloud",
		"ClusterRole: get networks/status.spawnery.cloud",
		"ClusterRole: get proxygroups/status.spawnery.cloud",
		"ClusterRole: get servergroups/status.spawnery.cloud",
		"ClusterRole: get servers/status.spawnery.cloud",
		"Role: update secrets spawnery-manager-tls",
		"Role: patch secrets spawnery-manager-tls",
		// Only a manager in a pod protects itself from a drain.
		"Role: get pods",
		"Role: create poddisruptionbudgets.policy",
		"Role: get poddisruptionbudgets.policy spawnery-manager",
		"Role: get poddisruptionbudgets.policy spawnery-manager-drain",
		"Role: delete poddisruptionbudgets.policy spawnery-manager-drain",
		"Role: create leases.coordination.k8s.io",
		"Role: get leases.coordination.k8s.io spawnery-manager",
		"Role: update leases.coordination.k8s.io spawnery-manager",
		"Role: patch leases.coordination.k8s.io spawnery-manager",
	}
}

// usedGrants returns the grants that allow the API requests in calls. For a request that no grant
// allows, it adds a Grant with an empty Scope.
func usedGrants(calls []auditlog.Call, granted []rbacaudit.Grant) []rbacaudit.Grant {
	var used []rbacaudit.Grant
	for _, call := range calls {
		found := rbacaudit.Grant{Group: call.Group, Resource: call.Resource, Name: call.Name, Verb: call.Verb}
		if call.Subresource != "" {
			found.Resource += "/" + call.Subresource
		}
		for _, grant := range granted {
			sameAction := grant.Group == found.Group && grant.Resource == found.Resource && grant.Verb == found.Verb
			sameName := grant.Name == "" || grant.Name == call.Name
			inScope := grant.Scope == rbacaudit.Cluster || call.Namespace == managerNamespace
			if sameAction && sameName && inScope {
				used = append(used, grant)
				found.Scope = grant.Scope
			}
		}
		if found.Scope == "" {
			used = append(used, found)
		}
	}
	return used
}
