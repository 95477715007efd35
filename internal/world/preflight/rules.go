// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// These are results of Verdict.Change.
const (
	ModRemoval = "the removal or replacement of a mod"
	AnUpdate   = "the update"
)

// Rule finds either a hold or a change that cannot be undone.
type Rule struct {
	// When is the rule's row in the manual.
	When string
	// Cause is empty for a change.
	Cause HoldCause

	hold   func(Facts, Verdict) (Hold, bool)
	change func(Facts) string
}

// Rules is the whole check. The update is the last change, so that it is the result only if there is no other.
var Rules = []Rule{
	{When: "The game is older than the world.", Cause: HoldDowngrade, hold: findDowngrade},
	{When: "The world would be converted to a version that no proxy supports.", Cause: HoldUnadmitted, hold: findUnadmitted},
	{When: "`VERSION` is unset, and neither the world nor the claim names a version.", Cause: HoldUnknownVersion, hold: findUnknownVersion},
	{When: "The world would be upgraded to 26.1 or later, and has a mount inside its folder.", Cause: HoldMountInWorld, hold: findMount},
	{When: "The players would get other UUIDs, after the group or its Network was recreated.", Cause: HoldOtherUUIDs, hold: findOtherUUIDs},
	{When: "The disk has less than its reserve free, or less than twice that after it has been full.", Cause: HoldDiskFull, hold: findFullDisk},

	{When: "The version of Minecraft differs from the one that has saved the world.", change: findOtherVersion},
	{When: "`TYPE`, the modpack, or another variable that selects the software has changed.", change: findOtherVariable},
	{When: "The image has another name or other files, unless it is itzg's, which contains no game.", change: findOtherImage},
	{When: "A mod has left a list such as `MODS`, or is excluded from the pack.", change: findUnlistedMod},
	{When: "A jar in `mods`, or the server's jar from a template, is gone or has other content.", change: findLostMod},
	{When: "`level-name` returns to a world that other software has saved.", change: findEarlierWorld},
	{When: "An update was requested.", change: findUpdate},

	{When: "A copy is needed, and the disk has no room for it.", Cause: HoldNoRoomForCopy, hold: findNoRoom},
}

// versionChange has no target while an update may still choose one.
func (f Facts) versionChange() VersionChange {
	change := VersionChange{From: f.World.Version, To: f.Next.Game}
	switch {
	case f.Next.Version != "" && (f.Next.Game == "" || f.Next.Server().Name == ""):
		change.To = f.Next.Version
	case f.Next.Pending == UpdateVersion:
		change.To = ""
	}
	return change
}

func findDowngrade(f Facts, _ Verdict) (Hold, bool) {
	change := f.versionChange()
	return Hold{VersionChange: change, Confirmation: change.String()}, change.IsDowngrade()
}

func findUnadmitted(f Facts, _ Verdict) (Hold, bool) {
	change := f.versionChange()
	return Hold{VersionChange: change}, f.Unadmitted && change.From != "" && change.To != "" && change.From != change.To
}

// findUnknownVersion applies to a world from before 1.9, and to one whose level.dat and its copy are both damaged.
func findUnknownVersion(f Facts, _ Verdict) (Hold, bool) {
	env := f.Next.Env()
	return Hold{}, f.World.Exists && f.Next.Game == "" && itzg.IsImage(f.Next.Image) && env.FollowsVersion() &&
		!env.Has(itzg.VersionVariable) && !env.AsksForNewest()
}

// findMount follows PaperMC/Paper#14078. Since 26.1, the game converts a world by linking each file into a new
// folder, and no link crosses a mount. Any release may need such a conversion.
func findMount(f Facts, _ Verdict) (Hold, bool) {
	const lastWithoutSwap = "26.0"
	change := f.versionChange()
	at := slices.IndexFunc(f.World.Mounts, func(point string) bool { return strings.HasPrefix(point+"/", path.Clean(f.World.Folder)+"/") })
	if at < 0 || !change.IsUpgrade() || !protocol.IsNewer(change.To, lastWithoutSwap) {
		return Hold{}, false
	}
	return Hold{Subject: f.World.Mounts[at]}, true
}

func findOtherUUIDs(f Facts, _ Verdict) (Hold, bool) {
	return Hold{Confirmation: f.OtherUUIDs}, f.OtherUUIDs != "" && f.World.Exists
}

func findFullDisk(f Facts, _ Verdict) (Hold, bool) {
	return Hold{Missing: f.Room.ForSave, Copies: f.Room.Copies}, f.Room.ForSave != ""
}

// findNoRoom asks for a confirmation that the manager can compute too.
func findNoRoom(f Facts, verdict Verdict) (Hold, bool) {
	confirmation := serverspec.Digest(fmt.Sprint(f.Next.Software), f.Next.SpecMods, f.lostMods())
	hold := Hold{Subject: verdict.Change, Missing: f.Room.ForCopy, Confirmation: confirmation, Copies: f.Room.Copies}
	return hold, verdict.Need == Copy && f.Room.LacksCopy
}

func (f Facts) lostMods() string {
	return cmp.Or(f.LostMods, f.Last.LostDigest(f.Next))
}

// hasRun reports whether the next game has already run the world. Some software ignores VERSION, so the world can differ from it for good.
func (f Facts) hasRun() bool {
	sameGame := f.Last.Game == f.Next.Game || f.Last.Game == "" && f.Last.Version == f.versionChange().To
	return !f.World.Replaced && f.Last.IsKnown() && f.Last.SameSettings(f.Next.Software) && sameGame
}

func findOtherVersion(f Facts) string {
	switch change := f.versionChange(); {
	case f.hasRun():
	case change.From != "" && change.To != "":
		return when(change.From != change.To, "the change from Minecraft "+change.From+" to "+change.To)
	case f.Last.IsKnown():
		version := f.Next.Variables[itzg.VersionVariable]
		return when(version != "" && version != f.Last.Variables[itzg.VersionVariable], "the change of "+itzg.VersionVariable)
	case f.World.Exists && f.Next.Game == "" && f.Next.Env().AsksForNewest():
		return "the change to the newest version"
	}
	return ""
}

func findOtherVariable(f Facts) string {
	name := itzg.ChangedVariable(f.Last.Variables, f.Next.Variables)
	return when(f.Last.IsKnown() && name != "", "the change of "+name)
}

func findOtherImage(f Facts) string {
	differs := f.Last.Image != f.Next.Image || f.Last.hasOtherImageID(f.Next)
	return when(f.Last.IsKnown() && differs && (!itzg.IsImage(f.Last.Image) || !itzg.IsImage(f.Next.Image)), "the change of the image")
}

func findUnlistedMod(f Facts) string {
	return when(f.Last.Mods != nil && f.Next.Mods.Lacks(f.Last.Mods), ModRemoval)
}

func findLostMod(f Facts) string { return when(f.lostMods() != "", ModRemoval) }

func findEarlierWorld(f Facts) string {
	digest, wasLeft := f.Last.Left[f.World.Folder]
	return when(wasLeft && f.World.Exists && digest != f.Last.Digest(), "the return to the world "+f.World.Folder)
}

func findUpdate(f Facts) string { return when(f.Next.Pending != "", AnUpdate) }

func when(applies bool, change string) string {
	if !applies {
		return ""
	}
	return change
}
