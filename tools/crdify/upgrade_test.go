// SPDX-License-Identifier: Apache-2.0

package crdify_test

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

const root = "../.."

// upgradeWithoutCheck lists the releases from which users must upgrade with the check turned off.
// No schema can pass from them and still accept what 0.3.0 accepts: OLM v1 allows no change of a
// pattern, and their pattern of a Network's permissions[].players rejects Floodgate's names.
var upgradeWithoutCheck = []string{"0.1.0", "0.2.0"}

func TestOLMRefusesOnlyReviewedChanges(t *testing.T) {
	records, err := filepath.Glob(filepath.Join(root, "bundles/*.json"))
	if err != nil || len(records) == 0 {
		t.Fatalf("found no release: %v", err)
	}
	current := bundleCRDs(t, filepath.Join(root, "bundle"))
	used := map[string]bool{}
	for _, record := range records {
		release, refused := strings.TrimSuffix(filepath.Base(record), ".json"), 0
		for name, before := range bundleCRDs(t, releasedBundle(release)) {
			if current[name] == nil {
				t.Errorf("from %s: the bundle no longer has the CRD %s", release, name)
				continue
			}
			for _, refusal := range refusals(t, before, current[name]) {
				refused++
				used[refusal] = true
				if !slices.Contains(upgradeWithoutCheck, release) {
					t.Errorf("from %s, OLM v1 refuses this change. Put the validation into a new field or into the manager:\n%s", release, refusal)
				} else if !isSafe(refusal) {
					t.Errorf("from %s, OLM v1 refuses this change. Undo it, or review it and add it to safe_test.go:\n%s", release, refusal)
				}
			}
		}
		t.Logf("from %s: OLM v1 refuses %d changes", release, refused)
	}
	for _, change := range safeChanges {
		if !used[change] {
			t.Errorf("OLM v1 no longer refuses this change. Remove it from safe_test.go:\n%s", change)
		}
	}
}

// If this test fails after an update of crdify, upgradeWithoutCheck may no longer be needed.
func TestOLMRefusesEveryWayToAllowFloodgateNames(t *testing.T) {
	const networks, floodgateName = "networks.spawnery.cloud", ".Ada"
	player := func(network *crd) *schema {
		spec := network.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"]
		return spec.Properties["permissions"].Items.Schema.Properties["players"].Items.Schema
	}
	wider := player(bundleCRDs(t, releasedBundle("0.3.0"))[networks]).Pattern
	if !regexp.MustCompile(wider).MatchString(floodgateName) {
		t.Fatalf("0.3.0 rejects %s", floodgateName)
	}
	for _, release := range upgradeWithoutCheck {
		before := bundleCRDs(t, releasedBundle(release))[networks]
		if regexp.MustCompile(player(before).Pattern).MatchString(floodgateName) {
			t.Errorf("%s accepts %s", release, floodgateName)
		}
		for want, pattern := range map[string]string{"pattern changed": wider, "pattern removed": ""} {
			after := before.DeepCopy()
			player(after).Pattern = pattern
			if got := strings.Join(refusals(t, before, after), "\n"); !strings.Contains(got, want) {
				t.Errorf("from %s: got %q, want %q", release, got, want)
			}
		}
	}
}

func TestUnreviewedChangesAreNotSafe(t *testing.T) {
	const safe, allowed = "safe", "allowed"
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
		"a new message":        {func(s *schema) { s.XValidations[0].Message = "new" }, safe},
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

			found := refusals(t, before, after)
			got := allowed
			if len(found) > 0 {
				got = cmp.Or(strings.Join(slices.DeleteFunc(found, isSafe), "\n"), safe)
			}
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

func releasedBundle(release string) string { return filepath.Join(root, "bundles", release) }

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
