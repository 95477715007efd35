// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package v1alpha1_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// testSamples applies every sample.
func testSamples(t *testing.T, env *testenv.Env) {
	directory := testenv.Path(t, "config/samples")
	content, err := os.ReadFile(filepath.Join(directory, "kustomization.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var kustomization struct{ Resources []string }
	if err := yaml.Unmarshal(content, &kustomization); err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(directory, "*.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	// The kustomization lacks the namespace, and lobby.yaml, which is an input for the simulator.
	want := slices.Concat([]string{"namespace.yaml"}, kustomization.Resources, []string{"lobby.yaml", "kustomization.yaml"})
	if len(files) != len(want) {
		t.Errorf("samples are %v, want %v", files, want)
	}
	var kinds []string
	others := []string{
		"sidecars/mc-backup.yaml", "backup/s3.yaml", "sleep/creative.yaml", "private/islands.yaml", "joinrules/ban.yaml",
		"external/modded.yaml", "velocity/velocity.yaml",
	}
	for _, resource := range append(want[:len(want)-1], others...) {
		for _, sample := range testenv.ReadManifests(t, filepath.Join(directory, resource)) {
			if err := apply(t, env, sample); err != nil {
				t.Errorf("%s: %v", resource, err)
			}
			kinds = append(kinds, sample.GetKind())
		}
	}
	for _, kind := range []string{"Network", "ProxyGroup", "ServerGroup", "ScaleBoost"} {
		if !slices.Contains(kinds, kind) {
			t.Errorf("no sample of a %s", kind)
		}
	}
}

// testReleased creates the example objects of every stored bundle. It uses create requests
// instead of updates, because an update skips the validation of unchanged fields.
func testReleased(t *testing.T, env *testenv.Env) {
	files, err := filepath.Glob(testenv.Path(t, "bundles/*/manifests/*.clusterserviceversion.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d stored bundles, error %v", len(files), err)
	}
	for _, file := range files {
		var examples []unstructured.Unstructured
		text := testenv.ReadManifests(t, file)[0].GetAnnotations()["alm-examples"]
		if err := json.Unmarshal([]byte(text), &examples); err != nil || len(examples) < 5 {
			t.Fatalf("%s has %d examples: %v", file, len(examples), err)
		}
		namespace := env.Namespace(t)
		for i := range examples {
			examples[i].SetNamespace(namespace)
			if err := apply(t, env, &examples[i]); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
	}
}

// testDocumented creates the manifests in testdata and checks their specs after the API server has
// applied defaults.
func testDocumented(t *testing.T, env *testenv.Env) {
	namespace := env.Namespace(t)
	rows := map[string]map[string]any{
		"testdata/hub.yaml": {
			"networkRef":                    map[string]any{"name": "production"},
			"type":                          "Ephemeral",
			"image":                         "ghcr.io/spawnery/purpur:26.3-0.34.0",
			"maxPlayers":                    int64(50),
			"drain":                         map[string]any{"timeoutSeconds": int64(60)},
			"terminationGracePeriodSeconds": int64(60),
			"enforcePlayableSlots":          false,
			"failedRetentionSeconds":        int64(3600),
			"scaling": map[string]any{
				"minReplicas": int64(2), "maxReplicas": int64(8), "spareSlots": int64(30),
				"scaleDownStabilizationSeconds": int64(300), "consolidation": "Disabled",
			},
			"server": map[string]any{
				"flavor": "Paper", "forwarding": "Velocity", "dataDir": "/data",
				"port": int64(25565), "acceptEula": false,
			},
		},
		"testdata/boost.yaml": {
			"groupRef":  map[string]any{"name": "hub"},
			"mode":      "Add",
			"replicas":  int64(2),
			"expiresAt": "2026-09-19T23:00:00Z",
		},
	}
	for file, want := range rows {
		for _, manifest := range testenv.ReadManifests(t, file) {
			manifest.SetNamespace(namespace) // The samples already use the namespace minecraft.
			if err := apply(t, env, manifest); err != nil {
				t.Errorf("%s: %v", file, err)
			}
			if diff := cmp.Diff(want, manifest.Object["spec"]); diff != "" {
				t.Errorf("%s (-want +got):\n%s", file, diff)
			}
		}
	}
}

// testDocSnippets checks that the YAML snippets in the guides are valid when merged into a base object.
func testDocSnippets(t *testing.T, env *testenv.Env) {
	for file, base := range map[string]string{
		"docs/guides/routing.md": "proxygroup", "docs/guides/exposing.md": "proxygroup",
		"docs/guides/sidecars.md": "ephemeral", "docs/guides/minigames.md": "ephemeral", "docs/plugins/labels-and-readiness.md": "ephemeral",
	} {
		content, err := os.ReadFile(testenv.Path(t, file))
		if err != nil {
			t.Fatal(err)
		}
		parts := strings.Split(string(content), "```yaml\n")[1:]
		if len(parts) == 0 {
			t.Errorf("%s contains no YAML snippet", file)
		}
		namespace := env.Namespace(t)
		for i, part := range parts {
			snippet, _, _ := strings.Cut(part, "```\n")
			merged := object(t, namespace, base, snippet)
			merged.SetName(fmt.Sprint("part-", i))
			if err := apply(t, env, merged); err != nil {
				t.Errorf("%s contains an invalid snippet:\n%s\n%v", file, snippet, err)
			}
		}
	}
}

// apply creates the object. Like kubectl, it uses strict field validation.
func apply(t *testing.T, env *testenv.Env, object *unstructured.Unstructured) error {
	t.Helper()
	return client.WithFieldValidation(env.Client, metav1.FieldValidationStrict).Create(t.Context(), object)
}
