// SPDX-License-Identifier: Apache-2.0

package serverspec

import (
	"encoding/json"
	"fmt"
)

// ExitHeld is the exit code of the prepare container for a Hold. Its termination message is the encoded Hold.
const ExitHeld = 4

// HoldCause says why the start of a game could damage its world.
type HoldCause string

const (
	// HoldDiskFull means that the disk has no room for a save.
	HoldDiskFull HoldCause = "DiskFull"
	// HoldNoRoomForCopy means that the disk has no room for the copy that a change needs.
	HoldNoRoomForCopy HoldCause = "NoRoomForCopy"
	// HoldMountInWorld means that the game cannot upgrade the world, because of a mount.
	HoldMountInWorld HoldCause = "MountInWorld"
	// HoldOtherUUIDs means that the players would get other UUIDs than those in the world.
	HoldOtherUUIDs HoldCause = "OtherUUIDs"
)

// Hold keeps a game from starting. It is a wait and no failure, because a new pod would be held too.
type Hold struct {
	Cause HoldCause `json:"cause"`
	// Subject is the result of Spec.Change, or the mount.
	Subject string `json:"subject,omitempty"`
	// Missing is the space that must be freed, as in "1.2 GiB" or "40 inodes". It may be empty.
	Missing string `json:"missing,omitempty"`
	// Confirmation is the value with which the owner can end the hold, or empty.
	Confirmation string `json:"confirmation,omitempty"`
}

// Error returns the text for the container's log.
func (h Hold) Error() string {
	return fmt.Sprintf("the start of the game is held (%s); the status of the ServerGroup explains how to continue", h.Encode())
}

// Encode returns the termination message.
func (h Hold) Encode() string {
	// Strings can always be encoded.
	encoded, _ := json.Marshal(h)
	return string(encoded)
}

// ParseHold is the inverse of Encode.
func ParseHold(message string) (Hold, bool) {
	var hold Hold
	err := json.Unmarshal([]byte(message), &hold)
	return hold, err == nil && hold.Cause != ""
}
