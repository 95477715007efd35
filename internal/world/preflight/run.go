// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// MaxUsed is the length of Run.Used.
const MaxUsed = 8

// Run is the software of one start. It is stored in the data directory, and any part may be unknown.
type Run struct {
	// Software and Mods are what the spec has asked for. Mods is nil if it is unknown.
	serverspec.Software

	Mods serverspec.Mods `json:"mods,omitzero"`
	// SpecMods is the digest of the part of Mods that the manager can see.
	SpecMods string `json:"specMods,omitempty"`
	// Sources has the variables from Secrets and ConfigMaps. Only Mods records them, as digests.
	Sources itzg.Env `json:"-"`

	// ImageID is a digest of the files in the game's image.
	ImageID string `json:"imageID,omitempty"`
	// Game is the installed version of Minecraft.
	Game string `json:"game,omitempty"`
	// Jars has a digest for the path of each mod and plugin, or is nil. An empty digest matches any content.
	Jars map[string]string `json:"jars,omitzero"`
	// Steps are the results of the commands of the image's installer. Installer is the key of the server software or modpack.
	Steps     map[string]Step `json:"steps,omitempty"`
	Installer string          `json:"installer,omitempty"`
	// Watched is true if the agent has seen the image's set-up. Otherwise Steps is derived from the installer's files.
	Watched bool `json:"watched,omitempty"`
	// SameSelection is true if the variables are known to select the same software as in the run before.
	SameSelection bool `json:"sameSelection,omitempty"`

	// Folder and WorldID identify the world that the game has opened.
	Folder  string `json:"folder,omitempty"`
	WorldID string `json:"worldID,omitempty"`
	// Serial is the serverspec.Safeguard.Serial of the pod.
	Serial int64 `json:"serial,omitempty"`
	// Left has the Digest of the last run on each earlier main world, by its folder.
	Left map[string]string `json:"left,omitempty"`
	// Origin is set in the record of a copy, and in that of a restored claim.
	Origin Origin `json:"origin,omitempty"`

	// Update is the last serverspec.Install.Update that was handled, and Pending is what it has still to do.
	Update        int64  `json:"update,omitempty"`
	Pending       Update `json:"pending,omitempty"`
	UpdateProblem string `json:"updateProblem,omitempty"`
	// Change describes the last change of the software. ChangedAt is its time in Unix seconds.
	Change    string `json:"change,omitempty"`
	ChangedAt int64  `json:"changedAt,omitempty"`
	// Used has the last confirmations that have ended a hold.
	Used []string `json:"used,omitempty"`
}

// Origin says where a world has come from since its last run.
type Origin string

// The values of Origin.
const (
	FromCopy     Origin = "Copy"
	FromSnapshot Origin = "Snapshot"
)

// Update says how far an update may go.
type Update string

const (
	// UpdateBuild keeps the version of Minecraft, unless a modpack decides it.
	UpdateBuild Update = "Build"
	// UpdateVersion may also take a newer version of Minecraft.
	UpdateVersion Update = "Version"
)

// Asked returns the run that a pod's spec asks for.
func Asked(spec serverspec.Spec) Run {
	mods := append(serverspec.Mods{}, spec.Safeguard.Mods...)
	return Run{Software: spec.Software, Mods: mods, SpecMods: mods.Digest(), Update: spec.Install.Update}
}

// Server returns the step that has installed the server software or the modpack, or zero.
func (r Run) Server() Step { return r.Steps[r.Installer] }

// IsKnown reports whether the settings of the run are known.
func (r Run) IsKnown() bool { return r.Image != "" }

// AsksTheSame reports whether the spec has asked for the same software in both runs.
func (r Run) AsksTheSame(other Run) bool {
	return r.SameSettings(other.Software) && slices.Equal(r.Mods, other.Mods)
}

// Env returns the variables that select the software.
func (r Run) Env() itzg.Env {
	env := itzg.Env{}
	maps.Copy(env, r.Sources)
	for name, value := range r.Variables {
		if hidden := serverspec.IsHidden(value); !hidden || !env.Has(name) {
			env[name] = itzg.Value{Text: value, FromSource: hidden}
		}
	}
	return env
}

// Then returns the run that follows r on a world. It has the settings of asked, and keeps what is installed.
// Only the owner's request, or an edit of VERSION to the newest version, begins an update.
func (r Run) Then(asked Run, world World) Run {
	next := r
	next.Software, next.Mods, next.SpecMods, next.Sources = asked.Software, asked.Mods, asked.SpecMods, asked.Sources
	next.Steps, next.Origin, next.Update = maps.Clone(r.Steps), "", max(r.Update, asked.Update)
	next.SameSelection = r.IsKnown() && itzg.ChangedVariable(r.Variables, asked.Variables) == "" && !asked.Mods.HasOtherSourcesThan(r.Mods)
	if r.IsKnown() && !next.SameSelection {
		// A derived step does not say which project it has installed.
		maps.DeleteFunc(next.Steps, func(_ string, step Step) bool { return step.Source == "" })
	}
	if r.Origin != "" {
		// The owner has gone back, so a later update may have succeeded.
		next.UpdateProblem = ""
	}
	if r.Image != asked.Image {
		next.ImageID, next.Watched = "", false
	}
	if next.Game = r.KeptVersion(world); asked.Version != "" && !itzg.TypeOf(asked.Env().Type()).Modpack {
		next.Game = asked.Version
	}
	if update := r.updateFor(asked); update != "" {
		next.Pending, next.UpdateProblem = update, ""
		for key, step := range next.Steps {
			step.Stale = true
			next.Steps[key] = step
		}
	}
	return next
}

// updateFor ignores a request in the first start after a rollback or a restore, which would otherwise be undone.
func (r Run) updateFor(asked Run) Update {
	requested, version := asked.Update > r.Update && r.Origin == "", asked.Variables[itzg.VersionVariable]
	switch {
	case !r.IsKnown():
		return ""
	case requested && asked.Env().AsksForNewest(), itzg.IsMoving(version) && !strings.EqualFold(version, r.Variables[itzg.VersionVariable]):
		return UpdateVersion
	case requested:
		return UpdateBuild
	}
	return ""
}

// WithoutUpdate returns the run with its pending update given up.
func (r Run) WithoutUpdate(problem string) Run {
	r.Pending, r.UpdateProblem, r.Steps = "", cmp.Or(problem, r.UpdateProblem), maps.Clone(r.Steps)
	for key, step := range r.Steps {
		step.Stale = false
		r.Steps[key] = step
	}
	return r
}

// KeptVersion returns the version of Minecraft that stays if the spec names none. That is the installed one,
// unless the world is newer. It is empty if neither is known.
func (r Run) KeptVersion(world World) string {
	if world.Version == "" || protocol.IsNewer(r.Game, world.Version) {
		return r.Game
	}
	return world.Version
}

// LeftFor returns the value of Left for the run after r, which opens a folder.
func (r Run) LeftFor(folder string) map[string]string {
	left := map[string]string{}
	maps.Copy(left, r.Left)
	if r.Folder != "" {
		left[r.Folder] = r.Digest()
	}
	delete(left, folder)
	return left
}

// Digest identifies the software as far as it decides what a world may contain.
func (r Run) Digest() string {
	return serverspec.Digest(fmt.Sprint(r.Software, r.Mods, r.Game, r.Server().Release, r.modJars()))
}

// modJars includes a template's server, but not the one of the image's installer.
func (r Run) modJars() map[string]string {
	mods := maps.Clone(r.Jars)
	maps.DeleteFunc(mods, func(jar, _ string) bool {
		return path.Base(path.Dir(jar)) != "mods" && (path.Dir(jar) != "." || r.Installer != "")
	})
	return mods
}

// LostMods returns the mods of r that next lacks, or has with other content.
func (r Run) LostMods(next Run) []string { return lostJars(r.modJars(), next.Jars) }

// LostDigest identifies the result of LostMods. It is empty if no mod is lost.
func (r Run) LostDigest(next Run) string { return serverspec.Mods(r.LostMods(next)).Digest() }

// lostJars returns nothing if the later jars are unknown.
func lostJars(before, after map[string]string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(before)), func(jar string) bool {
		digest, found := after[jar]
		return after == nil || found && (digest == before[jar] || digest == "" || before[jar] == "")
	})
}
