// SPDX-License-Identifier: Apache-2.0

package grants

import "github.com/spawnery/spawnery-operator/internal/proxy/access/permissions"

const (
	// CloudBan, CloudBanIP, CloudAllowlist, CloudMaintenance and CloudQueue allow a player to change
	// the JoinRules of that kind. CloudBanIP also shows the addresses of players.
	CloudBan         = "spawnery.cloud.ban"
	CloudBanIP       = "spawnery.cloud.ban-ip"
	CloudAllowlist   = "spawnery.cloud.allowlist"
	CloudMaintenance = "spawnery.cloud.maintenance"
	CloudQueue       = "spawnery.cloud.queue"
	// MaintenanceBypass allows a player to join during any maintenance. Followed by a dot and a
	// group's name, it applies to that group.
	MaintenanceBypass = "spawnery.maintenance.bypass"
)

// Decider decides whether a permission is granted, denied or unknown for a player.
type Decider interface {
	Check(player permissions.Player, node string) permissions.Decision
}

// BypassesMaintenance reports whether a player may join during the maintenance of a group, or of the
// whole network if group is "". The group's own permission takes precedence.
func BypassesMaintenance(decider Decider, player permissions.Player, group string) bool {
	if group != "" {
		if decision := decider.Check(player, MaintenanceBypass+"."+group); decision != permissions.Unknown {
			return decision == permissions.Granted
		}
	}
	return decider.Check(player, MaintenanceBypass) == permissions.Granted
}
