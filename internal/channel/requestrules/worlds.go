// SPDX-License-Identifier: Apache-2.0

package requestrules

import (
	"fmt"
	"regexp"
)

// MaxMembers is the API's limit for the players of a WorldAssignment.
const MaxMembers = 32

// maxQuoted limits the part of an invalid value that a message repeats.
const maxQuoted = 48

// These patterns are those of a WorldAssignment's fields.
var (
	validGroup  = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,39}$`)
	validTitle  = regexp.MustCompile(`^[a-z0-9_][a-z0-9_-]{0,39}$`)
	validMember = regexp.MustCompile(`^([!-~]{1,16}|[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})$`)
)

// CheckTitle returns an error if a text cannot be the title of a private world.
func CheckTitle(title string) error {
	if !validTitle.MatchString(title) {
		return fmt.Errorf("the title is %.*q but must be 1 to 40 lower case letters, digits, underscores and dashes, without a dash at the start",
			maxQuoted, title)
	}
	return nil
}

// CheckAssignment returns an error if a request for a private world is malformed.
func CheckAssignment(group, title string, players []string) error {
	if !validGroup.MatchString(group) {
		return fmt.Errorf("the group is %.*q but must be the name of a ServerGroup", maxQuoted, group)
	}
	if len(players) < 1 || len(players) > MaxMembers {
		return fmt.Errorf("a world has 1 to %d players, not %d", MaxMembers, len(players))
	}
	for _, player := range players {
		if !validMember.MatchString(player) {
			return fmt.Errorf("the player %.*q must be a name or a UUID with hyphens", maxQuoted, player)
		}
	}
	return CheckTitle(title)
}
