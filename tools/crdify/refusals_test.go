// SPDX-License-Identifier: Apache-2.0

// Package crdify_test runs the CRD upgrade check of OLM v1 from each stored bundle to the current bundle.
package crdify_test

import (
	"fmt"
	"slices"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/crdify/pkg/config"
	"sigs.k8s.io/crdify/pkg/runner"
	"sigs.k8s.io/crdify/pkg/validations"
	"sigs.k8s.io/crdify/pkg/validations/property"
)

type (
	crd    = apiextensionsv1.CustomResourceDefinition
	schema = apiextensionsv1.JSONSchemaProps
)

// olmSettings are those of operator-framework/operator-controller v1.11.0, in its package
// crdupgradesafety. go.mod pins the version of crdify that this release uses.
var olmSettings = config.Config{
	Conversion:           config.ConversionPolicyIgnore,
	UnhandledEnforcement: config.EnforcementPolicyError,
	Validations: []config.ValidationConfig{
		{Name: "description", Enforcement: config.EnforcementPolicyNone},
		{
			Name: "enum", Enforcement: config.EnforcementPolicyError,
			Configuration: map[string]any{"additionPolicy": property.AdditionPolicyAllow},
		},
	},
}

// refusals returns the changes for which OLM v1 refuses to replace one CRD with the other, sorted.
func refusals(t *testing.T, before, after *crd) []string {
	t.Helper()
	check, err := runner.New(&olmSettings, runner.DefaultRegistry())
	if err != nil {
		t.Fatal(err)
	}
	// OLM reads the old CRD from the API server, which has filled in the stored version.
	before = before.DeepCopy()
	apiextensionsv1.SetDefaults_CustomResourceDefinition(before)
	results := check.Run(before, after)

	var found []string
	kind := before.Spec.Names.Kind
	for _, result := range results.CRDValidation {
		for _, message := range result.Errors {
			found = append(found, fmt.Sprintf("%s: %s: %s", kind, result.Name, message))
		}
	}
	for _, version := range slices.Concat(results.SameVersionValidation, results.ServedVersionValidation) {
		oldFields, newFields := fields(before, version.Version), fields(after, version.Version)
		for _, field := range version.PropertyComparisons {
			for _, result := range field.ComparisonResults {
				for _, change := range describe(result, oldFields[field.Property], newFields[field.Property]) {
					found = append(found, fmt.Sprintf("%s %s: %s", kind, field.Property, change))
				}
			}
		}
	}
	slices.Sort(found)
	return found
}

// fields returns the schemas of a version by crdify's paths, or nil if there is no such version.
func fields(definition *crd, name string) map[string]*schema {
	for _, version := range definition.Spec.Versions {
		if version.Name == name {
			return validations.FlattenCRDVersion(version)
		}
	}
	return nil
}

// describe returns the errors of a result. crdify has no check for CEL rules and reports a change
// of them as an unstable dump. If nothing else changed in the field, describe lists the rules.
func describe(result validations.ComparisonResult, before, after *schema) []string {
	if result.Name == "unhandled" && len(result.Errors) > 0 && before != nil && after != nil && onlyRulesDiffer(before, after) {
		return ruleChanges(before.XValidations, after.XValidations)
	}
	var messages []string
	for _, message := range result.Errors {
		messages = append(messages, result.Name+": "+message)
	}
	return messages
}

// onlyRulesDiffer ignores nested fields, which have their own results, and the keywords that crdify
// commonly checks by itself.
func onlyRulesDiffer(before, after *schema) bool {
	rest := func(s schema) schema {
		s.XValidations, s.Properties, s.Items = nil, nil, nil
		s.Description, s.Required, s.Enum = "", nil, nil
		return s
	}
	return equality.Semantic.DeepEqual(rest(*before), rest(*after))
}

// reworded stands for a change to the messages or the order of a field's rules.
const reworded = "rules reworded"

func ruleChanges(before, after apiextensionsv1.ValidationRules) []string {
	var changes []string
	for _, rule := range missingFrom(before, after) {
		changes = append(changes, "rule added: "+rule)
	}
	for _, rule := range missingFrom(after, before) {
		changes = append(changes, "rule removed: "+rule)
	}
	if len(changes) == 0 {
		return []string{reworded}
	}
	return changes
}

// missingFrom returns the expressions of the wanted rules that are not among the rules.
func missingFrom(rules, wanted apiextensionsv1.ValidationRules) []string {
	var missing []string
	for _, want := range wanted {
		if !slices.ContainsFunc(rules, func(rule apiextensionsv1.ValidationRule) bool {
			return rule.Rule == want.Rule && equality.Semantic.DeepEqual(rule.OptionalOldSelf, want.OptionalOldSelf)
		}) {
			missing = append(missing, want.Rule)
		}
	}
	return missing
}
