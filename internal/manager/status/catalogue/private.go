// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// assignments returns the entries of the condition for spec.privateWorlds.
func assignments(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionAssignmentsEnforced,
		isTrue(v1alpha1.ReasonAssignmentsValid, None, "Each WorldAssignment gives its players a world. The message counts the free worlds. "+
			"The condition is absent without `spec.privateWorlds` and without assignments."),
		isFalse(v1alpha1.ReasonClaimOfAnotherWorld, Warning, "The claim of an assignment's ordinal has another title, or none. That world does not run."),
		isFalse(v1alpha1.ReasonDuplicateTitle, Warning, "Two assignments have the same title. The one that has a claim keeps it, or else the older one. Or a claim that the ordinal does not use has the title."),
		isFalse(v1alpha1.ReasonOrdinalOutOfRange, Warning, "The ordinal of an assignment is not below `replicas`. That world does not run."),
		isFalse(v1alpha1.ReasonNoPrivateWorlds, Warning, "A Persistent group without `spec.privateWorlds` has an assignment, or a claim with a title. It creates no server."),
		isFalse(v1alpha1.ReasonProxiesOutdated, Warning, "A proxy is too old for private worlds. Its players are told that the group is closed."),
	)
}
