// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// checkPodSecurity also warns about a namespace without a level. The level privileged counts as the owner's
// decision, and OpenShift limits pods with its own constraints.
func checkPodSecurity(facts *Facts, namespace *Namespace, found *findings) {
	checkAdmission(facts, namespace, found)
	object := namespace.Own.Object
	if found.skip(namespace.Own.Gap) || object == nil || object.Labels[naming.LabelPodSecurity] != "" || namespace.isOnOpenShift() {
		return
	}
	remedy, level := "Spawnery's pods meet the restricted level. If the namespace's other pods do too, run: ", "restricted"
	if slices.ContainsFunc(namespace.ProxyGroups, func(group v1alpha1.ProxyGroup) bool { return group.Spec.Expose.Type == v1alpha1.ExposeHostPort }) {
		remedy, level = "Only the privileged level allows the proxies' host ports, and that level has no restrictions. If you trust everyone who can create pods in this namespace with full access to the nodes, run: ", "privileged"
	}
	found.warn(describe("Namespace", object),
		"The namespace has no Pod Security level. Unless a cluster-wide policy prevents it, any user who is allowed to create pods can take over a node. That includes users with the spawnery-admin role.",
		remedy+"kubectl label namespace "+namespace.Name+" "+naming.LabelPodSecurity+"="+level)
}
