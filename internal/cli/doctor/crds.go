// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"io/fs"
	"slices"

	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/config/crd"
	"github.com/spawnery/spawnery-operator/internal/cli/installation"
)

const (
	applyAgain = "Install or upgrade the operator again, with the tool that installed it."

	olderCRDs installation.Gap = "the CRDs are older than this kubectl-spawnery plugin; the manager may be older too, so doctor cannot tell what the manager needs from the CRDs"
)

func knownCRDs() ([]*apiextensionsv1.CustomResourceDefinition, error) {
	files, err := fs.Glob(crd.Bases, "bases/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("listing the plugin's CRDs: %w", err)
	}
	known := make([]*apiextensionsv1.CustomResourceDefinition, len(files))
	for i, file := range files {
		content, err := crd.Bases.ReadFile(file)
		if err == nil {
			err = yaml.Unmarshal(content, &known[i])
		}
		if err != nil {
			return nil, fmt.Errorf("reading the plugin's CRD %s: %w", file, err)
		}
	}
	return known, nil
}

func checkCRDs(facts *Facts, found *findings) {
	for _, crd := range facts.CRDs {
		object := describe("CustomResourceDefinition", crd.Known)
		switch installed := crd.Installed.Object; {
		case found.skip(crd.Installed.Gap):
		case installed == nil:
			found.fail(object, "It is missing.", applyAgain)
		case installed.DeletionTimestamp != nil:
			found.fail(object, "The CRD is being deleted, and waits for the finalizers of its objects.",
				`Finish uninstalling the operator, and then install it again. See "If the operator was removed first" in the manual.`)
		case !apihelpers.IsCRDConditionTrue(installed, apiextensionsv1.Established):
			found.fail(object, "The CRD is not established, so the API server does not serve it.",
				"To see the cause in the CRD's conditions, run: kubectl describe crd "+installed.Name)
		default:
			checkSchema(facts, crd, found)
		}
	}
}

// checkSchema compares a CRD with the plugin's own copy, because a CRD has no release number. That
// shows that the CRD is too old only for a manager that is at least as new as the plugin.
func checkSchema(facts *Facts, crd CRD, found *findings) {
	missing := sets.List(fieldsOf(crd.Known).Difference(fieldsOf(crd.Installed.Object)))
	if len(missing) == 0 {
		return
	}
	current := slices.IndexFunc(facts.Selected, facts.knowsNeedsOf)
	if current < 0 {
		found.skip(olderCRDs)
		return
	}
	found.fail(describe("CustomResourceDefinition", crd.Known),
		fmt.Sprintf("The CRD is older than the manager (%s) and lacks %s.", facts.Selected[current].Version(), some(missing)),
		"Apply the CRDs of the manager's version. The API server drops or rejects fields and values that the CRDs lack.")
}

// fieldsOf returns the paths of a CRD's fields, and "path=value" for the values of its enums.
func fieldsOf(crd *apiextensionsv1.CustomResourceDefinition) sets.Set[string] {
	fields := sets.New[string]()
	var walk func(path string, schema *apiextensionsv1.JSONSchemaProps)
	walk = func(path string, schema *apiextensionsv1.JSONSchemaProps) {
		for _, value := range schema.Enum {
			fields.Insert(path + "=" + string(value.Raw))
		}
		for name, property := range schema.Properties {
			fields.Insert(path + "." + name)
			walk(path+"."+name, &property)
		}
		if schema.Items != nil && schema.Items.Schema != nil {
			walk(path, schema.Items.Schema)
		}
	}
	for _, served := range crd.Spec.Versions {
		if served.Name == v1alpha1.GroupVersion.Version && served.Schema != nil {
			walk("", served.Schema.OpenAPIV3Schema)
		}
	}
	return fields
}
