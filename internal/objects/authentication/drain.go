// SPDX-License-Identifier: Apache-2.0

package authentication

import (
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// DrainEffect says what a drain does to the players of a server. It completes "The players are".
func DrainEffect(mode v1alpha1.Authentication) string {
	if mode == v1alpha1.AuthenticationGame {
		return "warned and disconnected"
	}
	return "moved to the fallback groups"
}
