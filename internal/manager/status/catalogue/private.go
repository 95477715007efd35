// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// assignments returns the entries of the condition for spec.privateWorlds.
func assignments(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionAssignmentsEnforced,
		isTrue(v1alpha1.ReasonAssignmentsValid, None, "Each WorldAssignment gives its players a world. The message counts the free worlds. "+
			"The condition is absent without `spec.privateWorlds` and without assignments."),
		isFalse(v1alpha1.ReasonClaimOfAnotherWorld, Warning, "The claim of an assignment's ordinal has a different title or no title. That world does not run."),
		isFalse(v1alpha1.ReasonDuplicateTitle, Warning, "Two assignments have the same title. The assignment that has a claim takes precedence. Otherwise the older assignment takes precedence. This reason is also used if the title is on a claim that the assignment's ordinal does not use."),
		isFalse(v1alpha1.ReasonOrdinalOutOfRange, Warning, "The ordinal of an assignment is not below `replicas`. That world does not run."),
		isFalse(v1alpha1.ReasonNoPrivateWorlds, Warning, "A Persistent group without `spec.privateWorlds` has an assignment, or a claim with a title. The group does not create servers."),
		isFalse(v1alpha1.ReasonProxiesOutdated, Warning, "A proxy is too old for private worlds. Players on that proxy are told that the group is closed."),
	)
}
