// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
)

const maxListedJars = 5

// Difference describes for the owner what next runs in place of r, or returns "". It is empty for a first run.
func (r Run) Difference(next Run) string {
	if !r.IsKnown() {
		return ""
	}
	var parts []string
	switch old, server := r.Server(), next.Server(); {
	case old.Name != "" && server.Name != "" && old.String() != server.String():
		parts = append(parts, old.String()+" to "+server.String())
	case r.Game != "" && next.Game != "" && r.Game != next.Game:
		parts = append(parts, "Minecraft "+r.Game+" to "+next.Game)
	}
	if r.Image != next.Image {
		parts = append(parts, "image "+r.Image+" to "+next.Image)
	} else if r.hasOtherImageID(next) {
		parts = append(parts, "other files in image "+next.Image)
	}
	return strings.Join(append(parts, r.jarDifference(next)...), "; ")
}

func (r Run) hasOtherImageID(next Run) bool {
	return r.ImageID != "" && next.ImageID != "" && r.ImageID != next.ImageID
}

func (r Run) jarDifference(next Run) []string {
	if r.Folder == "" {
		// Release 0.8.0 has recorded only some of the jars.
		return nil
	}
	added := lostJars(next.Jars, r.Jars)
	removed := slices.DeleteFunc(lostJars(r.Jars, next.Jars), func(jar string) bool { return slices.Contains(added, jar) })
	var parts []string
	if len(removed) > 0 {
		parts = append(parts, "removed "+shorten.Join(removed, maxListedJars))
	}
	if len(added) > 0 {
		parts = append(parts, "new "+shorten.Join(added, maxListedJars))
	}
	return parts
}
