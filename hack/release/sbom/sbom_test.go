// SPDX-License-Identifier: Apache-2.0

package sbom

import (
	"bytes"
	"debug/buildinfo"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	cdx "github.com/CycloneDX/cyclonedx-go"
	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/hack/release/store"
)

func TestEachPlatformGetsReproducibleSBOM(t *testing.T) {
	if testing.Short() {
		t.Skip("the test builds programs")
	}
	program := buildAgent(t)
	index := &store.Image{Name: "example.com:5000/team/operator:v1.2.3", Platforms: map[string]*store.Image{
		"linux/amd64": sampleImage("amd64", "sha256:a", program),
		"linux/arm64": sampleImage("arm64", "sha256:b", program),
	}}
	for file, want := range map[string]string{
		"operator_1.2.3_linux_amd64.cdx.json": "pkg:oci/operator@sha256:a?arch=amd64",
		"operator_1.2.3_linux_arm64.cdx.json": "pkg:oci/operator@sha256:b?arch=arm64",
	} {
		content := written(t, index, file)
		if !bytes.Equal(content, written(t, index, file)) {
			t.Errorf("%s differs between two runs", file)
		}
		var bom cdx.BOM
		if err := json.Unmarshal(content, &bom); err != nil {
			t.Fatal(err)
		}
		if got := bom.Metadata.Component.PackageURL; got != want {
			t.Errorf("%s describes %s, want %s", file, got, want)
		}
	}
}

func TestProgramsDependOnListedModules(t *testing.T) {
	if testing.Short() {
		t.Skip("the test builds programs")
	}
	bom, err := describe("operator", "v1.2.3", sampleImage("amd64", "sha256:a", buildAgent(t)))
	if err != nil {
		t.Fatal(err)
	}
	listed := map[string]int{}
	for _, component := range *bom.Components {
		listed[component.BOMRef]++
	}
	graph := map[string][]string{}
	for _, dependency := range *bom.Dependencies {
		graph[dependency.Ref] = *dependency.Dependencies
		for _, ref := range *dependency.Dependencies {
			if listed[ref] != 1 {
				t.Errorf("%s depends on %s, which is listed %d times", dependency.Ref, ref, listed[ref])
			}
		}
	}
	if diff := cmp.Diff([]string{"agent", "manager", "proxy"}, graph[bom.Metadata.Component.BOMRef]); diff != "" {
		t.Errorf("programs of the image (-want +got):\n%s", diff)
	}
	for _, program := range store.Programs {
		for _, want := range []string{"pkg:golang/stdlib@1.", "pkg:golang/google.golang.org/grpc@v1."} {
			if !slices.ContainsFunc(graph[program], func(ref string) bool { return strings.HasPrefix(ref, want) }) {
				t.Errorf("%s depends on %q, want %s among them", program, graph[program], want)
			}
		}
	}
}

func TestReplacedModuleIsListedAsItsReplacement(t *testing.T) {
	var got []string
	for _, component := range libraries(&buildinfo.BuildInfo{GoVersion: "go1.26.8", Deps: []*debug.Module{
		{Path: "example.com/a", Version: "v2.0.1+incompatible"},
		{Path: "example.com/b", Version: "v1.0.0", Replace: &debug.Module{Path: "example.com/fork/b", Version: "v1.0.1"}},
	}}) {
		got = append(got, component.PackageURL)
	}
	want := []string{"pkg:golang/stdlib@1.26.8", "pkg:golang/example.com/a@v2.0.1%2Bincompatible", "pkg:golang/example.com/fork/b@v1.0.1"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("libraries (-want +got):\n%s", diff)
	}
}

func TestFileThatIsNoGoProgramIsRejected(t *testing.T) {
	err := Write(t.TempDir(), sampleImage("arm64", "sha256:a", []byte("#!/bin/sh\n")))
	if want := "linux/arm64: reading the build information of /agent"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("error = %v, want it to contain %q", err, want)
	}
}

// buildAgent builds the agent. The build information of a test binary lists no modules.
func buildAgent(t *testing.T) []byte {
	t.Helper()
	file := filepath.Join(t.TempDir(), "agent")
	if output, err := exec.CommandContext(t.Context(), "go", "build", "-ldflags=-s -w", "-o", file, "../../../cmd/agent").CombinedOutput(); err != nil {
		t.Fatalf("%s: %v", output, err)
	}
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func sampleImage(arch, digest string, program []byte) *store.Image {
	image := &store.Image{Digest: digest, Config: store.Config{OS: "linux", Architecture: arch}, Files: map[string]store.File{}}
	for _, name := range store.Programs {
		image.Files[name] = store.File{Content: program}
	}
	return image
}

// written writes the SBOMs of an image to a new folder and returns one of them.
func written(t *testing.T, image *store.Image, file string) []byte {
	t.Helper()
	folder := t.TempDir()
	if err := Write(folder, image); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(filepath.Join(folder, file))
	if err != nil {
		t.Fatal(err)
	}
	return content
}
