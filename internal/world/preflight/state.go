// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"maps"
	"slices"
	"time"
)

// State is an earlier state of a world. It is either a Snapshot in a repository, or a Folder on the world's claim.
type State struct {
	Snapshot string    `json:"snapshot,omitempty"`
	Folder   string    `json:"folder,omitempty"`
	Time     time.Time `json:"time,omitzero"`
	Bytes    int64     `json:"bytes,omitempty"`
	// Run is the Summary of what last ran the world. Its Game is the version that has saved the world.
	Run Run `json:"run,omitzero"`
	// BeforeUpdate is true if the state was saved because other software was about to open the world.
	BeforeUpdate bool `json:"beforeUpdate,omitempty"`
	// IsInstalled is true if the claim still has the software and the mods of a Folder.
	IsInstalled bool `json:"isInstalled,omitempty"`

	// The other fields describe a Snapshot. Ordinal is nil for a claim that no ordinal has used.
	Group   string `json:"group,omitempty"`
	Ordinal *int32 `json:"ordinal,omitempty"`
	Claim   string `json:"claim,omitempty"`
	Title   string `json:"title,omitempty"`
	KeptAs  string `json:"keptAs,omitempty"`
}

// Summary returns the parts of a run that name its software, and that can be compared with a spec.
func (r Run) Summary() Run {
	summary := Run{Software: r.Software, Mods: r.Mods, SpecMods: r.SpecMods, Game: r.Game}
	if server := r.Server(); server.Name != "" {
		summary.Installer, summary.Steps = r.Installer, map[string]Step{r.Installer: {Name: server.Name, Release: server.Release}}
	}
	return summary
}

// OwnJars returns the sorted jars that the image's installer would not bring back.
func (r Run) OwnJars() []string {
	own := maps.Clone(r.Jars)
	for _, step := range r.Steps {
		for _, jar := range step.Jars {
			if r.Watched {
				delete(own, jar)
			}
		}
	}
	return slices.Sorted(maps.Keys(own))
}
