// SPDX-License-Identifier: Apache-2.0

// Package configmaps compares the ConfigMaps that are mounted in a server's pod with the content that
// they had when the pod started.
//
// The kubelet writes each version of a ConfigMap to a new directory, points the link ..data to it, and
// then removes the old directory. A missing optional ConfigMap is a version without files
// (kubernetes/kubernetes v1.37.2, pkg/volume/util/atomic_writer.go and pkg/volume/configmap).
package configmaps

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/renameio/v2"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

const (
	versionLink = "..data"
	// stateFile is in the run directory, which outlasts a restart of the agent.
	stateFile = "configmaps.json"
	// readAttempts limits how often a read is repeated because the kubelet has replaced the version.
	readAttempts = 3
)

// Config says which ConfigMaps are followed, and where.
type Config struct {
	ConfigMaps []serverspec.ConfigMap
	// Dir has a subdirectory for each ConfigMap. RunDir receives the state.
	Dir, RunDir string
}

// content identifies one version of a ConfigMap.
type content struct {
	// Version is the name of the kubelet's directory.
	Version string `json:"version"`
	Digest  string `json:"digest"`
	// Incomplete is true if a new pod could not start with this content.
	Incomplete bool `json:"incomplete,omitempty"`
}

// history holds the content of a ConfigMap at the start of the pod, and at the last successful read.
type history struct {
	Start  content `json:"start"`
	Latest content `json:"latest"`
}

// Tracker follows the ConfigMaps of one pod. It is not safe for concurrent use.
type Tracker struct {
	cfg    Config
	byName map[string]history
}

// Differences names the ConfigMaps that are not as they were at the start.
type Differences struct {
	// Changed have other content. Missing lack something without which a new pod could not start.
	Changed, Missing []string
}

// Record saves the current content as the content with which the pod starts.
func Record(cfg Config) error {
	t := Tracker{cfg: cfg, byName: map[string]history{}}
	for _, configMap := range cfg.ConfigMaps {
		current, err := t.read(configMap)
		if err != nil {
			return err
		}
		t.byName[configMap.Name] = history{Start: current, Latest: current}
	}
	return t.save()
}

// Open continues from the state that Record or an earlier Tracker has saved.
func Open(cfg Config) (*Tracker, error) {
	t := &Tracker{cfg: cfg}
	if len(cfg.ConfigMaps) == 0 {
		return t, nil
	}
	saved, err := os.ReadFile(filepath.Join(cfg.RunDir, stateFile))
	if err == nil {
		err = json.Unmarshal(saved, &t.byName)
	}
	if err != nil {
		return nil, fmt.Errorf("reading the record of the pod's ConfigMaps; delete the Server to get a new pod: %w", err)
	}
	return t, nil
}

// Refresh reads the ConfigMaps that the kubelet has updated. One that cannot be read keeps its last
// known content, so that an error neither starts nor ends a rollout.
func (t *Tracker) Refresh() error {
	var errs []error
	updated := false
	for _, configMap := range t.cfg.ConfigMaps {
		known := t.byName[configMap.Name]
		current, err := t.read(configMap)
		if err != nil {
			errs = append(errs, err)
		} else if current != known.Latest {
			t.byName[configMap.Name], updated = history{Start: known.Start, Latest: current}, true
		}
	}
	if updated {
		errs = append(errs, t.save())
	}
	return errors.Join(errs...)
}

// Differences compares the latest content with that at the start.
func (t *Tracker) Differences() Differences {
	var found Differences
	for _, configMap := range t.cfg.ConfigMaps {
		switch known := t.byName[configMap.Name]; {
		case known.Latest.Digest == known.Start.Digest:
		case known.Latest.Incomplete:
			found.Missing = append(found.Missing, configMap.Name)
		default:
			found.Changed = append(found.Changed, configMap.Name)
		}
	}
	return found
}

// read returns the current content. It reads the files only if the version is new. It then checks the
// link again, because the files of a replaced version disappear one by one.
func (t *Tracker) read(configMap serverspec.ConfigMap) (content, error) {
	dir := filepath.Join(t.cfg.Dir, configMap.Name)
	current := t.byName[configMap.Name].Latest
	var readErr error
	for range readAttempts + 1 {
		version, err := os.Readlink(filepath.Join(dir, versionLink))
		if err != nil || version == current.Version {
			return current, wrap(errors.Join(err, readErr), configMap)
		}
		current, readErr = readVersion(filepath.Join(dir, version), configMap)
		current.Version = version
	}
	return content{}, wrap(errors.New("it keeps changing"), configMap)
}

func wrap(err error, configMap serverspec.ConfigMap) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("reading the ConfigMap %s: %w", configMap.Name, err)
}

func readVersion(dir string, configMap serverspec.ConfigMap) (content, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return content{}, err
	}
	var listing []byte
	missing := slices.Clone(configMap.RequiredKeys)
	for _, entry := range entries {
		value, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			return content{}, err
		}
		listing = fmt.Appendf(listing, "%s %x\n", entry.Name(), sha256.Sum256(value))
		missing = slices.DeleteFunc(missing, func(key string) bool { return key == entry.Name() })
	}
	digest := sha256.Sum256(listing)
	return content{Digest: hex.EncodeToString(digest[:]), Incomplete: len(missing) > 0 || (configMap.Required && len(entries) == 0)}, nil
}

// save replaces the state file atomically, so that a killed agent leaves a valid one.
func (t *Tracker) save() error {
	file := filepath.Join(t.cfg.RunDir, stateFile)
	state, err := json.Marshal(t.byName)
	if err == nil {
		err = renameio.WriteFile(file, state, 0o640)
	}
	if err != nil {
		return fmt.Errorf("saving the record of the pod's ConfigMaps: %w", err)
	}
	return nil
}
