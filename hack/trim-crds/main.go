// SPDX-License-Identifier: Apache-2.0

// Command trim-crds removes the descriptions inside embedded Kubernetes types,
// such as tolerations, from generated CRDs. A client-side apply must fit a whole
// CRD into one annotation, and the Kubernetes reference documents these types.
// The field that holds such a type keeps its description. It also declares the
// maximum length of a ServerGroup's name, which Kubernetes 1.33 needs.
//
//	trim-crds config/crd/bases/*.yaml
package main

import (
	"fmt"
	"os"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// embedded has the names of the fields whose types come from Kubernetes.
var embedded = map[string]bool{
	"affinity": true, "agentResources": true, "conditions": true, "resources": true,
	"tolerations": true, "topologySpreadConstraints": true,
}

func main() {
	for _, file := range os.Args[1:] {
		if err := trimFile(file); err != nil {
			fmt.Fprintf(os.Stderr, "trim-crds: %s: %v\n", file, err)
			os.Exit(1)
		}
	}
}

func trimFile(file string) error {
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	// Parse the CRD both as a map and as a typed object. The output is the map with the trimmed
	// spec, because encoding the typed object would add an empty status.
	var crd map[string]any
	if err := yaml.Unmarshal(content, &crd); err != nil {
		return err
	}
	var typed apiextensionsv1.CustomResourceDefinition
	if err := yaml.UnmarshalStrict(content, &typed); err != nil {
		return err
	}
	for _, version := range typed.Spec.Versions {
		trim(version.Schema.OpenAPIV3Schema)
		if typed.Spec.Names.Kind == "ServerGroup" {
			boundNames(version.Schema.OpenAPIV3Schema)
		}
	}
	crd["spec"] = typed.Spec
	trimmed, err := yaml.Marshal(crd)
	if err != nil {
		return err
	}
	return os.WriteFile(file, append([]byte("---\n"), trimmed...), 0o644)
}

// trim finds the fields of embedded types and removes the descriptions inside them.
func trim(schema *apiextensionsv1.JSONSchemaProps) {
	for name, property := range schema.Properties {
		if embedded[name] {
			description := property.Description
			strip(&property)
			property.Description = description
		} else {
			trim(&property)
		}
		schema.Properties[name] = property
	}
	if schema.Items != nil && schema.Items.Schema != nil {
		trim(schema.Items.Schema)
	}
}

// strip removes all descriptions from a schema.
func strip(schema *apiextensionsv1.JSONSchemaProps) {
	schema.Description = ""
	for name, property := range schema.Properties {
		strip(&property)
		schema.Properties[name] = property
	}
	if schema.Items != nil && schema.Items.Schema != nil {
		strip(schema.Items.Schema)
	}
	if schema.AdditionalProperties != nil && schema.AdditionalProperties.Schema != nil {
		strip(schema.AdditionalProperties.Schema)
	}
}
