// SPDX-License-Identifier: Apache-2.0

package decoding

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// annotationProblem holds the result of Problem, in memory only. The API server refuses a key with a
// space. So no user can set it, and an object that has lost a value cannot be written back.
const annotationProblem = v1alpha1.GroupName + "/unreadable value"

// ProblemPrefix starts each result of Problem.
const ProblemPrefix = "a value cannot be read: "

// maxPathLength shortens the path of a field in a message, because the key of a map can be long.
const maxPathLength = 200

var goTypes = sync.OnceValue(func() map[string]reflect.Type {
	scheme := runtime.NewScheme()
	utilruntime.Must(v1alpha1.AddToScheme(scheme))
	return scheme.KnownTypes(v1alpha1.GroupVersion)
})

// Problem returns a message that names a field of an object's spec whose value could not be read, or
// "". No pod or claim may then be created or replaced from that spec.
func Problem(object metav1.Object) string { return object.GetAnnotations()[annotationProblem] }

// GroupProblem returns the Problem of a group, or else that of the Network whose defaults it uses.
func GroupProblem(group metav1.Object, network *v1alpha1.Network) string {
	return cmp.Or(Problem(group), Problem(network))
}

// Repair changes an unstructured object of Spawnery so that its Go type can decode it.
func Repair(object map[string]any) {
	wrapped := unstructured.Unstructured{Object: object}
	goType, known := goTypes()[wrapped.GetKind()]
	if !known || wrapped.GetAPIVersion() != v1alpha1.GroupVersion.String() {
		return
	}
	problem := checkRestoreTime(&wrapped)
	var w walker
	w.repairStruct(object, goType, "")
	// A status is not worth a message, because the manager writes it anew.
	if inSpec := slices.DeleteFunc(w.removed, func(path string) bool { return !strings.HasPrefix(path, ".spec.") }); len(inSpec) > 0 {
		problem = cmp.Or(problem, fmt.Sprintf("%.*s of %s %s is out of range or has an invalid exponent; use an ordinary number or quantity",
			maxPathLength, slices.Min(inSpec)[1:], wrapped.GetKind(), wrapped.GetName()))
	}
	if problem != "" {
		// This fails only if the annotations are not a map, which the API server does not allow.
		_ = unstructured.SetNestedField(object, ProblemPrefix+problem, "metadata", "annotations", annotationProblem)
	}
}

// checkRestoreTime finds a Restore whose status cannot be written. The rule that keeps its spec immutable
// runs on each write, and fails on a time that Go cannot parse (k8s.io/apiserver v0.37.2, pkg/cel/common).
func checkRestoreTime(object *unstructured.Unstructured) string {
	before, found, _ := unstructured.NestedString(object.Object, "spec", "source", "before")
	if _, err := time.Parse(time.RFC3339, before); err == nil || !found || object.GetKind() != "Restore" {
		return ""
	}
	return "spec.source.before of Restore " + object.GetName() + " must have the form 2030-01-01T00:00:00Z; delete the Restore and create it again"
}

// walker goes through an unstructured value and its Go type together.
type walker struct {
	// removed holds the paths of the values that could not be read.
	removed []string
}

// repair returns a value that goType can decode, or false if there is none.
func (w *walker) repair(value any, goType reflect.Type, path string) (any, bool) {
	switch kind := goType.Kind(); {
	case kind == reflect.Pointer:
		return w.repair(value, goType.Elem(), path)
	case goType == reflect.TypeFor[metav1.Time]():
		return readTime(value)
	case goType == reflect.TypeFor[resource.Quantity]():
		return readQuantity(value)
	case kind == reflect.Int32, kind == reflect.Int64:
		return readInteger(value, goType)
	case kind == reflect.Struct:
		fields, _ := value.(map[string]any)
		w.repairStruct(fields, goType, path)
	case kind == reflect.Map:
		entries, _ := value.(map[string]any)
		for key := range entries {
			w.repairEntry(entries, key, goType.Elem(), path)
		}
	case kind == reflect.Slice:
		items, _ := value.([]any)
		w.repairItems(items, goType.Elem(), path)
	}
	return value, true
}

func (w *walker) repairStruct(fields map[string]any, goType reflect.Type, path string) {
	for field := range goType.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" && field.Anonymous {
			w.repair(fields, field.Type, path)
		} else {
			w.repairEntry(fields, name, field.Type, path)
		}
	}
}

func (w *walker) repairEntry(entries map[string]any, key string, goType reflect.Type, path string) {
	if entries[key] == nil {
		return
	}
	path += "." + key
	var readable bool
	if entries[key], readable = w.repair(entries[key], goType, path); !readable {
		delete(entries, key)
		w.removed = append(w.removed, path)
	}
}

func (w *walker) repairItems(items []any, goType reflect.Type, path string) {
	for i := range items {
		itemPath := path + "[" + strconv.Itoa(i) + "]"
		var readable bool
		if items[i], readable = w.repair(items[i], goType, itemPath); !readable {
			items[i] = nil
			w.removed = append(w.removed, itemPath)
		}
	}
}
