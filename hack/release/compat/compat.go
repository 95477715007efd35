// SPDX-License-Identifier: Apache-2.0

// Package compat finds breaking changes. It reads the public interfaces of a source tree (its
// "surface"), stores those of a release (the "baseline"), and compares later trees with it.
package compat

import (
	"fmt"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/util/sets"
)

// Breaks returns the changes in the newer CRD that could break objects or clients of the older CRD,
// sorted by location. It only compares the definitions.
func Breaks(older, newer *apiextensionsv1.CustomResourceDefinition) []string {
	var f findings
	f.changed(older.Name, "group", older.Spec.Group, newer.Spec.Group)
	f.changed(older.Name, "scope", string(older.Spec.Scope), string(newer.Spec.Scope))
	f.changed(older.Name, "kind", older.Spec.Names.Kind, newer.Spec.Names.Kind)
	f.changed(older.Name, "plural", older.Spec.Names.Plural, newer.Spec.Names.Plural)
	f.removed(older.Name, "short name", older.Spec.Names.ShortNames, newer.Spec.Names.ShortNames)
	f.removed(older.Name, "category", older.Spec.Names.Categories, newer.Spec.Names.Categories)
	for _, oldVersion := range older.Spec.Versions {
		path := older.Name + " " + oldVersion.Name
		i := slices.IndexFunc(newer.Spec.Versions, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Name == oldVersion.Name })
		if i < 0 {
			f.add(path, "the version was removed")
			continue
		}
		f.compareVersion(path, oldVersion, newer.Spec.Versions[i])
	}
	slices.Sort(f)
	return f
}

// findings collects the descriptions of breaking changes.
type findings []string

func (f *findings) add(path, format string, args ...any) {
	*f = append(*f, path+": "+fmt.Sprintf(format, args...))
}

func (f *findings) changed(path, property, older, newer string) {
	if older != newer {
		f.add(path, "%s changed from %q to %q", property, older, newer)
	}
}

func (f *findings) removed(path, property string, older, newer []string) {
	for _, name := range older {
		if !slices.Contains(newer, name) {
			f.add(path, "the %s %s was removed", property, name)
		}
	}
}

func (f *findings) compareVersion(path string, older, newer apiextensionsv1.CustomResourceDefinitionVersion) {
	if older.Served && !newer.Served {
		f.add(path, "the version is no longer served")
	}
	if before, after := subresources(older), subresources(newer); !sets.New(after...).HasAll(before...) {
		f.add(path, "subresources changed from %q to %q", before, after)
	}
	f.removed(path, "field selector", selectors(older), selectors(newer))
	if older.Schema == nil || newer.Schema == nil {
		f.add(path, "the version has no schema")
		return
	}
	f.compareSchema(path+" ", older.Schema.OpenAPIV3Schema, newer.Schema.OpenAPIV3Schema)
}

func subresources(v apiextensionsv1.CustomResourceDefinitionVersion) []string {
	var names []string
	if v.Subresources != nil && v.Subresources.Status != nil {
		names = append(names, "status")
	}
	if v.Subresources != nil && v.Subresources.Scale != nil {
		names = append(names, "scale")
	}
	return names
}

func selectors(v apiextensionsv1.CustomResourceDefinitionVersion) []string {
	var paths []string
	for _, field := range v.SelectableFields {
		paths = append(paths, field.JSONPath)
	}
	return paths
}
