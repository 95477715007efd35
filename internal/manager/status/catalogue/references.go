// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

func referencesResolved(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionReferencesResolved,
		isFalse(v1alpha1.ReasonGroupNotFound, Warning, "`permissions[].inherits`, a ServerGroup's `privateWorlds.assignedBy` or a WorldAssignment "+
			"names a group that does not exist. The message lists the fields and the names. The condition is present only in this case."),
	)
}
