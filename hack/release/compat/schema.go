// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"cmp"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/utils/ptr"
)

type schema = apiextensionsv1.JSONSchemaProps

// compareSchema compares a field and its children.
func (f *findings) compareSchema(path string, older, newer *schema) {
	f.changed(path, "type", older.Type, newer.Type)
	if older.Default != nil {
		f.changed(path, "default", defaultOf(older), defaultOf(newer))
	}
	f.compareValues(path, older, newer)
	f.compareBounds(path, older, newer)
	f.compareRules(path, older, newer)
	f.compareFields(path, older, newer)
	f.compareElements(path, older, newer)
}

// compareValues compares the values that a field allows.
func (f *findings) compareValues(path string, older, newer *schema) {
	allowed := enum(newer)
	for _, value := range enum(older) {
		if len(allowed) > 0 && !slices.Contains(allowed, value) {
			f.add(path, "the value %s was removed", value)
		}
	}
	if len(older.Enum) == 0 && len(newer.Enum) > 0 {
		f.add(path, "only the values %s are now allowed", strings.Join(allowed, ", "))
	}
	if older.Nullable && !newer.Nullable {
		f.add(path, "null is no longer allowed")
	}
	if older.XIntOrString && !newer.XIntOrString {
		f.add(path, "the field is no longer an int-or-string")
	}
	if newer.Pattern != "" {
		f.changed(path, "pattern", older.Pattern, newer.Pattern)
	}
	if newer.Format != "" {
		f.changed(path, "format", older.Format, newer.Format)
	}
}

func defaultOf(s *schema) string {
	if s.Default == nil {
		return ""
	}
	return strings.Trim(string(s.Default.Raw), `"`)
}

func enum(s *schema) []string {
	var values []string
	for _, value := range s.Enum {
		values = append(values, string(value.Raw))
	}
	return values
}

// compareBounds compares the limits on numbers, lengths and sizes.
func (f *findings) compareBounds(path string, older, newer *schema) {
	compareUpperLimit(f, path, "maximum", older.Maximum, newer.Maximum)
	compareUpperLimit(f, path, "maxLength", older.MaxLength, newer.MaxLength)
	compareUpperLimit(f, path, "maxItems", older.MaxItems, newer.MaxItems)
	compareUpperLimit(f, path, "maxProperties", older.MaxProperties, newer.MaxProperties)
	compareLowerLimit(f, path, "minimum", older.Minimum, newer.Minimum)
	compareLowerLimit(f, path, "minLength", older.MinLength, newer.MinLength)
	compareLowerLimit(f, path, "minItems", older.MinItems, newer.MinItems)
	compareLowerLimit(f, path, "minProperties", older.MinProperties, newer.MinProperties)
	if newer.MultipleOf != nil && (older.MultipleOf == nil || *older.MultipleOf != *newer.MultipleOf) {
		f.add(path, "the value must now be a multiple of %v", *newer.MultipleOf)
	}
	for property, pair := range map[string][2]bool{
		"exclusiveMaximum": {older.ExclusiveMaximum, newer.ExclusiveMaximum},
		"exclusiveMinimum": {older.ExclusiveMinimum, newer.ExclusiveMinimum},
		"uniqueItems":      {older.UniqueItems, newer.UniqueItems},
	} {
		if !pair[0] && pair[1] {
			f.add(path, "%s is new", property)
		}
	}
}

// compareUpperLimit compares an optional upper limit.
func compareUpperLimit[T cmp.Ordered](f *findings, path, property string, older, newer *T) {
	switch {
	case newer == nil:
	case older == nil:
		f.add(path, "%s %v is new", property, *newer)
	case *newer < *older:
		f.add(path, "%s changed from %v to %v", property, *older, *newer)
	}
}

// compareLowerLimit compares an optional lower limit. For lengths and sizes, an unset limit equals 0.
func compareLowerLimit[T cmp.Ordered](f *findings, path, property string, older, newer *T) {
	var zero T
	switch {
	case newer == nil:
	case older == nil && (property == "minimum" || *newer > zero):
		f.add(path, "%s %v is new", property, *newer)
	case older != nil && *newer > *older:
		f.add(path, "%s changed from %v to %v", property, *older, *newer)
	}
}

// compareRules compares the validation rules. It cannot decide whether one rule implies another, so every
// new or changed rule is a breaking change. The exception is a rule that mentions a new field,
// because old objects may still satisfy it. The author of such a rule must check that.
func (f *findings) compareRules(path string, older, newer *schema) {
	added := newFields(older, newer)
	for _, rule := range newer.XValidations {
		known := slices.ContainsFunc(older.XValidations, func(r apiextensionsv1.ValidationRule) bool { return r.Rule == rule.Rule })
		mentionsAdded := slices.ContainsFunc(added, func(name string) bool { return wordPattern(name).MatchString(rule.Rule) })
		if !known && !mentionsAdded {
			f.add(path, "the rule %q is new", rule.Rule)
		}
	}
	for property, pair := range map[string][2]any{
		"allOf": {older.AllOf, newer.AllOf},
		"anyOf": {older.AnyOf, newer.AnyOf},
		"oneOf": {older.OneOf, newer.OneOf},
		"not":   {older.Not, newer.Not},
	} {
		if !reflect.DeepEqual(pair[0], pair[1]) {
			f.add(path, "%s changed", property)
		}
	}
}

func wordPattern(name string) *regexp.Regexp {
	return regexp.MustCompile(`\b` + regexp.QuoteMeta(name) + `\b`)
}

// newFields returns the names of the fields, at any depth, that only the newer schema has.
func newFields(older, newer *schema) []string {
	var names []string
	for name, field := range newer.Properties {
		old, ok := older.Properties[name]
		if !ok {
			names = append(names, name)
			continue
		}
		names = append(names, newFields(&old, &field)...)
	}
	if newer.Items != nil && newer.Items.Schema != nil && older.Items != nil {
		names = append(names, newFields(older.Items.Schema, newer.Items.Schema)...)
	}
	return names
}

// compareFields compares the fields of an object.
func (f *findings) compareFields(path string, older, newer *schema) {
	for _, name := range slices.Sorted(maps.Keys(older.Properties)) {
		old := older.Properties[name]
		field, ok := newer.Properties[name]
		if !ok {
			f.add(path, "the field %s was removed", name)
			continue
		}
		f.compareSchema(path+"."+name, &old, &field)
	}
	for _, name := range newer.Required {
		// A newly required field is compatible if it has a default, because the API server applies
		// defaults before it checks required fields.
		if !slices.Contains(older.Required, name) && newer.Properties[name].Default == nil {
			f.add(path, "the field %s is required", name)
		}
	}
	f.compareExtraKeys(path, older, newer)
}

// compareExtraKeys compares the unknown fields and additional properties that an object allows.
func (f *findings) compareExtraKeys(path string, older, newer *schema) {
	if ptr.Deref(older.XPreserveUnknownFields, false) && !ptr.Deref(newer.XPreserveUnknownFields, false) {
		f.add(path, "unknown fields are no longer preserved")
	}
	switch {
	case older.AdditionalProperties == nil || older.AdditionalProperties.Schema == nil:
	case newer.AdditionalProperties == nil || newer.AdditionalProperties.Schema == nil:
		f.add(path, "additional properties are no longer allowed")
	default:
		f.compareSchema(path+".*", older.AdditionalProperties.Schema, newer.AdditionalProperties.Schema)
	}
}

// compareElements compares the elements of a list.
func (f *findings) compareElements(path string, older, newer *schema) {
	f.changed(path, "list type", ptr.Deref(older.XListType, ""), ptr.Deref(newer.XListType, ""))
	f.changed(path, "map type", ptr.Deref(older.XMapType, ""), ptr.Deref(newer.XMapType, ""))
	if !slices.Equal(older.XListMapKeys, newer.XListMapKeys) {
		f.add(path, "list map keys changed from %q to %q", older.XListMapKeys, newer.XListMapKeys)
	}
	if older.Items != nil && older.Items.Schema != nil && newer.Items != nil && newer.Items.Schema != nil {
		f.compareSchema(path+"[]", older.Items.Schema, newer.Items.Schema)
	}
}
