// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"os"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// growthStep is the share by which the terrain must grow to be worth a report: 1/32.
const growthStep = 32

// measureContent keeps the last measurement if the world cannot be read, or while an upgrade moves its files.
func (a *Agent) measureContent(ctx context.Context) {
	// As in watchDisk, a volume that hangs must not delay the agent's exit.
	measured := make(chan worldmark.Content, 1)
	go func() { measured <- worldmark.Measure(os.DirFS(a.cfg.Spec.DataDir)) }()
	select {
	case content := <-measured:
		a.updateState(func(s *state) {
			if content != (worldmark.Content{}) && s.found.activity.GetUpgrade() == nil && !hasBarelyGrown(s.content, content) {
				s.content = content
			}
		})
	case <-ctx.Done():
	}
}

func hasBarelyGrown(before, after worldmark.Content) bool {
	growth := after.TerrainBytes - before.TerrainBytes
	after.TerrainBytes = before.TerrainBytes
	return before == after && growth >= 0 && growth <= before.TerrainBytes/growthStep
}

func contentToProto(c worldmark.Content) *agentv1alpha1.WorldContent {
	if c == (worldmark.Content{}) {
		return nil
	}
	return &agentv1alpha1.WorldContent{TerrainBytes: c.TerrainBytes, Folder: c.Folder, Id: c.ID, Imported: c.Imported, Edit: c.Edit, EditedBytes: c.EditedBytes}
}
