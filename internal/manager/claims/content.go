// SPDX-License-Identifier: Apache-2.0

package claims

import (
	"regexp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// MaxTerrainBytes keeps the arithmetic on a reported size from overflowing.
const MaxTerrainBytes = 1 << 56

var shortDigest = regexp.MustCompile(`^[0-9a-f]{0,16}$`)

// ContentOf converts what a pod has measured. The result is zero unless the measurement is well-formed.
func ContentOf(c worldmark.Content) v1alpha1.WorldContent {
	if c.Folder == "" || !shortDigest.MatchString(c.Folder) || !shortDigest.MatchString(c.ID) || !shortDigest.MatchString(c.Edit) ||
		min(c.TerrainBytes, c.EditedBytes) < 0 || max(c.TerrainBytes, c.EditedBytes) > MaxTerrainBytes {
		return v1alpha1.WorldContent{}
	}
	content := v1alpha1.WorldContent{TerrainBytes: c.TerrainBytes, Folder: c.Folder, ID: c.ID, Edit: c.Edit, EditedBytes: c.EditedBytes}
	if c.Imported {
		content.Imported = new(true)
	}
	return content
}
