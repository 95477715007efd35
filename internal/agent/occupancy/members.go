// SPDX-License-Identifier: Apache-2.0

package occupancy

// Members are the players who may join a private world.
type Members interface {
	// HasMember reports whether the player with a UUID and a name is one of them.
	HasMember(id, name string) bool
}

// SetMembers limits future seats to the members, even for a spectator. nil lifts the limit.
func (t *Tracker) SetMembers(members Members) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.members = members
}
