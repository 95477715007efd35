// SPDX-License-Identifier: Apache-2.0

package joinrules

import (
	"slices"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// Bypass says why rules do not reach all players of a game that logs them in. Its %s takes their names.
type Bypass string

const (
	bypassDirect Bypass = "some JoinRules do not reach the players who join through spec.expose of a ServerGroup (%s); " +
		"use the game's own ban and whitelist commands, or remove spec.expose"
	bypassUUID Bypass = "some JoinRules list players only by UUID (%s), which the proxies cannot verify for a world with " +
		"server.authentication: Game; add their names"
	bypassQueue Bypass = "some JoinRules are queues for a world with server.authentication: Game (%s), whose players cannot wait; delete them"
)

// BypassOf returns "" if a rule reaches all players. own are the Network's groups whose games log their players in.
// An allowlist has no Bypass, because it closes spec.expose until the owner confirms.
func BypassOf(spec *v1alpha1.JoinRuleSpec, own []v1alpha1.ServerGroup, online bool) Bypass {
	keepsOut := slices.Contains([]v1alpha1.JoinRuleType{v1alpha1.JoinRuleBan, v1alpha1.JoinRuleBanAddress, v1alpha1.JoinRuleMaintenance}, Kind(spec))
	for i := range own {
		switch group := &own[i]; {
		case spec.Type == v1alpha1.JoinRuleQueue && spec.GroupRef.Name == group.Name:
			return bypassQueue
		case keepsOut && authentication.IsExposed(group) && (spec.GroupRef.Name == "" || spec.GroupRef.Name == group.Name):
			return bypassDirect
		}
	}
	if len(own) > 0 && online && lacksNames(spec) {
		return bypassUUID
	}
	return ""
}

// lacksNames reports whether a rule lists more UUIDs than names.
func lacksNames(spec *v1alpha1.JoinRuleSpec) bool {
	ids := 0
	for _, player := range spec.Players {
		if uuid.Validate(player) == nil {
			ids++
		}
	}
	return 2*ids > len(spec.Players)
}
