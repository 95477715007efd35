// SPDX-License-Identifier: Apache-2.0

package checks

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"k8s.io/apimachinery/pkg/util/yaml"
)

// Catalog is OLM's file-based catalog. It lists the operator's versions and the upgrades between
// them.
type Catalog struct {
	DefaultChannel string
	Channels       map[string]Channel
	// Images has the image of each bundle, by the name of its CSV.
	Images map[string]string
}

// Channel has the entries of an OLM channel, by the name of their CSV.
type Channel map[string]Entry

// Entry is one version in a channel. It names the versions that can be upgraded to it.
type Entry struct {
	Name, Replaces, SkipRange string
	Skips                     []string
}

// ReadCatalog reads a folder that `make catalog` has rendered.
func ReadCatalog(directory string) (*Catalog, error) {
	file := filepath.Join(directory, "spawnery-operator", "catalog.yaml")
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read the catalog: %w", err)
	}
	catalog := &Catalog{Channels: map[string]Channel{}, Images: map[string]string{}}
	for documents := yaml.NewYAMLToJSONDecoder(bytes.NewReader(content)); ; {
		var document struct {
			Schema, Name, DefaultChannel, Image string

			Entries []Entry
		}
		if err := documents.Decode(&document); errors.Is(err, io.EOF) {
			return catalog, nil
		} else if err != nil {
			return nil, fmt.Errorf("decode %s: %w", file, err)
		}
		switch document.Schema {
		case "olm.package":
			catalog.DefaultChannel = document.DefaultChannel
		case "olm.channel":
			catalog.Channels[document.Name] = Channel{}
			for _, entry := range document.Entries {
				catalog.Channels[document.Name][entry.Name] = entry
			}
		case "olm.bundle":
			catalog.Images[document.Name] = document.Image
		}
	}
}
