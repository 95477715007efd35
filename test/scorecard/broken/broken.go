// SPDX-License-Identifier: Apache-2.0

// Package broken damages a bundle on purpose, to show that each custom scorecard test can fail.
package broken

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	olm "github.com/operator-framework/api/pkg/operators/v1alpha1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"
)

// Bundle is a defect that fails one custom test and no other.
type Bundle struct {
	// Test is the test's name, which is also its label "test".
	Test string
	// Break edits a copy of a bundle's folder.
	Break func(directory string) error
	// WantError is a part of an error that the test then reports.
	WantError string
}

// Bundles has one defect for each custom test.
var Bundles = []Bundle{
	{"descriptors", editCSV(dropDescriptor), "ServerGroup.spec.displayName has no descriptor"},
	{"related-images", editCSV(dropRelatedImages), "is missing from spec.relatedImages"},
	{"permissions", editCSV(allowDeletingClaims), "the verbs on claims are [create delete get list patch watch]"},
	{"upgrade-edges", editCSV(replaceUnknownVersion), "spawnery-operator.v0.0.1, which is not in the catalog"},
	{"live", editCSV(invalidateExamples), "spec.maxPlayers: Invalid value"},
}

// dropDescriptor picks a field that no example uses, so the built-in tests do not notice.
func dropDescriptor(csv *olm.ClusterServiceVersion) {
	owned := csv.Spec.CustomResourceDefinitions.Owned
	for i := range owned {
		owned[i].SpecDescriptors = slices.DeleteFunc(owned[i].SpecDescriptors, func(d olm.SpecDescriptor) bool {
			return d.Path == "displayName"
		})
	}
}

func dropRelatedImages(csv *olm.ClusterServiceVersion) {
	csv.Spec.RelatedImages = nil
}

func allowDeletingClaims(csv *olm.ClusterServiceVersion) {
	permission := &csv.Spec.InstallStrategy.StrategySpec.ClusterPermissions[0]
	permission.Rules = append(permission.Rules, rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"persistentvolumeclaims"}, Verbs: []string{"delete"},
	})
}

func replaceUnknownVersion(csv *olm.ClusterServiceVersion) {
	csv.Spec.Replaces = "spawnery-operator.v0.0.1"
}

// invalidateExamples makes the API server refuse the ServerGroup, so the live test fails at once.
func invalidateExamples(csv *olm.ClusterServiceVersion) {
	maxPlayers := regexp.MustCompile(`"maxPlayers": *\d+`)
	csv.Annotations["alm-examples"] = maxPlayers.ReplaceAllString(csv.Annotations["alm-examples"], `"maxPlayers": -1`)
}

// editCSV returns a function that applies an edit to the CSV in a bundle's folder.
func editCSV(edit func(*olm.ClusterServiceVersion)) func(string) error {
	return func(directory string) error {
		file := filepath.Join(directory, "manifests", "spawnery-operator.clusterserviceversion.yaml")
		content, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		var csv olm.ClusterServiceVersion
		if err := yaml.Unmarshal(content, &csv); err != nil {
			return fmt.Errorf("decode %s: %w", file, err)
		}
		edit(&csv)
		if content, err = yaml.Marshal(&csv); err != nil {
			return fmt.Errorf("encode %s: %w", file, err)
		}
		return os.WriteFile(file, content, 0o644)
	}
}
