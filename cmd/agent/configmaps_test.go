// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/agent/configmaps"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/configmaptest"
)

func TestConfigMapsRecordsTheContentAtTheStart(t *testing.T) {
	p := newFixture(t)
	p.spec.ConfigMaps = []serverspec.ConfigMap{{Name: "files"}}
	cfg := configmaps.Config{ConfigMaps: p.spec.ConfigMaps, Dir: t.TempDir(), RunDir: filepath.Join(p.dir, "run")}
	expectExit(t, p.command(t, "configmaps", "-configmaps-dir", cfg.Dir), 1)
	if message, err := os.ReadFile(filepath.Join(p.dir, "termination-log")); !strings.Contains(string(message), "ConfigMap files") {
		t.Errorf("the termination message is %q (%v), want one that names the ConfigMap that is not mounted", message, err)
	}

	configmaptest.Write(t, filepath.Join(cfg.Dir, "files"), map[string]string{"a": "1"})
	expectExit(t, p.command(t, "configmaps", "-configmaps-dir", cfg.Dir), 0)
	configmaptest.Write(t, filepath.Join(cfg.Dir, "files"), map[string]string{"a": "2"})
	tracker, err := configmaps.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := tracker.Refresh(); err != nil || !slices.Equal(tracker.Differences().Changed, []string{"files"}) {
		t.Errorf("differences = %+v (%v), want the edit after the record", tracker.Differences(), err)
	}
}
