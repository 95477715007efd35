// SPDX-License-Identifier: Apache-2.0

package directory

import agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"

// typeEphemeral is the type of the groups that grow when players wait for a seat.
const typeEphemeral = "Ephemeral"

// Wakes reports whether a player on the server from may wait for a group to start a server. The
// group must be Ephemeral, have no open server, and have room for another server. A player cannot
// wait for their own group, because the manager counts a player either as seated or as waiting.
func (v *View) Wakes(name, from string) bool {
	group := v.Group(name)
	if group.GetType() != typeEphemeral || v.Settings.GetHoldSeconds() == 0 || v.Server(from).GetGroup() == name {
		return false
	}
	running := int32(0)
	for _, server := range v.Servers(name) {
		if server.GetDoor() == agentv1alpha1.DoorState_DOOR_STATE_OPEN {
			return false
		}
		if server.GetDoor() == agentv1alpha1.DoorState_DOOR_STATE_BY_NAME {
			running++
		}
	}
	return running < ceiling(group)
}

// ScaledToZero reports whether a group may have no server, because of a pin or its spec.
func (v *View) ScaledToZero(name string) bool {
	// A group without a type comes from a manager that sends no sizes.
	group := v.Group(name)
	return group.GetType() != "" && ceiling(group) == 0
}

// ceiling returns the largest number of servers that a group may have now.
func ceiling(group *agentv1alpha1.DirectoryGroup) int32 {
	if group.Pinned != nil {
		return min(group.GetPinned(), group.GetMaxServers())
	}
	return group.GetMaxServers()
}
