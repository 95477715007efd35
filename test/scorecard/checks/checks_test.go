// SPDX-License-Identifier: Apache-2.0

package checks_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/operator-framework/api/pkg/manifests"
	olm "github.com/operator-framework/api/pkg/operators/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/spawnery/spawnery-operator/test/scorecard/checks"
)

// defects maps a part of the expected problem to the edit that causes it.
type defects map[string]func(*manifests.Bundle)

// expectProblems checks that the project's bundle passes, and that each defect is reported.
func expectProblems(t *testing.T, check func(*manifests.Bundle) []string, rows defects) {
	t.Helper()
	for want, edit := range rows {
		t.Run(want, func(t *testing.T) {
			bundle, err := manifests.GetBundleFromDir("../../../bundle")
			if err != nil {
				t.Fatal(err)
			}
			if problems := check(bundle); len(problems) > 0 {
				t.Fatalf("the intact bundle has problems: %q", problems)
			}
			edit(bundle)
			if problems := check(bundle); !slices.ContainsFunc(problems, func(p string) bool { return strings.Contains(p, want) }) {
				t.Errorf("problems = %q, want one with %q", problems, want)
			}
		})
	}
}

func TestDescriptorsReportsDefects(t *testing.T) {
	kind := func(b *manifests.Bundle) *olm.CRDDescription {
		owned := b.CSV.Spec.CustomResourceDefinitions.Owned
		return &owned[slices.IndexFunc(owned, func(crd olm.CRDDescription) bool { return crd.Kind == "Network" })]
	}
	expectProblems(t, checks.Descriptors, defects{
		"Network.status.conditions has no descriptor": func(b *manifests.Bundle) { kind(b).StatusDescriptors = nil },
		"Network.spec.gone has a descriptor, but":     func(b *manifests.Bundle) { kind(b).SpecDescriptors[0].Path = "gone" },
		"more than one descriptor":                    func(b *manifests.Bundle) { kind(b).SpecDescriptors[0] = kind(b).SpecDescriptors[1] },
		"needs a displayName and a description":       func(b *manifests.Bundle) { kind(b).SpecDescriptors[0].Description = "" },
		"v2, but the bundle has no schema":            func(b *manifests.Bundle) { kind(b).Version = "v2" },
		"is missing from the CSV":                     func(b *manifests.Bundle) { b.CSV.Spec.CustomResourceDefinitions.Owned = nil },
	})
}

func TestRelatedImagesReportsDefects(t *testing.T) {
	pod := func(b *manifests.Bundle) *corev1.PodSpec {
		return &b.CSV.Spec.InstallStrategy.StrategySpec.DeploymentSpecs[0].Spec.Template.Spec
	}
	setVariable := func(name, value string) func(*manifests.Bundle) {
		return func(b *manifests.Bundle) { pod(b).Containers[0].Env = []corev1.EnvVar{{Name: name, Value: value}} }
	}
	expectProblems(t, checks.RelatedImages, defects{
		`"annotated" is missing`: func(b *manifests.Bundle) { b.CSV.Annotations["containerImage"] = "annotated" },
		`"main" is missing`:      func(b *manifests.Bundle) { pod(b).Containers[0].Image = "main" },
		`"init" is missing`:      func(b *manifests.Bundle) { pod(b).InitContainers = []corev1.Container{{Image: "init"}} },
		`"agent" is missing`:     setVariable("AGENT_IMAGE", "agent"),
		`"proxy" is missing`:     setVariable("RELATED_IMAGE_PROXY", "proxy"),
		"but is not used":        func(b *manifests.Bundle) { b.CSV.Spec.RelatedImages[0].Image = "spare" },
	})
}

func TestPermissionsReportsDefects(t *testing.T) {
	role := func(b *manifests.Bundle) *olm.StrategyDeploymentPermissions {
		return &b.CSV.Spec.InstallStrategy.StrategySpec.Permissions[0]
	}
	grant := func(rule rbacv1.PolicyRule) func(*manifests.Bundle) {
		return func(b *manifests.Bundle) { role(b).Rules = append(role(b).Rules, rule) }
	}
	expectProblems(t, checks.Permissions, defects{
		"required and not granted":                func(b *manifests.Bundle) { role(b).Rules = nil },
		`to the account "default"`:                func(b *manifests.Bundle) { role(b).ServiceAccountName = "default" },
		"the verbs on claims are []":              func(b *manifests.Bundle) { b.CSV.Spec.InstallStrategy.StrategySpec.ClusterPermissions = nil },
		"not required: the URL *":                 grant(rbacv1.PolicyRule{NonResourceURLs: []string{"*"}, Verbs: []string{"get"}}),
		"not required: ClusterRole: list secrets": grant(rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"list"}}),
	})
}

func TestUpgradeEdgesReportsDefects(t *testing.T) {
	// The catalog is made from the intact bundle, so that it fits every version.
	intact, err := manifests.GetBundleFromDir("../../../bundle")
	if err != nil {
		t.Fatal(err)
	}
	previous := intact.CSV.Spec.Replaces
	channel := checks.Channel{
		"first":     {Name: "first"},
		previous:    {Name: previous, Replaces: "first"},
		intact.Name: {Name: intact.Name, Replaces: previous, SkipRange: intact.CSV.Annotations["olm.skipRange"]},
	}
	catalog := &checks.Catalog{
		DefaultChannel: "stable-v0",
		// The bundle is a release candidate.
		Channels: map[string]checks.Channel{"candidate-v0": channel, "stable-v0": {}},
		Images:   map[string]string{"first": "bundle:first", previous: "bundle:previous", intact.Name: "bundle:current"},
	}
	expectProblems(t, func(b *manifests.Bundle) []string { return checks.UpgradeEdges(b, catalog) }, defects{
		`has the channels ["fast"]`:           func(b *manifests.Bundle) { b.Channels = []string{"fast"} },
		`has the default channel "fast"`:      func(b *manifests.Bundle) { b.DefaultChannel = "fast" },
		"no channel of the catalog lists new": func(b *manifests.Bundle) { b.Name = "new" },
		`olm.skipRange is "<9.0.0"`:           func(b *manifests.Bundle) { b.CSV.Annotations["olm.skipRange"] = "<9.0.0" },
		`spec.replaces is "first"`:            func(b *manifests.Bundle) { b.CSV.Spec.Replaces = "first" },
		`spec.replaces is ""`:                 func(b *manifests.Bundle) { b.CSV.Spec.Replaces = "" },
		"spec.replaces names unknown":         func(b *manifests.Bundle) { b.CSV.Spec.Replaces = "unknown" },
	})
}

func TestOldestBundleMayReplaceADroppedVersion(t *testing.T) {
	bundle, err := manifests.GetBundleFromDir("../../../bundle")
	if err != nil {
		t.Fatal(err)
	}
	channel := checks.Channel{bundle.Name: {Name: bundle.Name, SkipRange: bundle.CSV.Annotations["olm.skipRange"]}}
	catalog := &checks.Catalog{
		DefaultChannel: "stable-v0",
		Channels:       map[string]checks.Channel{"candidate-v0": channel, "stable-v0": channel},
		Images:         map[string]string{bundle.Name: "bundle:current"},
	}
	if problems := checks.UpgradeEdges(bundle, catalog); len(problems) > 0 {
		t.Errorf("problems = %q, want none", problems)
	}
}
