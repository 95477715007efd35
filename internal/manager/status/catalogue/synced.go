// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

func synced(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionSynced,
		isFalse(v1alpha1.ReasonWriteFailing, Error, "A write has failed for 15 seconds, for example because an admission webhook is down or denies an adoption. "+
			"The message contains the error. The condition is present only in this case."),
	)
}
