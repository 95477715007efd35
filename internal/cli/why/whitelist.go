// SPDX-License-Identifier: Apache-2.0

package why

import (
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// suggestWhitelist says how a player is admitted to a game that authenticates players. Only the game knows
// whether its whitelist is on, unless the spec turns it off.
func (e *explainer) suggestWhitelist(group *v1alpha1.ServerGroup) {
	if group == nil || !authentication.InEffect(group).GameAuthenticates() || strings.EqualFold(group.Spec.Server.Properties["white-list"], "false") {
		return
	}
	e.suggest("If the game's whitelist is on, as in a new world since Minecraft 26.3, it refuses other players. You can admit a player.",
		"spawnery allowlist add NAME --world "+group.Name)
}
