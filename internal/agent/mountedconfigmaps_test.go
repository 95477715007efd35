// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"path/filepath"
	"slices"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/configmaps"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/configmaptest"
)

func TestAgentReportsChangedConfigMaps(t *testing.T) {
	if testing.Short() {
		t.Skip("the test waits for real intervals")
	}
	p := newPod(t)
	p.configMapsDir, p.spec.ConfigMaps = t.TempDir(), []serverspec.ConfigMap{{Name: "files", Required: true}}
	write := func(data map[string]string) { configmaptest.Write(t, filepath.Join(p.configMapsDir, "files"), data) }
	write(map[string]string{"a": "1"})
	if err := configmaps.Record(configmaps.Config{ConfigMaps: p.spec.ConfigMaps, Dir: p.configMapsDir, RunDir: p.runDir}); err != nil {
		t.Fatal(err)
	}
	manager, files := p.startManager(), []string{"files"}

	// The agent starts after the edit, as it does when its container restarts.
	write(map[string]string{"a": "2"})
	p.startAgent()
	manager.waitForReport("the first report", func(report *agentv1alpha1.ServerReport) bool {
		if !slices.Equal(report.GetChangedConfigMaps(), files) {
			t.Errorf("the first report has the changed ConfigMaps %v, want %v", report.GetChangedConfigMaps(), files)
		}
		return true
	})
	write(nil)
	manager.waitForReport("the deletion", func(report *agentv1alpha1.ServerReport) bool {
		return len(report.GetChangedConfigMaps()) == 0 && slices.Equal(report.GetMissingConfigMaps(), files)
	})
	write(map[string]string{"a": "1"})
	manager.waitForReport("the revert", func(report *agentv1alpha1.ServerReport) bool {
		return len(report.GetChangedConfigMaps())+len(report.GetMissingConfigMaps()) == 0
	})
}
