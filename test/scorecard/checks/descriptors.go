// SPDX-License-Identifier: Apache-2.0

// Package checks holds the scorecard tests that only read files. Each returns one sentence for each
// problem in a bundle, and nothing if the bundle passes.
package checks

import (
	"fmt"
	"maps"
	"slices"

	"github.com/operator-framework/api/pkg/manifests"
	olm "github.com/operator-framework/api/pkg/operators/v1alpha1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

// descriptor has the fields that spec and status descriptors share.
type descriptor struct{ path, displayName, description string }

// Descriptors checks that the CSV owns exactly the bundled CRDs, and that each top-level field of
// their spec and status has one descriptor. The built-in tests check only the fields of the examples.
func Descriptors(bundle *manifests.Bundle) []string {
	schemas := map[string]apiextensionsv1.JSONSchemaProps{}
	for _, crd := range bundle.V1CRDs {
		for _, version := range crd.Spec.Versions {
			if version.Schema != nil && version.Schema.OpenAPIV3Schema != nil {
				schemas[crd.Name+"/"+version.Name] = *version.Schema.OpenAPIV3Schema
			}
		}
	}
	var problems []string
	for _, kind := range bundle.CSV.Spec.CustomResourceDefinitions.Owned {
		name := kind.Name + "/" + kind.Version
		if schema, ok := schemas[name]; ok {
			problems = append(problems, checkKind(kind, schema)...)
		} else {
			problems = append(problems, fmt.Sprintf("the CSV owns %s, but the bundle has no schema for it", name))
		}
		delete(schemas, name)
	}
	for _, name := range slices.Sorted(maps.Keys(schemas)) {
		problems = append(problems, name+" is missing from the CSV's spec.customresourcedefinitions.owned")
	}
	return problems
}

func checkKind(kind olm.CRDDescription, schema apiextensionsv1.JSONSchemaProps) []string {
	var spec, status []descriptor
	for _, d := range kind.SpecDescriptors {
		spec = append(spec, descriptor{d.Path, d.DisplayName, d.Description})
	}
	for _, d := range kind.StatusDescriptors {
		status = append(status, descriptor{d.Path, d.DisplayName, d.Description})
	}
	return slices.Concat(
		checkFields(kind.Kind+".spec", schema.Properties["spec"], spec),
		checkFields(kind.Kind+".status", schema.Properties["status"], status),
	)
}

// checkFields compares the descriptors of a spec or a status with its schema.
func checkFields(parent string, schema apiextensionsv1.JSONSchemaProps, descriptors []descriptor) []string {
	var problems []string
	described := map[string]bool{}
	for _, d := range descriptors {
		field := parent + "." + d.path
		_, exists := schema.Properties[d.path]
		switch {
		case !exists:
			problems = append(problems, field+" has a descriptor, but is not a top-level field of the schema")
		case described[d.path]:
			problems = append(problems, field+" has more than one descriptor")
		case d.displayName == "" || d.description == "":
			problems = append(problems, field+" needs a displayName and a description")
		}
		described[d.path] = true
	}
	for _, path := range slices.Sorted(maps.Keys(schema.Properties)) {
		if !described[path] {
			problems = append(problems, fmt.Sprintf("%s.%s has no descriptor; give the field an operator-sdk:csv marker", parent, path))
		}
	}
	return problems
}
