// SPDX-License-Identifier: Apache-2.0

package main

import (
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/util/validation"
)

// boundNames declares the length limit that every object's name already has.
//
// Without it, Kubernetes 1.33 assumes a name of megabytes when it estimates the cost of a CEL rule,
// and refuses the ServerGroup CRD. It uses the limit only if both name and generateName are
// declared (WithTypeAndObjectMeta in k8s.io/apiextensions-apiserver v0.33.4).
func boundNames(root *apiextensionsv1.JSONSchemaProps) {
	name := apiextensionsv1.JSONSchemaProps{
		Description: "See the standard object metadata of Kubernetes.",
		Type:        "string",
		MaxLength:   new(int64(validation.DNS1123SubdomainMaxLength)),
	}
	metadata := root.Properties["metadata"]
	metadata.Properties = map[string]apiextensionsv1.JSONSchemaProps{"name": name, "generateName": name}
	root.Properties["metadata"] = metadata
}
