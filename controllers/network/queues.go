// SPDX-License-Identifier: Apache-2.0

package network

import (
	"cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// defaultQueueLength applies to a JoinRule without maxLength.
const defaultQueueLength = 500

// maxQueueLength returns the highest maxLength of a group's queue rules, or 0 if it has none.
func maxQueueLength(rules []v1alpha1.JoinRule, group string) int32 {
	var length int32
	for i := range rules {
		if spec := &rules[i].Spec; spec.Type == v1alpha1.JoinRuleQueue && spec.GroupRef.Name == group {
			length = max(length, cmp.Or(spec.MaxLength, defaultQueueLength))
		}
	}
	return length
}
