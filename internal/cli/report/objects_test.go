// SPDX-License-Identifier: Apache-2.0

package report

import (
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/config/crd"
)

// redactedTexts holds the texts of a ServerGroup's spec that a report does not show.
var redactedTexts = strings.Fields(`
	annotations.* labels.* properties.* env.value envFrom.prefix spec.displayName
	spec.args spec.command initContainers.args initContainers.command initContainers.workingDir
	sidecars.args sidecars.command sidecars.workingDir sidecars.imagePullPolicy
	volumeMounts.subPath volumeMounts.subPathExpr existingClaims.subPath emptyDir.medium emptyDir.sizeLimit
	backup.drillSchedule backup.exclude service.type service.externalTrafficPolicy`)

// A forgotten field would be safe, but missing from every report.
func TestEveryTextOfAServerGroupIsKeptOrListedAsRedacted(t *testing.T) {
	content, err := crd.Bases.ReadFile("bases/spawnery.cloud_servergroups.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var definition apiextensionsv1.CustomResourceDefinition
	if err := yaml.Unmarshal(content, &definition); err != nil {
		t.Fatal(err)
	}
	spec := exampleOf(definition.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"])
	newScrubber().redactObject(map[string]any{"spec": spec})
	found := sets.New[string]()
	mapTexts(spec, "", "spec", func(parent, key, text string) string {
		if text == redacted {
			found.Insert(parent + "." + key)
		}
		return text
	})
	for _, name := range sets.List(found.Difference(sets.New(redactedTexts...))) {
		t.Errorf("kubectl spawnery report redacts %s; add it to keptTexts in objects.go if it is a name or an enum, "+
			"or to redactedTexts in this test if it can hold a secret", name)
	}
	for _, name := range redactedTexts {
		if !found.Has(name) {
			t.Errorf("%s is listed in redactedTexts, but a report shows it, or it no longer exists", name)
		}
	}
}

// exampleOf returns a value in which every text of a schema is set.
func exampleOf(schema apiextensionsv1.JSONSchemaProps) any {
	switch {
	case schema.Type == "string", schema.XIntOrString:
		return "text"
	case schema.Items != nil:
		return []any{exampleOf(*schema.Items.Schema)}
	case schema.AdditionalProperties != nil:
		return map[string]any{"*": exampleOf(*schema.AdditionalProperties.Schema)}
	}
	object := map[string]any{}
	for name, property := range schema.Properties {
		object[name] = exampleOf(property)
	}
	return object
}
