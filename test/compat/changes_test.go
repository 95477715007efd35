// SPDX-License-Identifier: Apache-2.0

//go:build compat

package compat_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/hack/release/compat"
)

// change replaces the text old with new in one file of the sample project.
type change struct {
	file, old, new string
	// want is a substring of each message that Surface.BrokenBy returns for this change.
	want string
}

var breaking = map[string]change{
	"a removed CRD":        {"config/crd/bases/others.yaml", "others", "more", "others.example.com: the CRD was removed"},
	"a removed CRD field":  {crdFile, "color: {type: string}", "", "the field color was removed"},
	"a removed enum value": {crdFile, "Fast, Slow", "Fast", `.mode: the value "Slow" was removed`},
	"a lower maximum":      {crdFile, "maximum: 9", "maximum: 8", ".size: maximum changed from 9 to 8"},
	"a stricter rule":      {crdFile, "size > 0", "size > 1", `the rule "self.size > 1" is new`},

	"another plugin port":        {openAPIFile, "9358", "9359", "route server http://127.0.0.1:9358"},
	"a removed route":            {openAPIFile, "/v1/retire: {post: {}}", "", "route POST /v1/retire"},
	"a removed request field":    {openAPIFile, ", note: {type: string}", "", "PUT /v1/self .body:application/json: the field note was removed"},
	"a stricter request field":   {openAPIFile, "maximum: 99", "maximum: 50", ".slots: maximum changed from 99 to 50"},
	"a required header":          {openAPIFile, "in: header", "in: header, required: true", "the field header:Key is required"},
	"a changed response field":   {openAPIFile, "items: {type: string}", "items: {type: object}", "200 application/json .players[] string"},
	"an optional response field": {openAPIFile, "required: [name]", "", "200 application/json .name required"},
	"a removed response value":   {openAPIFile, "Ready, Stopping", "Ready", `.state value "Stopping"`},

	"a removed Java method":    {javaFile, "void retire();", "", "java sample.Api public void retire()"},
	"a changed Java method":    {javaFile, "int replicas", "long replicas", "java sample.Api public void boost(int)"},
	"a changed Java constant":  {javaFile, "9358", "9359", "java sample.Api public static int PORT = 9358"},
	"a removed Java value":     {javaFile, ", STOPPING", "", "java sample.Api$State public static sample.Api$State STOPPING"},
	"a removed Java supertype": {javaFile, "extends AutoCloseable", "", "java sample.Api is a java.lang.AutoCloseable"},

	"a renamed flag":            {managerFile, `"namespace"`, `"ns"`, "flag manager --namespace VALUE"},
	"a flag that needs a value": {managerFile, `Bool("leader-elect", false`, `Int("leader-elect", 0`, "flag manager --leader-elect"},
	"a removed subcommand":      {agentFile, "|serve", "", "flag agent serve --v VALUE"},
	"a renamed metric":          {metricsFile, "spawnery_players", "spawnery_online", "metric spawnery_players"},
	"another metric type":       {metricsFile, "counter", "gauge", "metric spawnery_logins is a counter"},
	"a removed label":           {metricsFile, ", `group`", "", "metric spawnery_orphans{group}"},
	"a renamed label value":     {metricsFile, "full", "busy", `metric spawnery_logins{outcome="full"}`},
	"a removed make target":     {makeFile, " deploy", "", "make deploy"},
	"a changed digest":          {digestsFile, "0684cc0c", "ffffffff", "digest ServerGroup network lobby 0684cc0c"},
	"an edited digest manifest": {manifestFile, "5", "6", "digest ServerGroup network hub 13e8ad82"},
}

var compatible = map[string]change{
	"a new CRD field":          {file: crdFile, old: "color:", new: "shape: {type: string}\n          color:"},
	"a new enum value":         {file: crdFile, old: "Fast, Slow", new: "Fast, Slow, Idle"},
	"a higher maximum":         {file: crdFile, old: "maximum: 9", new: "maximum: 10"},
	"a new description":        {file: crdFile, old: "A thing.", new: "One thing."},
	"a new rule message":       {file: crdFile, old: "too small", new: "must be positive"},
	"a new route":              {file: openAPIFile, old: "{post: {}}", new: "{post: {}, delete: {}}"},
	"a new request field":      {file: openAPIFile, old: "note:", new: "why: {type: string}, note:"},
	"a wider request field":    {file: openAPIFile, old: "maximum: 99", new: "maximum: 100"},
	"a new response field":     {file: openAPIFile, old: "name: {type: string}", new: "name: {type: string}\n        group: {type: string}"},
	"a renamed OpenAPI schema": {file: openAPIFile, old: "Self", new: "Server"},
	"a new Java method":        {file: javaFile, old: "void retire();", new: "default void retire() {} void drain();"},
	"a new Java value":         {file: javaFile, old: "READY", new: "STARTING, READY"},
	"a new Java supertype":     {file: javaFile, old: "AutoCloseable", new: "Comparable<Api>, AutoCloseable"},
	"a renamed hidden class":   {file: javaFile, old: "Hidden", new: "Helper"},
	"a new flag":               {file: managerFile, old: "flag.Parse", new: "flag.Int(\"port\", 0, \"\")\nflag.Parse"},
	"a new help text":          {file: managerFile, old: "where to run", new: "the namespace"},
	"a new metric":             {file: metricsFile, old: "Players. |", new: "Players. |\n| `spawnery_new` | gauge | none | New. |"},
	"a new metric help":        {file: metricsFile, old: "Logins, by `outcome`.", new: "All logins."},
	"a new make target":        {file: makeFile, old: "build", new: "build test"},
	"a new digest":             {file: digestsFile, old: "13e8ad82\n", new: "13e8ad82\nProxyGroup network hub 8d388f78\n"},
	"a comment in a manifest":  {file: manifestFile, old: "spec", new: "# The hub.\nspec"},
}

// compat.Read takes seconds, so the test applies all breaking changes to one copy of the sample
// project, and all compatible changes to another.
func TestBreaksAreFoundAndAdditionsPass(t *testing.T) {
	folder := t.TempDir()
	if err := read(t, write(t, sample)).Store(folder); err != nil {
		t.Fatal(err)
	}
	baseline, err := compat.Load(folder)
	if err != nil {
		t.Fatal(err)
	}

	found := baseline.BrokenBy(read(t, write(t, applyChanges(t, breaking))))
	unexplained := slices.Clone(found)
	for name, c := range breaking {
		caused := func(finding string) bool { return strings.Contains(finding, c.want) }
		unexplained = slices.DeleteFunc(unexplained, caused)
		t.Run(name, func(t *testing.T) {
			if !slices.ContainsFunc(found, caused) {
				t.Errorf("no finding contains %q", c.want)
			}
		})
	}
	if len(unexplained) > 0 {
		t.Errorf("findings about things that did not change:\n%s", strings.Join(unexplained, "\n"))
	}

	t.Run("additions, new wording and moved packages pass", func(t *testing.T) {
		moved := map[string]string{}
		for file, content := range applyChanges(t, compatible) {
			moved[strings.Replace(file, "internal/podspec", "internal/manager/podspec", 1)] = content
		}
		for _, finding := range baseline.BrokenBy(read(t, write(t, moved))) {
			t.Error(finding)
		}
	})
}

func TestEditedOrIncompleteBaselineIsRejected(t *testing.T) {
	for _, file := range []string{"lines.txt", "schemas.yaml", "sums.yaml"} {
		folder := filepath.Join(t.TempDir(), "0.1.0")
		if err := (&compat.Surface{Lines: []string{"make build"}}).Store(folder); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(folder, file), nil, 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := compat.Load(folder); err == nil || !strings.Contains(err.Error(), "restore it from git") {
			t.Errorf("Load with an empty %s = %v, want an error about an edited baseline", file, err)
		}
		if err := os.Remove(filepath.Join(folder, file)); err != nil {
			t.Fatal(err)
		}
		if _, err := compat.Load(folder); err == nil {
			t.Errorf("a baseline without %s was loaded", file)
		}
	}
}

func TestReadFailsOnCompileError(t *testing.T) {
	files := applyChanges(t, map[string]change{"a syntax error": {file: managerFile, old: "func main", new: "fun main"}})
	if _, err := compat.Read(t.Context(), write(t, files)); err == nil || !strings.Contains(err.Error(), managerFile) {
		t.Errorf("Read() = %v, want an error that names %s", err, managerFile)
	}
}

// applyChanges returns the files of the sample project with the changes applied.
func applyChanges(t *testing.T, changes map[string]change) map[string]string {
	t.Helper()
	files := maps.Clone(sample)
	for name, c := range changes {
		if !strings.Contains(files[c.file], c.old) {
			t.Fatalf("%s: %s has no %q", name, c.file, c.old)
		}
		files[c.file] = strings.ReplaceAll(files[c.file], c.old, c.new)
	}
	return files
}

// write writes files to a new folder and returns it.
func write(t *testing.T, files map[string]string) string {
	t.Helper()
	folder := t.TempDir()
	for file, content := range files {
		file = filepath.Join(folder, file)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}
