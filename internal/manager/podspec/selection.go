// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// AnnotationSelection on a Backup holds the Digest of the Selection with which it ran. Backups from 0.5.0
// and earlier lack it, and have not checked that their snapshots contain the world.
const AnnotationSelection = naming.Prefix + "selection-digest"

// Selection holds the settings that decide which files a backup copies, and which of them it requires.
type Selection string

// SelectionOf returns the selection of a group, which may be nil.
func SelectionOf(group *v1alpha1.ServerGroup) Selection {
	if group == nil {
		return ""
	}
	run := Run{Group: group}
	in := run.Inputs()
	dataDir, otherVolumes := run.dataLayout(in)
	slices.Sort(otherVolumes)
	return Selection(fmt.Sprintf("%q %q %q %q", group.Spec.Backup.Exclude, in.levelName(), dataDir, otherVolumes))
}

// Digest returns a hash of the selection for the world in a directory of its claim.
func (s Selection) Digest(subPath string) string { return shortHash(string(s) + subPath) }
