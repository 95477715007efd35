// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// Release is one build of the server software, or one release of a modpack.
type Release struct {
	Version string `json:"version,omitempty"`
	Build   string `json:"build,omitempty"`
}

// Step is the result of one command of the image's installer.
type Step struct {
	// A list of mods or plugins has neither a Build nor a Name.
	Release

	Name string `json:"name,omitempty"`
	// Asked is the release as the command's arguments have named it, which may be a pattern.
	Asked Release `json:"asked,omitzero"`
	// Source is a digest of the arguments that select the project, and Inputs one of all others. Both are
	// empty in a derived step.
	Source string `json:"source,omitempty"`
	Inputs string `json:"inputs,omitempty"`
	// Result is a digest of what the installer has recorded in its own files.
	Result string `json:"result,omitempty"`
	// Entries has a digest for each entry of a list. Pins identifies the installed files at their service.
	Entries []string `json:"entries,omitempty"`
	Pins    []string `json:"pins,omitempty"`
	// Jars are the keys of Run.Jars that the installer manages. Absent are those of its files that it does not restore.
	Jars   []string `json:"jars,omitempty"`
	Absent []string `json:"absent,omitempty"`
	// InstalledAt is in Unix seconds.
	InstalledAt int64 `json:"installedAt,omitempty"`
	// Stale is true until the step has looked for the release that Run.Pending allows.
	Stale bool `json:"stale,omitempty"`
}

// Selection identifies the arguments that have selected the step's build.
func (s Step) Selection() string { return serverspec.Digest(s.Source, s.Asked.Build) }

// String returns a text such as "Paper 26.3 (build 104)".
func (s Step) String() string {
	if s.Build == "" {
		return strings.TrimSpace(s.Name + " " + s.Version)
	}
	return fmt.Sprintf("%s %s (build %s)", s.Name, s.Version, s.Build)
}
