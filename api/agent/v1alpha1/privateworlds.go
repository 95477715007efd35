// SPDX-License-Identifier: Apache-2.0

package agentv1alpha1

import (
	"slices"
	"strings"
)

// Target returns GROUP/TITLE, by which players and plugins name the world.
func (x *PrivateWorld) Target() string { return x.GetGroup() + "/" + x.GetTitle() }

// HasMember reports whether the world lists a player's name, or their UUID in the form with hyphens. A
// name is too short to pass for a UUID.
func (x *PrivateWorld) HasMember(id, name string) bool {
	return slices.ContainsFunc(x.GetPlayers(), func(member string) bool {
		return strings.EqualFold(member, id) || strings.EqualFold(member, name)
	})
}
