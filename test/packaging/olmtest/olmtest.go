// SPDX-License-Identifier: Apache-2.0

// Package olmtest provides what the two OLM suites share: OLM's CRDs, catalogs, and the commands of
// the manual.
package olmtest

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// PackageName is the operator's name in a catalog.
const PackageName = "spawnery-operator"

// CSVFile is the path of the ClusterServiceVersion in a bundle.
const CSVFile = "manifests/" + PackageName + ".clusterserviceversion.yaml"

// CRDDir returns the directory of OLM's CRDs, in the module version that tools/olm requires.
func CRDDir(t testing.TB) string {
	t.Helper()
	return filepath.Join(moduleDir(t, "tools/olm", "github.com/operator-framework/api"), "crds")
}

// V1Manifest returns the file that installs OLM v1, in the version that tools/olm-v1 requires.
func V1Manifest(t testing.TB) string {
	t.Helper()
	return filepath.Join(moduleDir(t, "tools/olm-v1", "github.com/operator-framework/operator-controller"), "manifests", "standard.yaml")
}

func moduleDir(t testing.TB, requiredBy, path string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), "go", "mod", "download", "-json", path)
	command.Dir = testenv.Path(t, requiredBy)
	var module struct{ Dir string }
	if err := json.Unmarshal(output(t, command), &module); err != nil {
		t.Fatalf("finding the module %s: %v", path, err)
	}
	return module.Dir
}

// Entry is a bundle in a catalog.
type Entry struct {
	// Image is the name of the bundle's image, and Dir is the directory with its content.
	Image, Dir string
}

// Catalog lists the bundles of a file-based catalog, oldest first.
type Catalog struct {
	// Without Candidates, the candidate channel is the same as the stable one.
	Stable, Candidates []Entry
}

// Write renders config/operatorhub/catalog-template.yaml with the catalog's bundles into dir, and
// validates the result. binDir contains render-catalog and opm.
func (c Catalog) Write(t testing.TB, binDir, dir string) {
	t.Helper()
	all := slices.Concat(c.Stable, c.Candidates)
	if c.Candidates == nil {
		c.Candidates = c.Stable
	}
	args := make([]string, 0, 1+len(all))
	args = append(args, writeTemplate(t, map[string][]Entry{"stable": c.Stable, "candidate": c.Candidates}))
	for _, entry := range all {
		args = append(args, entry.Image+"="+entry.Dir)
	}
	rendered := output(t, exec.CommandContext(t.Context(), filepath.Join(binDir, "render-catalog"), args...))
	writeFile(t, filepath.Join(dir, PackageName, "catalog.yaml"), rendered)
	output(t, exec.CommandContext(t.Context(), filepath.Join(binDir, "opm"), "validate", dir))
}

// writeTemplate writes a copy of the shipped template with other bundles, and returns its path.
func writeTemplate(t testing.TB, channels map[string][]Entry) string {
	t.Helper()
	var template map[string]any
	if err := yaml.Unmarshal(readFile(t, "config/operatorhub/catalog-template.yaml"), &template); err != nil {
		t.Fatalf("parsing the catalog's template: %v", err)
	}
	for channel, entries := range channels {
		images := make([]any, len(entries))
		for i, entry := range entries {
			images[i] = map[string]any{"image": entry.Image}
		}
		template[channel] = map[string]any{"bundles": images}
	}
	content, err := yaml.Marshal(template)
	if err != nil {
		t.Fatalf("encoding the catalog's template: %v", err)
	}
	file := filepath.Join(t.TempDir(), "template.yaml")
	writeFile(t, file, content)
	return file
}

func output(t testing.TB, command *exec.Cmd) []byte {
	t.Helper()
	var stderr bytes.Buffer
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		t.Fatalf("running %s: %v\n%s%s", command, err, out, &stderr)
	}
	return out
}

// readFile reads a file of the repository.
func readFile(t testing.TB, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(testenv.Path(t, path))
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func writeFile(t testing.TB, file string, content []byte) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, content, 0o644); err != nil {
		t.Fatal(err)
	}
}
