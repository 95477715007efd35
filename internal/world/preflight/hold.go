// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	// ExitHeld is the exit code of a container for a Hold. Its termination message is the encoded Hold.
	ExitHeld = 4
	// exitVersionHeld is the code of a pod of 0.8.0 for a VersionChange, which is its message.
	exitVersionHeld = 3

	changeSeparator = "-to-"
)

// HoldCause says why the start of a game could damage its world. Rules describes each.
type HoldCause string

// The values of HoldCause.
const (
	HoldDowngrade      HoldCause = "Downgrade"
	HoldUnadmitted     HoldCause = "Unadmitted"
	HoldUnknownVersion HoldCause = "UnknownVersion"
	HoldMountInWorld   HoldCause = "MountInWorld"
	HoldOtherUUIDs     HoldCause = "OtherUUIDs"
	HoldDiskFull       HoldCause = "DiskFull"
	HoldNoRoomForCopy  HoldCause = "NoRoomForCopy"
)

// Hold keeps a game from starting. It is a wait and no failure, because a new pod would be held too.
type Hold struct {
	// VersionChange is set for HoldDowngrade and HoldUnadmitted.
	VersionChange

	Cause HoldCause `json:"cause"`
	// Subject is the Verdict.Change, the mount, or the Backup that a downgrade can go back to.
	Subject string `json:"subject,omitempty"`
	// Missing is the space that must be freed. It may be empty.
	Missing string `json:"missing,omitempty"`
	// Confirmation is the value with which the owner can end the hold, or empty.
	Confirmation string `json:"confirmation,omitempty"`
	// Copies is Room.Copies, if space is missing.
	Copies []KeptCopy `json:"copies,omitempty"`
}

// MaxCopies is the length of a list of copies that fits into a termination message.
const MaxCopies = 16

// KeptCopy is a folder with worlds that an update, an import, a restore or a removal has kept.
type KeptCopy struct {
	Folder string `json:"folder"`
	Bytes  int64  `json:"bytes"`
	// MadeAt is in Unix seconds.
	MadeAt int64 `json:"madeAt"`
}

// Describe returns a text such as "replaced-worlds/before-update (27 MiB, 9 days old)". It changes once a day.
func (c KeptCopy) Describe(now time.Time) string {
	age := "less than a day"
	if days := int(now.Sub(time.Unix(c.MadeAt, 0)) / (24 * time.Hour)); days > 0 {
		age = english.Plural(days, "day", "")
	}
	return fmt.Sprintf("%s (%s, %s old)", c.Folder, humanize.IBytes(uint64(max(0, c.Bytes))), age)
}

// Found reports whether there is a hold.
func (h Hold) Found() bool { return h.Cause != "" }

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

// ParseHold returns the hold with which a container has exited, or zero.
func ParseHold(exitCode int32, message string) Hold {
	var hold Hold
	if exitCode == ExitHeld && json.Unmarshal([]byte(message), &hold) == nil {
		return hold
	}
	from, to, _ := strings.Cut(message, changeSeparator)
	switch change := (VersionChange{protocol.FindVersion(from), protocol.FindVersion(to)}); {
	case exitCode != exitVersionHeld || change.From == "" || change.To == "":
		return Hold{}
	case change.IsDowngrade():
		return Hold{Cause: HoldDowngrade, VersionChange: change, Confirmation: change.String()}
	default:
		return Hold{Cause: HoldUnadmitted, VersionChange: change}
	}
}

// VersionChange leads from the version of Minecraft that last wrote to a world to the one that would open it.
// An unknown version is empty.
type VersionChange struct {
	From string `json:"from,omitempty"`
	To   string `json:"to,omitempty"`
}

// String returns a text such as "26.1.2-to-1.21.4".
func (c VersionChange) String() string { return c.From + changeSeparator + c.To }

// IsDowngrade reports whether the world is known to be newer than the game.
func (c VersionChange) IsDowngrade() bool { return protocol.IsNewer(c.From, c.To) }

// IsUpgrade reports whether the game is known to be newer than the world.
func (c VersionChange) IsUpgrade() bool { return protocol.IsNewer(c.To, c.From) }
