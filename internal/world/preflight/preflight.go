// SPDX-License-Identifier: Apache-2.0

// Package preflight decides whether a game may open a world, and whether the world needs a backup or a copy first.
// The manager asks with the facts of the running pod, and the agent with those of the claim. It does no I/O.
package preflight

import (
	"slices"
	"strconv"
)

// Facts describe one start.
type Facts struct {
	// Last has run on the claim, and Next is about to. Next is the result of Run.Then.
	Last, Next Run
	World      World
	Room       Room
	// BackedUp is true if a backup or a copy has the world as Last has left it.
	BackedUp bool
	// Unadmitted is true if no proxy admits the version of Next.
	Unadmitted bool
	// OtherUUIDs is the serverspec.Spec.UUIDs of Next, if Last had the other value and nothing else guards it.
	OtherUUIDs string
	// LostMods replaces Last.LostDigest(Next) for a caller that cannot see the jars.
	LostMods string
	// Confirmed has the values of the owner's annotations.
	Confirmed []string
}

// World is the world that the game will open.
type World struct {
	Folder string
	Exists bool
	// Version is the newest version of Minecraft that has written to it, or empty. Saved is the one in its level.dat.
	Version, Saved string
	// Replaced is true if Last has run another world, in this folder or in another.
	Replaced bool
	// Mounts are the paths in the data directory at which the game has a mount.
	Mounts []string
}

// Room says what the disk lacks, as in "1.2 GiB" or "40 inodes".
type Room struct {
	// ForSave is empty if the disk can take a save.
	ForSave string
	// LacksCopy is true if it cannot take a copy. ForCopy may be empty even then.
	LacksCopy bool
	ForCopy   string
	// Copies are the largest ones that take room on the claim.
	Copies []KeptCopy
}

// Need is what protects a world before a start.
type Need uint8

const (
	// Nothing means that the start can be undone, or that the owner has waived the copy.
	Nothing Need = iota
	// Backup means that the backup of Facts.BackedUp is the way back.
	Backup
	// Copy means that the worlds must be copied first.
	Copy
)

// Verdict is the result of Check.
type Verdict struct {
	Need Need
	// Hold is zero if the game may start.
	Hold Hold
	// Change describes how the start may alter the world for good, as in "the change of TYPE", or is empty.
	Change string
	// Used has the confirmations that have ended a hold.
	Used []string
}

// Check applies the rules in their order. The first hold counts, and so does the first change.
func Check(f Facts) Verdict {
	var verdict Verdict
	for _, rule := range Rules {
		if rule.Cause == "" {
			if verdict.Change == "" {
				verdict.Change = rule.change(f)
				verdict.Need = f.needFor(verdict.Change)
			}
			continue
		}
		hold, found := rule.hold(f, verdict)
		hold.Cause, hold.Confirmation = rule.Cause, f.unused(hold.Confirmation)
		switch {
		case !found:
		case hold.Confirmation == "" || !slices.Contains(f.Confirmed, hold.Confirmation):
			verdict.Hold = hold
			return verdict
		case rule.Cause == HoldNoRoomForCopy:
			verdict.Need, verdict.Used = Nothing, append(verdict.Used, hold.Confirmation)
		default:
			verdict.Used = append(verdict.Used, hold.Confirmation)
		}
	}
	return verdict
}

func (f Facts) needFor(change string) Need {
	switch {
	case change == "":
		return Nothing
	case f.BackedUp:
		return Backup
	}
	return Copy
}

// unused returns a confirmation with a number that makes it differ from the used ones.
func (f Facts) unused(confirmation string) string {
	numbered := confirmation
	for number := 2; confirmation != "" && slices.Contains(f.Last.Used, numbered); number++ {
		numbered = confirmation + "-" + strconv.Itoa(number)
	}
	return numbered
}
