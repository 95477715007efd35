// SPDX-License-Identifier: Apache-2.0

package boosts

import (
	"cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// CompareForEnding orders the boosts that one command ends. The group is reconciled after each
// deletion, so a boost must be deleted before the pin that overrides it: first the boosts of mode
// Add, and then the pins from the oldest to the newest. The command must stop at the first failure.
func CompareForEnding(a, b Boost) int {
	return cmp.Or(model.FalseFirst(a.Mode == v1alpha1.BoostExact, b.Mode == v1alpha1.BoostExact), compareAge(a, b))
}
