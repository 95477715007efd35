// SPDX-License-Identifier: Apache-2.0

package protocol

import "regexp"

// The keys are the game's own. Before 26.4, Paper replaces three of them with texts from spigot.yml, which an owner
// can change (PaperMC/Paper 6c8d413, PlayerList, SpigotConfig and the packet listeners in server/network).
// Since then it sends keys, and outdated_server to a newer client (83ba4d0e86, GlobalConfiguration).
var (
	routineKeys = regexp.MustCompile(`^multiplayer\.disconnect\.(banned|not_whitelisted|server_full|server_shutdown|outdated_(client|server)|incompatible)|` +
		`^disconnect\.timeout$|^multiplayer\.requiredTexturePrompt\.disconnect$`)
	routineTexts = regexp.MustCompile(`You are not whitelisted on this server|The server is full|Outdated (client|server)!`)
)

// IsRoutineRefusal reports whether a game has refused a login because of a ban, its whitelist, its player
// limit or its shutdown, or because the client has the wrong version, is silent or declines a resource pack.
func IsRoutineRefusal(reason Text) bool {
	return routineKeys.MatchString(reason.Translate) || routineTexts.MatchString(reason.String())
}
