// SPDX-License-Identifier: Apache-2.0

// Package crdschema defaults and validates Spawnery's objects without an API server. It uses the
// API server's own libraries, in the order of k8s.io/apiextensions-apiserver v0.37.2.
package crdschema

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/listtype"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/config/crd"
)

// definition is the compiled schema of one kind.
type definition struct {
	structural *schema.Structural
	openAPI    validation.SchemaValidator
	rules      *cel.Validator
}

// definitions caches a *definition for each kind, because compiling the rules is slow.
var definitions sync.Map

// Admit does to a new object what the API server does: it drops the status, applies the defaults,
// and validates the result. Unknown fields are errors, as they are for kubectl. The error names
// each invalid field.
func Admit(ctx context.Context, object map[string]any) error {
	kind, _ := object["kind"].(string)
	d, err := definitionOf(kind)
	if err != nil {
		return err
	}
	delete(object, "status")
	if err := d.rejectUnknownFields(object); err != nil {
		return err
	}
	defaulting.PruneNonNullableNullsWithoutDefaults(object, d.structural)
	defaulting.Default(object, d.structural)

	problems := validation.ValidateCustomResource(nil, object, d.openAPI)
	problems = append(problems, listtype.ValidateListSetsAndMaps(nil, d.structural, object)...)
	if name, _, _ := unstructured.NestedString(object, "metadata", "name"); name == "" {
		problems = append(problems, field.Required(field.NewPath("metadata", "name"), ""))
	}
	// The rules assume that the object fits the schema.
	if len(problems) == 0 {
		problems, _ = d.rules.Validate(ctx, nil, d.structural, object, nil, celconfig.RuntimeCELCostBudget)
	}
	return joinProblems(problems)
}

func (d *definition) rejectUnknownFields(object map[string]any) error {
	_, _, unknown, err := objectmeta.GetObjectMetaWithOptions(object, objectmeta.ObjectMetaOptions{ReturnUnknownFieldPaths: true})
	if err != nil {
		return fmt.Errorf("metadata: %w", err)
	}
	unknown = append(unknown, pruning.PruneWithOptions(object, d.structural, true, schema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true})...)
	if len(unknown) == 0 {
		return nil
	}
	for i, path := range unknown {
		unknown[i] = fmt.Sprintf("unknown field %q", path)
	}
	return errors.New(strings.Join(unknown, ", "))
}

// plainWords rewrites the phrases of the OpenAPI validator that mean little in a manifest.
var plainWords = strings.NewReplacer(`of type integer: "string"`, "a whole number, in digits and without quotes")

func joinProblems(problems field.ErrorList) error {
	if len(problems) == 0 {
		return nil
	}
	texts := make([]string, len(problems))
	for i, problem := range problems {
		texts[i] = describe(problem)
	}
	slices.Sort(texts)
	return errors.New(strings.Join(slices.Compact(texts), "; "))
}

func describe(problem *field.Error) string {
	// The OpenAPI validator names the field in its own sentence.
	if sentence, found := strings.CutPrefix(problem.Detail, problem.Field+" in body"); found {
		return problem.Field + plainWords.Replace(sentence)
	}
	text := problem.ErrorBody()
	if problem.Type == field.ErrorTypeInvalid {
		text = problem.Detail
	}
	// A rule of the whole object has no field.
	if problem.Field == (*field.Path)(nil).String() {
		return text
	}
	return problem.Field + ": " + text
}

func definitionOf(kind string) (*definition, error) {
	if cached, found := definitions.Load(kind); found {
		return cached.(*definition), nil
	}
	content, err := crd.Bases.ReadFile("bases/" + v1alpha1.GroupName + "_" + strings.ToLower(kind) + "s.yaml")
	if err != nil {
		return nil, fmt.Errorf("%q is not a kind of %s", kind, v1alpha1.GroupName)
	}
	d, err := compile(content)
	if err != nil {
		return nil, fmt.Errorf("compiling the schema of %s: %w", kind, err)
	}
	definitions.Store(kind, d)
	return d, nil
}

func compile(content []byte) (*definition, error) {
	var external apiextensionsv1.CustomResourceDefinition
	if err := yaml.Unmarshal(content, &external); err != nil {
		return nil, err
	}
	var internal apiextensions.JSONSchemaProps
	err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(external.Spec.Versions[0].Schema.OpenAPIV3Schema, &internal, nil)
	if err != nil {
		return nil, err
	}
	structural, err := schema.NewStructural(&internal)
	if err != nil {
		return nil, err
	}
	openAPI, _, err := validation.NewSchemaValidator(&internal)
	if err != nil {
		return nil, err
	}
	return &definition{structural: structural, openAPI: openAPI, rules: cel.NewValidator(structural, true, celconfig.PerCallLimit)}, nil
}
