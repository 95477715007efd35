// SPDX-License-Identifier: Apache-2.0

package crdify_test

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

const root = "../.."

func TestOLMAcceptsTheUpgradeFromEachStoredBundle(t *testing.T) {
	stored, err := filepath.Glob(filepath.Join(root, "bundles/*/manifests"))
	if err != nil || len(stored) == 0 {
		t.Fatalf("found no stored bundle: %v", err)
	}
	current := bundleCRDs(t, filepath.Join(root, "bundle"))
	for _, manifests := range stored {
		bundle := filepath.Dir(manifests)
		for name, before := range bundleCRDs(t, bundle) {
			if current[name] == nil {
				t.Errorf("from %s: the bundle no longer has the CRD %s", bundle, name)
				continue
			}
			for _, refusal := range refusals(t, before, current[name]) {
				t.Errorf("from %s, OLM v1 refuses this change. Put the validation into a new field or into the manager:\n%s", bundle, refusal)
			}
		}
	}
}

func TestRefusalsNameEachKindOfChange(t *testing.T) {
	const allowed = "allowed"
	for name, test := range map[string]struct {
		change func(spec *schema)
		want   string
	}{
		"a new field":       {func(s *schema) { s.Properties["new"] = schema{Type: "string"} }, allowed},
		"a new description": {func(s *schema) { s.Description = "new" }, allowed},
		"a new enum value": {func(s *schema) {
			mode := s.Properties["mode"]
			mode.Enum = append(mode.Enum, apiextensionsv1.JSON{Raw: []byte(`"New"`)})
			s.Properties["mode"] = mode
		}, allowed},
		"a new message":        {func(s *schema) { s.XValidations[0].Message = "new" }, reworded},
		"a changed rule":       {func(s *schema) { s.XValidations[0].Rule = "false" }, "rule added: false"},
		"a removed rule":       {func(s *schema) { s.XValidations = nil }, "rule removed"},
		"a removed field":      {func(s *schema) { delete(s.Properties, "mode") }, "existingFieldRemoval"},
		"a new required field": {func(s *schema) { s.Required = append(s.Required, "new") }, "required"},
		"a new message beside an unknown change": {func(s *schema) {
			s.XValidations[0].Message, s.XMapType = "new", new("atomic")
		}, "unhandled"},
	} {
		t.Run(name, func(t *testing.T) {
			before := bundleCRDs(t, filepath.Join(root, "bundle"))["scaleboosts.spawnery.cloud"]
			after := before.DeepCopy()
			properties := after.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties
			spec := properties["spec"]
			test.change(&spec)
			properties["spec"] = spec

			got := cmp.Or(strings.Join(refusals(t, before, after), "\n"), allowed)
			if !strings.Contains(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestRemovedStoredVersionIsRefused(t *testing.T) {
	before := bundleCRDs(t, filepath.Join(root, "bundle"))["scaleboosts.spawnery.cloud"]
	after := before.DeepCopy()
	after.Spec.Versions[0].Name = "v2"
	if got := strings.Join(refusals(t, before, after), "\n"); !strings.Contains(got, "storedVersionRemoval") {
		t.Errorf("got %q, want storedVersionRemoval", got)
	}
}

// bundleCRDs returns the CRDs of a bundle by name.
func bundleCRDs(t *testing.T, bundle string) map[string]*crd {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(bundle, "manifests/spawnery.cloud_*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("found no CRD in %s: %v", bundle, err)
	}
	definitions := map[string]*crd{}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		definition := &crd{}
		if err := yaml.UnmarshalStrict(content, definition); err != nil {
			t.Fatalf("parsing %s: %v", file, err)
		}
		definitions[definition.Name] = definition
	}
	return definitions
}
