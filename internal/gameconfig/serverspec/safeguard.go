// SPDX-License-Identifier: Apache-2.0

package serverspec

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/itzg"
)

const (
	// MaxSaveTime is how long a game may save before it counts as hung.
	MaxSaveTime = 15 * time.Minute
	// CopyDir holds the worlds as they were before the last change that cannot be undone.
	CopyDir = "replaced-worlds/before-update"
	// StagePrefix begins the name of a folder with a snapshot that is about to replace the world.
	StagePrefix = "replaced-worlds/snapshot-"
	// CopyProgress is the message with which the prepare container logs the progress of that copy.
	CopyProgress = "copying the world"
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
	// BackedUp is true if the world was backed up for this pod's software, and no game has been Ready since.
	BackedUp bool `json:"backedUp,omitempty"`
	// Unadmitted is true if no proxy admits the game's version, and the owner has not confirmed it.
	Unadmitted bool `json:"unadmitted,omitempty"`
	// ClaimBytes is storage.size, or 0.
	ClaimBytes int64 `json:"claimBytes,omitempty"`

	Mods Mods `json:"mods,omitempty"`
	// ModsEdited is true if Mods has changed since the group first saw the world. It counts only if the claim has no notes.
	ModsEdited bool `json:"modsEdited,omitempty"`
	// Guardians identifies the group and the Network, which guard the players' UUIDs for as long as they exist.
	Guardians string `json:"guardians,omitempty"`

	// Confirmed has the values of the annotations with which the owner ends a hold.
	Confirmed []string `json:"confirmed,omitempty"`
}

// Install says which release the installer of itzg's image gets where the variables leave a choice.
type Install struct {
	// Update is the time of the owner's last request for an update, in Unix seconds, or 0.
	Update int64 `json:"update,omitempty"`
	// Admitted has the newest versions that the proxies admit, newest first. It is empty if any version will do.
	Admitted []string `json:"admitted,omitempty"`
	// Version, Build and Selection are those of the Ready servers of an Ephemeral group.
	Version   string `json:"version,omitempty"`
	Build     string `json:"build,omitempty"`
	Selection string `json:"selection,omitempty"`
}

// Digest shortens texts that are only compared with earlier ones, and that may hold a secret.
func Digest(texts ...string) string {
	return fmt.Sprintf("%.4x", sha256.Sum256(fmt.Appendf(nil, "%q", texts)))
}

// Mods has a digest for each entry of the variables that list mods. An exclusion has the prefix "-".
type Mods []string

// SourceMark begins an entry of Mods that stands for a variable from a Secret or a ConfigMap which selects software.
const SourceMark = "="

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

// HasOtherSourcesThan reports whether the entries with SourceMark differ from those of a known earlier list.
func (m Mods) HasOtherSourcesThan(earlier Mods) bool {
	sources := func(mods Mods) []string {
		return slices.DeleteFunc(slices.Sorted(slices.Values(mods)), func(mod string) bool { return !strings.HasPrefix(mod, SourceMark) })
	}
	return earlier != nil && !slices.Equal(sources(m), sources(earlier))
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

// GameMounts returns the MountPoints that the game's own container has.
func (s Spec) GameMounts() []string {
	return slices.DeleteFunc(slices.Clone(s.MountPoints), func(point string) bool { return slices.Contains(s.SidecarPoints, point) })
}

// IdleCommand is the agent's command that does nothing. It lets the kubelet create a container without running its program.
const IdleCommand = "idle"

// StageDir returns the folder in which a snapshot waits until it replaces the world.
func StageDir(snapshotID string) string { return fmt.Sprintf("%s%.8s", StagePrefix, snapshotID) }
