// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// health returns the entries of the Reconciling and Stalled conditions, which Flux reads through
// the kstatus library.
func health(kind string) []Entry {
	const message = " The message repeats the condition that gives the cause. This condition is removed when it no longer applies."
	return append(
		entries(kind, v1alpha1.ConditionReconciling, isTrue(v1alpha1.ReasonInProgress, None, "The object is waiting for something that may resolve without your action."+message)),
		entries(kind, v1alpha1.ConditionStalled, isTrue(v1alpha1.ReasonActionRequired, None, "The object needs your action."+message))...,
	)
}
