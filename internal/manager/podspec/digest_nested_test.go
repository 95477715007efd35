// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// This test changes each nested field that affects a pod and expects a new digest. It first sets
// all scalar fields of the same struct, because some fields are ignored while another is unset. It
// does not descend into Kubernetes types, which are copied as a whole.
func TestEveryNestedPodFieldChangesDigest(t *testing.T) {
	network, choices := load[v1alpha1.Network](t, "network"), serverFieldChanges()
	found := 0
	for path := range leaves(reflect.TypeFor[v1alpha1.ServerGroupSpec](), "") {
		if !strings.Contains(path, ".") || !fieldChangeFor(choices, path).affectsPod {
			continue
		}
		found++
		group := load[v1alpha1.ServerGroup](t, "lobby")
		parent := parentOf(reflect.ValueOf(&group.Spec).Elem(), path)
		for _, sibling := range parent.Fields() {
			if isLeaf(sibling.Type()) {
				assign(sibling, 0)
			}
		}
		before := podspec.Digest(podspec.ResolveServer(network, group))
		assign(fieldByJSONName(parent, path[strings.LastIndex(path, ".")+1:]), 1)
		changed := before != podspec.Digest(podspec.ResolveServer(network, group))
		// ports.from only affects the NetworkPolicy. Only the value Game of server.authentication changes the
		// digest, which serverFieldChanges covers.
		if wanted := path != "ports.from" && path != "server.authentication"; changed != wanted {
			t.Errorf("a change of %s changes the digest: %t, want %t; see ResolveServer (inputs.go) and Digest (digest.go)", path, changed, wanted)
		}
	}
	if found < 20 {
		t.Errorf("found %d nested fields, want at least 20", found)
	}
}

// fieldChangeFor returns the entry of choices for path or for its nearest parent field.
func fieldChangeFor(choices map[string]fieldChange, path string) fieldChange {
	for end := len(path); end > 0; end = strings.LastIndex(path[:end], ".") {
		if found, ok := choices[path[:end]]; ok {
			return found
		}
	}
	return fieldChange{}
}

// leaves returns all scalar fields and string map fields of an API type, including nested fields,
// keyed by path.
func leaves(in reflect.Type, path string) map[string]reflect.Type {
	found := map[string]reflect.Type{}
	for field := range in.Fields() {
		name, inner := path+jsonName(field), field.Type
		if isLeaf(inner) {
			found[name] = inner
			continue
		}
		if inner = element(inner); isAPIStruct(inner) {
			// An inlined struct has no name of its own.
			if name != path {
				name += "."
			}
			maps.Copy(found, leaves(inner, name))
		}
	}
	return found
}

func element(of reflect.Type) reflect.Type {
	for of.Kind() == reflect.Pointer || of.Kind() == reflect.Slice {
		of = of.Elem()
	}
	return of
}

func isAPIStruct(kind reflect.Type) bool {
	return kind.Kind() == reflect.Struct && kind.PkgPath() == reflect.TypeFor[v1alpha1.ServerGroupSpec]().PkgPath()
}

func isLeaf(kind reflect.Type) bool {
	if kind.Kind() == reflect.Pointer {
		kind = kind.Elem()
	}
	return slices.Contains([]reflect.Kind{reflect.String, reflect.Bool, reflect.Int32, reflect.Int64}, kind.Kind()) ||
		kind == reflect.TypeFor[map[string]string]()
}

// parentOf returns the struct that contains the last field of path. It allocates the pointers along
// the path, and gives each slice one element.
func parentOf(in reflect.Value, path string) reflect.Value {
	name, below, deeper := strings.Cut(path, ".")
	if !deeper {
		return in
	}
	next := fieldByJSONName(in, name)
	if next.Kind() == reflect.Slice {
		next.Set(reflect.MakeSlice(next.Type(), 1, 1))
		next = next.Index(0)
	}
	if next.Kind() == reflect.Pointer {
		next.Set(reflect.New(next.Type().Elem()))
		next = next.Elem()
	}
	return parentOf(next, below)
}

func fieldByJSONName(in reflect.Value, name string) reflect.Value {
	for i := range in.NumField() {
		if jsonName(in.Type().Field(i)) == name {
			return in.Field(i)
		}
	}
	panic("no field " + name + " in " + in.Type().String())
}

// assign sets a field to one of two distinct test values. which is 0 or 1 and selects the value.
func assign(leaf reflect.Value, which int) {
	if leaf.Kind() == reflect.Pointer {
		leaf.Set(reflect.New(leaf.Type().Elem()))
		leaf = leaf.Elem()
	}
	words := [2]string{"one", "two"}
	if leaf.Type() == reflect.TypeFor[v1alpha1.UserPolicy]() {
		words = [2]string{string(v1alpha1.UserFixed), string(v1alpha1.UserNamespace)}
	}
	switch {
	case leaf.Kind() == reflect.String:
		leaf.SetString(words[which])
	case leaf.Kind() == reflect.Bool:
		leaf.SetBool(which == 1)
	case leaf.CanInt():
		leaf.SetInt(int64(7 + which))
	default:
		leaf.Set(reflect.ValueOf(map[string]string{"name": words[which]}))
	}
}
