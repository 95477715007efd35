// SPDX-License-Identifier: Apache-2.0

package podspec_test

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/uuid"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

const (
	repository = "../../.."
	// The samples must use this image and Paper version. Paper 26.3 needs Java 25
	// (PaperMC/Paper de813c9, build.gradle.kts), which this image has.
	sampleImage   = "docker.io/itzg/minecraft-server:" + itzg.ImageRelease + "-java25"
	sampleVersion = itzg.NewestStablePaper
)

var yamlBlock = regexp.MustCompile("(?s)```yaml\n(.*?)```")

// sampleGroups returns the manifests of the ServerGroups in the matching files.
func sampleGroups(t *testing.T, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(repository, pattern))
	if err != nil {
		t.Fatal(err)
	}
	var groups []string
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, document := range documentsOf(t, file, content) {
			var object metav1.TypeMeta
			if err := yaml.Unmarshal([]byte(document), &object); err != nil {
				t.Fatalf("%s: %v", file, err)
			}
			if object.Kind == "ServerGroup" {
				groups = append(groups, document)
			}
		}
	}
	return groups
}

// documentsOf returns the manifests in a file: the YAML blocks of a Markdown page, the alm-examples
// of a ClusterServiceVersion, or otherwise the whole file.
func documentsOf(t *testing.T, file string, content []byte) []string {
	t.Helper()
	var documents []string
	switch {
	case strings.HasSuffix(file, ".md"):
		for _, block := range yamlBlock.FindAllSubmatch(content, -1) {
			documents = append(documents, string(block[1]))
		}
	case strings.HasSuffix(file, ".clusterserviceversion.yaml"):
		var csv metav1.PartialObjectMetadata
		var examples []json.RawMessage
		if err := yaml.Unmarshal(content, &csv); err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal([]byte(csv.Annotations["alm-examples"]), &examples); err != nil {
			t.Fatal(err)
		}
		for _, example := range examples {
			documents = append(documents, string(example))
		}
	default:
		documents = append(documents, string(content))
	}
	return documents
}

func TestSamplesRenderPodsThatTheImageCanStart(t *testing.T) {
	for _, pattern := range []string{
		"README.md", "docs/kinds/*.md", "config/samples/*.yaml",
		"docs/getting-started/first-paper-network.md", "bundle/manifests/*.clusterserviceversion.yaml",
	} {
		t.Run(pattern, func(t *testing.T) {
			groups := sampleGroups(t, pattern)
			if len(groups) == 0 {
				t.Fatal("found no ServerGroup")
			}
			for _, manifest := range groups {
				checkSample(t, manifest)
			}
		})
	}
}

func checkSample(t *testing.T, manifest string) {
	t.Helper()
	var group v1alpha1.ServerGroup
	if err := yaml.UnmarshalStrict([]byte(manifest), &group); err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`acceptEula: true .*https://aka\.ms/MinecraftEULA`).MatchString(manifest) {
		t.Errorf("%s: acceptEula with a link to the EULA is missing", group.Name)
	}
	game := serverPod(t, load[v1alpha1.Network](t, "network"), &group).Spec.Containers[0]
	got := map[string]string{"image": game.Image, "data": game.VolumeMounts[0].MountPath}
	for _, variable := range game.Env {
		got[variable.Name] = variable.Value
	}
	for name, want := range map[string]string{
		"image": sampleImage, "data": "/data", "TYPE": "PAPER", "VERSION": sampleVersion, "EULA": "TRUE", "MAX_MEMORY": "75%",
	} {
		if got[name] != want {
			t.Errorf("%s: %s is %q, want %q", group.Name, name, got[name], want)
		}
	}
	if limit := game.Resources.Limits.Memory(); limit.Cmp(resource.MustParse("3Gi")) < 0 {
		t.Errorf("%s: memory limit = %s, want at least 3Gi to leave room beside the heap", group.Name, limit)
	}
}

// published returns the content of README.md and of every file in docs, config and bundle, by path.
func published(t *testing.T) map[string]string {
	t.Helper()
	root, texts := os.DirFS(repository), map[string]string{}
	for _, top := range []string{"README.md", "docs", "config", "bundle"} {
		err := fs.WalkDir(root, top, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			content, err := fs.ReadFile(root, path)
			texts[path] = string(content)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return texts
}

func TestSamplesAndDocsDoNotUseUnsupportedImage(t *testing.T) {
	for file, text := range published(t) {
		if strings.Contains(text, "spawnery/purpur") {
			t.Errorf("%s names the image spawnery/purpur", file)
		}
	}
}

// Real accounts have UUIDs of version 4, and offline players have UUIDs of version 3. The samples
// and docs must contain neither.
func TestSamplesAndDocsContainNoRealPlayerUUID(t *testing.T) {
	player := regexp.MustCompile(`(?i)(?:players|uuid)\W+([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})`)
	found := 0
	for file, text := range published(t) {
		for _, match := range player.FindAllStringSubmatch(text, -1) {
			found++
			if version := uuid.MustParse(match[1]).Version(); version == 3 || version == 4 {
				t.Errorf("%s shows the UUID %s; use %s", file, match[1], uuid.Max)
			}
		}
	}
	if found == 0 {
		t.Error("found no UUID, want at least that of the sample Network")
	}
}
