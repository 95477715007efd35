// SPDX-License-Identifier: Apache-2.0

package directory

import agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"

// IsPrivate reports whether the worlds of a group admit only their members. Routing never chooses one.
func (v *View) IsPrivate(group string) bool { return v.Group(group).GetPrivateWorlds() }

// Admits reports whether a server or a world is public, or has the player as a member.
func (v *View) Admits(name, playerID, playerName string) bool {
	return !v.IsPrivate(v.GroupOf(name)) || v.Rules.PrivateWorld(name).HasMember(playerID, playerName)
}

// Resolve returns the name of the private world for GROUP/TITLE, and any other target as it is.
func (v *View) Resolve(target string) string {
	if world := v.Rules.PrivateWorld(target); world != nil {
		return world.GetName()
	}
	return target
}

// OwnWorld returns the player's world with the lowest ordinal in a group with private worlds, or "".
func (v *View) OwnWorld(group, playerID, playerName string) string {
	for _, world := range v.Rules.Source().GetPrivateWorlds() {
		if world.GetGroup() == group && world.HasMember(playerID, playerName) {
			return world.GetName()
		}
	}
	return ""
}

// isUnassigned reports whether a world belongs to a group with private worlds, and to no player.
func (v *View) isUnassigned(group *agentv1alpha1.DirectoryGroup, name string) bool {
	return group.GetPrivateWorlds() && v.Rules.PrivateWorld(name) == nil
}
