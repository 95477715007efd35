// SPDX-License-Identifier: Apache-2.0

package translate_test

import (
	"encoding/binary"
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/steps"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/crdschema"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// password is the value of every password in the tests.
const password = "hunter2"

// fixtures maps the golden files to their inputs.
var fixtures = map[string]string{
	"folder": "folder/compose.yaml", "router": "router/compose.yaml", "release": "release.yaml", "statefulset": "statefulset.yaml",
}

func convert(t *testing.T, in setup.Input, options translate.Options) (*translate.Result, error) {
	t.Helper()
	old, err := setup.Read(t.Context(), in)
	if err != nil {
		return nil, err
	}
	return translate.Translate(t.Context(), old, options)
}

func mustConvert(t *testing.T, in setup.Input) *translate.Result {
	t.Helper()
	result, err := convert(t, in, translate.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func stdin(text string) setup.Input { return setup.Input{File: "-", Stdin: strings.NewReader(text)} }

func output(result *translate.Result) string {
	return result.Manifest + "\n" + steps.Writer{Result: result, File: "input.yaml"}.Instructions()
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func writeFile(t *testing.T, path, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o700); err != nil {
		t.Fatal(err)
	}
}

func TestFixturesGiveTheirGoldenFiles(t *testing.T) {
	t.Chdir("testdata")
	for name, file := range fixtures {
		t.Run(name, func(t *testing.T) {
			got := output(mustConvert(t, setup.Input{File: file}))
			if *update {
				if err := os.WriteFile(name+".golden", []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			if diff := cmp.Diff(readFile(t, name+".golden"), got); diff != "" {
				t.Errorf("run with -update if this is intended (-want +got):\n%s", diff)
			}
			if strings.Contains(got, password) {
				t.Error("the output has a password")
			}
		})
	}
}

func TestTheWayOfSavingAFileChangesNothing(t *testing.T) {
	savings := map[string]func(string) string{
		"a byte order mark": func(text string) string { return "\uFEFF" + text },
		"Windows line ends": func(text string) string { return strings.ReplaceAll(text, "\n", "\r\n") },
		"empty documents":   func(text string) string { return "---\n# nothing\n---\n" + text + "---\n" },
		"UTF-16": func(text string) string {
			encoded, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\uFEFF"+text)))
			return string(encoded)
		},
	}
	for saving, save := range savings {
		t.Run(saving, func(t *testing.T) {
			folder := t.TempDir()
			if err := os.CopyFS(folder, os.DirFS("testdata")); err != nil {
				t.Fatal(err)
			}
			t.Chdir(folder)
			if saving != "empty documents" {
				writeFile(t, "folder/.env", save(readFile(t, "folder/.env")))
				writeFile(t, "folder/game.env", save(readFile(t, "folder/game.env")))
			}
			for name, file := range fixtures {
				writeFile(t, file, save(readFile(t, file)))
				if diff := cmp.Diff(readFile(t, name+".golden"), output(mustConvert(t, setup.Input{File: file}))); diff != "" {
					t.Errorf("%s (-want +got):\n%s", name, diff)
				}
			}
		})
	}
}

func TestTheDocumentsOfAComposeFileAreMerged(t *testing.T) {
	want := mustConvert(t, stdin(service(`environment: {EULA: "true", LEVEL: b}`)))
	got := mustConvert(t, stdin(service(`environment: {EULA: "true", LEVEL: a}`)+"---\nservices: {mc: {environment: [LEVEL=b]}}\n"))
	if diff := cmp.Diff(output(want), output(got)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestNoFieldHasItsDefault(t *testing.T) {
	for name, file := range fixtures {
		for document := range strings.SplitSeq(mustConvert(t, setup.Input{File: "testdata/" + file}).Manifest, "\n---\n") {
			var object map[string]any
			if err := utilyaml.Unmarshal([]byte(document), &object); err != nil {
				t.Fatal(err)
			}
			if object["apiVersion"] == "v1" {
				continue
			}
			admitted := func() any {
				defaulted := runtime.DeepCopyJSON(object)
				return []any{crdschema.Admit(t.Context(), defaulted) == nil, defaulted}
			}
			want := admitted()
			withoutEachField(object["spec"], func(field string) {
				if reflect.DeepEqual(want, admitted()) {
					t.Errorf("%s: the %s is the same without %s", name, object["kind"], field)
				}
			})
		}
	}
}

// withoutEachField removes each field in turn, and calls check while it is missing.
func withoutEachField(value any, check func(field string)) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			withoutEachField(item, check)
		}
	case map[string]any:
		for field, content := range runtime.DeepCopyJSON(value) {
			delete(value, field)
			check(field)
			value[field] = content
			withoutEachField(content, check)
		}
	}
}

func TestValuesStayText(t *testing.T) {
	for _, text := range []string{
		"no", "On", "y", "~", "null", "1.20", "1e3", "0o17", "012", "1_000", "1:30", "2026-01-01", "=", "<<", "", " a ", "a: b", "a:", "#a", "- a", "{a}", "*a", "!a",
		"a\n---\nkind: Pod\n", "a\nb", "a\n\n", "\na", " a\nb", "a \nb", "a\tb", `"'\`, "§6é😀", "\x1b[2J", "\u0085\u2028\u202e",
	} {
		in := stdin(service("environment: [MOTD]"))
		in.Environment = []string{"MOTD=" + text}
		manifest := mustConvert(t, in).Manifest
		var group v1alpha1.ServerGroup
		if err := utilyaml.UnmarshalStrict([]byte(strings.SplitN(manifest, "\n---\n", 2)[1]), &group); err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		if got := *group.Spec.Env[0].Value; got != text || strings.Contains(manifest, "\n---\nkind") || strings.ContainsAny(manifest, "\x1b\u0085\u2028\u202e") {
			t.Errorf("MOTD = %q, want %q, in:\n%s", got, text, manifest)
		}
	}
}
