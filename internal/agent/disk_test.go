// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

func TestAgentReportsTheDiskOfAWorld(t *testing.T) {
	p := newPod(t)
	p.spec.Ordinal, p.spec.DataDir = new(int32(0)), t.TempDir()
	manager := p.startManager()
	p.startAgent()
	manager.waitForReport("the use of the disk", func(report *agentv1alpha1.ServerReport) bool {
		disk := report.GetDisk()
		return disk.GetUsedPercent() >= 1 && disk.GetUsedPercent() <= 100 && disk.GetSizeBytes() > 1<<20
	})
}

func TestAgentReportsTheTerrainOfAWorld(t *testing.T) {
	p := newPod(t)
	p.spec.Ordinal = new(int32(0))
	p.spec.DataDir = filetree.Tree{"world/region/r.0.0.mca": "terrain", serverspec.WorldMarkFile: `{"id":"a"}`}.Write(t, t.TempDir())
	manager := p.startManager()
	p.startAgent()
	manager.waitForReport("the terrain", func(report *agentv1alpha1.ServerReport) bool {
		return report.GetContent().GetTerrainBytes() == 7 && report.GetContent().GetId() != ""
	})
}
