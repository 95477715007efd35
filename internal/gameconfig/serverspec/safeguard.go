// SPDX-License-Identifier: Apache-2.0

package serverspec

import (
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	// MaxSaveTime is how long a game may save before it counts as hung.
	MaxSaveTime = 15 * time.Minute
	// CopyDir holds the worlds as they were before the last change that cannot be undone.
	CopyDir = "replaced-worlds/before-update"
	// CopyProgress is the message with which the prepare container logs the progress of that copy.
	CopyProgress = "copying the world"
	// ModRemoval is a result of Spec.Change.
	ModRemoval = "the removal or replacement of a mod"
	// SourcePrefix is the prefix with which the prepare container sees the game's variables that select
	// software, and that have their value in a Secret or a ConfigMap.
	SourcePrefix = "SPAWNERY_SOFTWARE_"
)

// Safeguard is what the manager knows about a world. The prepare container adds what only the claim
// shows, and decides whether the start needs a copy or must wait. None of it replaces a pod.
type Safeguard struct {
	// Serial is the creation time of this pod's Server, in Unix seconds. LastReady is that of the last Server
	// that was Ready on the world. If none is known, none has been Ready since WatchedSince. Each may be 0.
	Serial       int64 `json:"serial,omitempty"`
	LastReady    int64 `json:"lastReady,omitempty"`
	WatchedSince int64 `json:"watchedSince,omitempty"`
	// BackedUpAt is the end of the claim's last backup. It is zero unless the group backs up before a change.
	BackedUpAt time.Time `json:"backedUpAt,omitzero"`
	// ClaimBytes is storage.size, or 0.
	ClaimBytes int64 `json:"claimBytes,omitempty"`

	Mods Mods `json:"mods,omitempty"`
	// ModsEdited is true if Mods has changed since the group first saw the world. It counts only if the claim has no notes.
	ModsEdited bool `json:"modsEdited,omitempty"`
	// Restart identifies the last restart of the whole group.
	Restart string `json:"restart,omitempty"`
	// Guardians identifies the group and the Network, which guard the players' UUIDs for as long as they exist.
	Guardians string `json:"guardians,omitempty"`

	// Confirmed has the Hold.Confirmation values that the owner has given.
	Confirmed []string `json:"confirmed,omitempty"`
}

// Digest shortens texts that are only compared with earlier ones, and that may hold a secret.
func Digest(texts ...string) string {
	return fmt.Sprintf("%.4x", sha256.Sum256(fmt.Appendf(nil, "%q", texts)))
}

// Mods has a digest for each entry of the variables that list mods. An exclusion has the prefix "-".
type Mods []string

// ModsOf returns the sorted Mods of the variables.
func ModsOf(env itzg.Env) Mods {
	var mods Mods
	included, excluded := env.Mods()
	for _, entry := range included {
		mods = append(mods, Digest(entry))
	}
	for _, entry := range excluded {
		mods = append(mods, "-"+Digest(entry))
	}
	slices.Sort(mods)
	return slices.Compact(mods)
}

// Digest identifies the list. It is empty for an empty list.
func (m Mods) Digest() string {
	if len(m) == 0 {
		return ""
	}
	return Digest(m...)
}

// Lacks reports whether a mod of an earlier list is no longer installed.
func (m Mods) Lacks(earlier Mods) bool {
	return slices.ContainsFunc(earlier, func(mod string) bool { return !strings.HasPrefix(mod, "-") && !slices.Contains(m, mod) }) ||
		slices.ContainsFunc(m, func(mod string) bool { return strings.HasPrefix(mod, "-") && !slices.Contains(earlier, mod) })
}

// Past is what has run a world before a start. Any part may be unknown.
type Past struct {
	Software Software
	// Version is the version of Minecraft that has saved the world.
	Version string
	// Mods is nil if it is unknown.
	Mods Mods
	// Restart is that of the last Safeguard.
	Restart string
}

// Change describes how a start may alter a world for good, as in "the change of TYPE". It returns "" if
// the software stays. The manager predicts a change from the running pod, and prepare finds it on the claim.
func (s Spec) Change(past Past) string {
	switch edit := s.Software.changeFrom(past); {
	case edit != "":
		return edit
	case past.Mods != nil && s.Safeguard.Mods.Lacks(past.Mods):
		return ModRemoval
	case s.Moves(past):
		return "the update to the newest release"
	case s.Itzg.Unpinned == itzg.VersionVariable && itzg.IsImage(s.Software.Image) && past.Version == "" && past.Software.Image == "":
		// A world from before 1.9 records no version at which it could stay.
		return "the update to the newest release"
	}
	return ""
}

// Moves reports whether a start may install the newest release. That needs an explicit LATEST or another
// pack, and an action of the owner. In all other cases, the installed release stays.
func (s Spec) Moves(past Past) bool {
	known := past.Software.Image != ""
	if s.Itzg.Latest {
		return known && !past.Software.SameSettings(s.Software) || past.Restart != "" && past.Restart != s.Safeguard.Restart
	}
	if s.Itzg.Unpinned == "" || s.Itzg.Unpinned == itzg.VersionVariable || !known {
		return false
	}
	// VERSION limits the releases of a Modrinth pack.
	return itzg.ChangedVariable(past.Software.Variables, s.Software.Variables) != "" || s.Software.hasOtherVersionThan(past.Software)
}

func (s Software) changeFrom(past Past) string {
	old, saved := past.Software, protocol.VersionID(past.Version)
	bothKnown := s.Version != "" && saved != ""
	switch variable := itzg.ChangedVariable(old.Variables, s.Variables); {
	case old.Image != "" && old.SameSettings(s):
		// A pack may ignore VERSION, so the world can differ from it for good.
	case bothKnown && saved != s.Version:
		return "the change from Minecraft " + saved + " to " + s.Version
	case old.Image == "":
	case variable != "":
		return "the change of " + variable
	case s.hasOtherVersionThan(old) && !bothKnown:
		return "the change of " + itzg.VersionVariable
	case mayHoldOtherGame(old.Image, s.Image):
		return "the change of the image"
	}
	return ""
}

// mayHoldOtherGame compares two images. Unlike itzg's, another image may contain the game and its mods.
func mayHoldOtherGame(old, next string) bool {
	return old != next && (!itzg.IsImage(old) || !itzg.IsImage(next))
}

// hasOtherVersionThan is false for an unset VERSION, which stays at the world's.
func (s Software) hasOtherVersionThan(old Software) bool {
	version := s.Variables[itzg.VersionVariable]
	return version != "" && version != old.Variables[itzg.VersionVariable]
}

// CopyConfirmation identifies the software that an owner lets start without a copy. removedJars is what
// the claim adds to the spec, so that a confirmation does not cover a later change.
func (s Spec) CopyConfirmation(removedJars []string) string {
	return Digest(fmt.Sprint(s.Software), s.Safeguard.Mods.Digest(), s.Safeguard.Restart, strings.Join(removedJars, "/"))
}

// The values of Spec.UUIDs.
const (
	AccountUUIDs = "AccountUUIDs"
	NameUUIDs    = "NameUUIDs"
)

// UUIDs says whether the players get the UUIDs of their accounts, or UUIDs that follow from their names.
func (s Spec) UUIDs() string {
	if s.OnlineMode && s.Forwarding != ForwardingNone {
		return AccountUUIDs
	}
	return NameUUIDs
}

// BlockingMount returns a mount of the game that makes an upgrade fail, or "". Minecraft 26.1 and later convert
// an older world by linking each file into a new folder, and no link crosses a mount (PaperMC/Paper#14078).
func (s Spec) BlockingMount(world string, change VersionChange) string {
	const lastFlatLayout = "26.0"
	if !protocol.IsNewer(lastFlatLayout, change.From) || !protocol.IsNewer(change.To, lastFlatLayout) {
		return ""
	}
	for _, point := range s.MountPoints {
		if strings.HasPrefix(point+"/", path.Clean(world)+"/") && !slices.Contains(s.SidecarPoints, point) {
			return point
		}
	}
	return ""
}
