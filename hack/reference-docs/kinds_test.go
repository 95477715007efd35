// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/crdschema"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

const (
	kindsPage      = "docs/kinds/README.md"
	ephemeralPage  = "docs/kinds/ephemeral-group.md"
	persistentPage = "docs/kinds/persistent-group.md"
	proxyPage      = "docs/kinds/proxy-group.md"
)

var (
	firstCell     = regexp.MustCompile(`(?m)^\|[^|]*`)
	manifestBlock = regexp.MustCompile("(?s)```yaml\n(.*?)```")
)

func TestKindPagesListEveryFieldAndCondition(t *testing.T) {
	for kind, row := range map[string]struct {
		spec  reflect.Type
		pages []string
		// shared is the first heading of kindsPage that applies to the kind.
		shared string
	}{
		"ServerGroup": {reflect.TypeFor[v1alpha1.ServerGroupSpec](), []string{ephemeralPage, persistentPage}, "## Fields of every ServerGroup"},
		"ProxyGroup":  {reflect.TypeFor[v1alpha1.ProxyGroupSpec](), []string{proxyPage}, "## Conditions of every group"},
	} {
		_, shared, _ := strings.Cut(readManualPage(t, kindsPage), row.shared)
		cells := firstCell.FindAllString(shared, -1)
		for _, page := range row.pages {
			cells = append(cells, firstCell.FindAllString(readManualPage(t, page), -1)...)
		}
		listed := strings.Join(cells, "")

		names := map[string]bool{}
		for field := range row.spec.Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			names[name] = true
		}
		for _, entry := range catalogue.Conditions() {
			if entry.Kind == kind {
				names[entry.Type] = true
			}
		}
		for name := range names {
			if !strings.Contains(listed, "`"+name+"`") {
				t.Errorf("add %s of a %s to a table in %s, or in %s if it is shared", name, kind, strings.Join(row.pages, " or "), kindsPage)
			}
		}
	}
}

func TestManifestsOfReadmeAndKindPagesAreValid(t *testing.T) {
	for _, page := range []string{"README.md", ephemeralPage, persistentPage, proxyPage} {
		blocks := manifestBlock.FindAllStringSubmatch(readManualPage(t, page), -1)
		if len(blocks) == 0 {
			t.Errorf("%s has no manifest", page)
		}
		for _, block := range blocks {
			var object unstructured.Unstructured
			if err := yaml.Unmarshal([]byte(block[1]), &object); err != nil {
				t.Fatalf("%s: %v", page, err)
			}
			if err := crdschema.Admit(t.Context(), object.Object); err != nil {
				t.Errorf("%s: %s %s: %v", page, object.GetKind(), object.GetName(), err)
			}
		}
	}
}

func readManualPage(t *testing.T, page string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("../..", page))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
