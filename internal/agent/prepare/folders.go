// SPDX-License-Identifier: Apache-2.0

package prepare

import (
	"os"

	"github.com/go-logr/logr"

	"github.com/spawnery/spawnery-operator/internal/agent/mountpoints"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

const maxNamedFolders = 5

// prepareFolders returns the parent folders of mounts that still belong to root. A world may also have
// folders of mounts that have left the spec.
func (d dataDir) prepareFolders(log logr.Logger) []string {
	ofRoot := mountpoints.CreateParents(log, d.root, d.spec.MountPoints)
	if d.spec.Ordinal != nil {
		mountpoints.RepairAll(log, d.root, d.spec.MountPoints)
	}
	return ofRoot
}

// reportFolders appends the list that the manager shows in the condition FoldersWritable.
func reportFolders(log logr.Logger, terminationLog string, ofRoot []string) {
	if len(ofRoot) == 0 {
		return
	}
	log.Info("the game cannot write to folders that belong to root", "paths", ofRoot)
	// A failure is ignored, because the folders are also logged.
	note, _ := os.ReadFile(terminationLog)
	_ = os.WriteFile(terminationLog, append(note, serverspec.FoldersOfRoot+shorten.Join(ofRoot, maxNamedFolders)...), 0o644)
}
