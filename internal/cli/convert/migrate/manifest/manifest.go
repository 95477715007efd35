// SPDX-License-Identifier: Apache-2.0

// Package manifest reads the manifest that convert has printed, with the owner's edits.
package manifest

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/google/renameio/v2/maybe"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

const separator = "\n---"

// Manifest is a file of objects.
type Manifest struct {
	File    string
	Objects []*unstructured.Unstructured

	documents []string
}

// Read refuses a manifest for another namespace.
func Read(file, namespace string) (*Manifest, error) {
	content, err := setup.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("reading the manifest: %w; save the output of convert in that file", err)
	}
	m := &Manifest{File: file, documents: strings.Split(string(content), separator)}
	for i, document := range m.documents {
		object := &unstructured.Unstructured{}
		if err := utilyaml.Unmarshal([]byte(document), &object.Object); err != nil {
			return nil, fmt.Errorf("reading document %d of %s: %w", i+1, file, err)
		}
		if other := object.GetNamespace(); other != "" && other != namespace {
			return nil, fmt.Errorf("%s is for the namespace %s, not for %s; pass the same flags as to convert, such as -n %[2]s", file, other, namespace)
		}
		if len(object.Object) > 0 {
			object.SetNamespace(namespace)
			m.Objects = append(m.Objects, object)
		}
	}
	return m, nil
}

// Of returns the objects of some kinds.
func (m *Manifest) Of(kinds ...string) []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(m.Objects), func(object *unstructured.Unstructured) bool { return !slices.Contains(kinds, object.GetKind()) })
}

// Groups returns the ServerGroups and the ProxyGroups.
func (m *Manifest) Groups() []*unstructured.Unstructured { return m.Of("ServerGroup", "ProxyGroup") }

// Find returns nil for a missing object.
func (m *Manifest) Find(kind, name string) *unstructured.Unstructured {
	for _, object := range m.Of(kind) {
		if object.GetName() == name {
			return object
		}
	}
	return nil
}

// Decode fails for a missing object.
func (m *Manifest) Decode(kind, name string, into any) error {
	object := m.Find(kind, name)
	if object == nil {
		return fmt.Errorf("%s has no %s %s; pass the same input and flags as to convert, or run convert again", m.File, kind, name)
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, into); err != nil {
		return fmt.Errorf("reading the %s %s in %s: %w", kind, name, m.File, err)
	}
	return nil
}

// ReplaceImage changes the image of a ServerGroup, and keeps the rest of the text. Only Save writes the file.
func (m *Manifest) ReplaceImage(group, from, to string) error {
	line := regexp.MustCompile(`(?ms)(^  name: "?` + group + `"?$.*?^  image: )"?` + regexp.QuoteMeta(from) + `"?$`)
	at := slices.IndexFunc(m.documents, line.MatchString)
	if at < 0 {
		return errors.New("the image's line was not found")
	}
	m.documents[at] = line.ReplaceAllString(m.documents[at], "${1}"+to)
	return unstructured.SetNestedField(m.Find("ServerGroup", group).Object, to, "spec", "image")
}

// Save writes the file.
func (m *Manifest) Save() error {
	return maybe.WriteFile(m.File, []byte(strings.Join(m.documents, separator)), 0o666)
}
