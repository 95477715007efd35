// SPDX-License-Identifier: Apache-2.0

package configmaps_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/agent/configmaps"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/configmaptest"
)

type data = map[string]string

const unchanged, changed, missing = "{[] []}", "{[files] []}", "{[] [files]}"

// start records a pod with the ConfigMap "files", and opens its tracker.
func start(t *testing.T, configMap serverspec.ConfigMap, content data) (configmaps.Config, *configmaps.Tracker) {
	t.Helper()
	configMap.Name = "files"
	cfg := configmaps.Config{ConfigMaps: []serverspec.ConfigMap{configMap}, Dir: t.TempDir(), RunDir: t.TempDir()}
	configmaptest.Write(t, filepath.Join(cfg.Dir, "files"), content)
	if err := configmaps.Record(cfg); err != nil {
		t.Fatal(err)
	}
	return cfg, open(t, cfg)
}

func open(t *testing.T, cfg configmaps.Config) *configmaps.Tracker {
	t.Helper()
	tracker, err := configmaps.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return tracker
}

func expect(t *testing.T, tracker *configmaps.Tracker, want string) {
	t.Helper()
	if got := fmt.Sprint(tracker.Differences()); got != want {
		t.Errorf("differences = %s, want %s", got, want)
	}
}

func TestDifferences(t *testing.T) {
	optional, required := serverspec.ConfigMap{}, serverspec.ConfigMap{Required: true}
	needsA := serverspec.ConfigMap{Required: true, RequiredKeys: []string{"a"}}
	for name, tt := range map[string]struct {
		configMap serverspec.ConfigMap
		versions  []data
		want      string
	}{
		"a new version with the same content": {required, []data{{"a": "1"}, {"a": "1"}}, unchanged},
		"another value":                       {required, []data{{"a": "1"}, {"a": "2"}}, changed},
		"a new empty key":                     {required, []data{{"a": "1"}, {"a": "1", "b": ""}}, changed},
		"a renamed key":                       {required, []data{{"a": "1"}, {"b": "1"}}, changed},
		"a hidden key":                        {required, []data{{".a": "1"}, {".a": "2"}}, changed},
		"a reverted edit":                     {required, []data{{"a": "1"}, {"a": "2"}, {"a": "1"}}, unchanged},
		"an optional one is created":          {optional, []data{{}, {"a": "1"}}, changed},
		"an optional one is deleted":          {optional, []data{{"a": "1"}, {}}, changed},
		"a required one is deleted":           {required, []data{{"a": "1"}, {}}, missing},
		"a required one was always empty":     {required, []data{{}, {}}, unchanged},
		"a required one is created again":     {required, []data{{"a": "1"}, {}, {"a": "1"}}, unchanged},
		"a required key is removed":           {needsA, []data{{"a": "1", "b": "1"}, {"b": "1"}}, missing},
		"another key is removed":              {needsA, []data{{"a": "1", "b": "1"}, {"a": "1"}}, changed},
	} {
		t.Run(name, func(t *testing.T) {
			cfg, tracker := start(t, tt.configMap, tt.versions[0])
			for _, version := range tt.versions[1:] {
				configmaptest.Write(t, filepath.Join(cfg.Dir, "files"), version)
				if err := tracker.Refresh(); err != nil {
					t.Fatal(err)
				}
			}
			expect(t, tracker, tt.want)
			expect(t, open(t, cfg), tt.want)
		})
	}
}

func TestUnreadableConfigMapKeepsItsState(t *testing.T) {
	cfg, tracker := start(t, serverspec.ConfigMap{}, data{"a": "1"})
	dir := filepath.Join(cfg.Dir, "files")
	for _, step := range []struct{ value, want string }{{"1", unchanged}, {"2", changed}} {
		configmaptest.Write(t, dir, data{"a": step.value})
		if err := tracker.Refresh(); err != nil {
			t.Fatal(err)
		}
		if err := os.RemoveAll(dir); err != nil {
			t.Fatal(err)
		}
		if err := tracker.Refresh(); err == nil || !strings.Contains(err.Error(), "ConfigMap files") {
			t.Errorf("error = %v, want one that names the ConfigMap", err)
		}
		expect(t, tracker, step.want)
	}
}

func TestVersionThatIsBeingRemovedIsNoChange(t *testing.T) {
	content := data{"a": "1", "b": "2", "c": "3"}
	cfg, tracker := start(t, serverspec.ConfigMap{}, content)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for range 100 {
			configmaptest.Write(t, filepath.Join(cfg.Dir, "files"), content)
		}
	}()
	for running := true; running; {
		select {
		case <-done:
			running = false
		default:
		}
		// A read may give up, because no kubelet writes this often.
		_ = tracker.Refresh()
		expect(t, tracker, unchanged)
	}
}
