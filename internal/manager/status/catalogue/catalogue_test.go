// SPDX-License-Identifier: Apache-2.0

package catalogue_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

func TestConditionsMatchAPIConstants(t *testing.T) {
	types, reasons := map[string]bool{}, map[string]bool{}
	for _, entry := range catalogue.Conditions() {
		types[entry.Type], reasons[entry.Reason] = true, true
	}
	constants := constantsOf(t, "../../../../api/v1alpha1/conditions.go")
	for prefix, listed := range map[string]map[string]bool{"Condition": types, "Reason": reasons} {
		if diff := cmp.Diff(slices.Sorted(maps.Keys(constants[prefix])), slices.Sorted(maps.Keys(listed))); diff != "" {
			t.Errorf("each constant %s… in api/v1alpha1/conditions.go needs an entry in Conditions, and the reverse (-API +catalogue):\n%s", prefix, diff)
		}
	}
}

func TestEventsMatchAPIConstants(t *testing.T) {
	reasons, actions := map[string]bool{}, map[string]bool{}
	for _, event := range catalogue.Events() {
		if reasons[event.Reason] || !strings.HasSuffix(event.Description, ".") || event.Kind == "" {
			t.Errorf("duplicate or incomplete event: %+v", event)
		}
		reasons[event.Reason], actions[event.Action] = true, true
	}
	constants := constantsOf(t, "../../../../api/v1alpha1/events.go")
	for prefix, listed := range map[string]map[string]bool{"EventAction": actions, "Event": reasons} {
		if diff := cmp.Diff(slices.Sorted(maps.Keys(constants[prefix])), slices.Sorted(maps.Keys(listed))); diff != "" {
			t.Errorf("each constant %s… in api/v1alpha1/events.go needs an entry in Events, and the reverse (-API +catalogue):\n%s", prefix, diff)
		}
	}
}

func TestEntriesAreUniqueAndDescribed(t *testing.T) {
	seen := map[catalogue.Entry]bool{}
	for _, entry := range catalogue.Conditions() {
		if !strings.HasSuffix(entry.Description, ".") {
			t.Errorf("%s %s %s: %q does not end with a period", entry.Kind, entry.Type, entry.Reason, entry.Description)
		}
		key := catalogue.Entry{Kind: entry.Kind, Type: entry.Type, Status: entry.Status, Reason: entry.Reason}
		if seen[key] {
			t.Errorf("duplicate entry: %+v", key)
		}
		seen[key] = true
	}
}

// constantsOf returns the values of a file's constants, grouped by name prefix.
func constantsOf(t *testing.T, path string) map[string]map[string]bool {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	prefixes := []string{"Condition", "Reason", "EventAction", "Event"}
	values := map[string]map[string]bool{}
	for _, prefix := range prefixes {
		values[prefix] = map[string]bool{}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		spec, ok := node.(*ast.ValueSpec)
		if !ok {
			return true
		}
		literal, ok := spec.Values[0].(*ast.BasicLit)
		if !ok {
			t.Fatalf("%s is not a literal", spec.Names[0])
		}
		value, err := strconv.Unquote(literal.Value)
		if err != nil {
			t.Fatal(err)
		}
		for _, prefix := range prefixes {
			if strings.HasPrefix(spec.Names[0].Name, prefix) {
				values[prefix][value] = true
				return false
			}
		}
		t.Errorf("%s has none of the prefixes %s", spec.Names[0], prefixes)
		return false
	})
	return values
}

// TestEveryAPIConstantIsUsed fails if the API declares a condition, reason or event that no code
// reports.
func TestEveryAPIConstantIsUsed(t *testing.T) {
	code := &strings.Builder{}
	for _, root := range []string{"../../../../controllers", "../../.."} {
		err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
			isSource := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") && !strings.Contains(path, "/catalogue/")
			if err != nil || !isSource {
				return err
			}
			content, err := os.ReadFile(path)
			code.Write(content)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, file := range []string{"conditions.go", "events.go"} {
		for prefix, values := range constantsOf(t, "../../../../api/v1alpha1/"+file) {
			for value := range values {
				if !regexp.MustCompile(`v1alpha1\.` + prefix + value + `\b`).MatchString(code.String()) {
					t.Errorf("%s%s is never used; report it in a controller, under that name", prefix, value)
				}
			}
		}
	}
}
