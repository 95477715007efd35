// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// assignments returns the entries of the condition for spec.privateWorlds.
func assignments(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionAssignmentsEnforced,
		isTrue(v1alpha1.ReasonAssignmentsValid, None, "All WorldAssignments are valid. The message gives the number of worlds that can still be assigned. "+
			"The condition is present only if the group has `spec.privateWorlds` or WorldAssignments."),
		isFalse(v1alpha1.ReasonClaimOfAnotherWorld, Warning, "A WorldAssignment names an ordinal whose claim has a different world title or no title. The assigned world does not run."),
		isFalse(v1alpha1.ReasonDuplicateTitle, Warning, "Two WorldAssignments have the same title. The assignment that has a claim takes "+
			"precedence. If both or neither have a claim, the older assignment takes precedence. This reason is also used if a world with this title "+
			"already exists, on a claim that the assignment's ordinal does not use."),
		isFalse(v1alpha1.ReasonOrdinalOutOfRange, Warning, "The ordinal of a WorldAssignment is equal to or greater than `replicas`, so the assigned world does not run."),
		isFalse(v1alpha1.ReasonNoPrivateWorlds, Warning, "A Persistent group without `spec.privateWorlds` has a WorldAssignment, or a claim with the title of a private world. The group does not create servers."),
	)
}
