// SPDX-License-Identifier: Apache-2.0

package stored

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/spawnery/spawnery-operator/hack/release/store"
)

// The first releases that stored each kind of data.
const (
	firstRelease       = "0.1.0"
	firstWithPluginAPI = "0.2.0"
	firstWithKeyring   = "0.2.0"
	firstWithBackups   = "0.3.0"
	firstWithBans      = "0.3.0"
	firstWithIslands   = "0.3.0"
	firstWithLabels    = "0.3.0"
	firstWithTracking  = "0.3.0"
	firstWithDirect    = "0.4.0"
	firstWithSoftware  = "0.5.0"
	firstWithMark      = "0.7.0"
	firstWithSettings  = "0.7.0"
	firstWithNotes     = "0.8.0"
)

// recording is an unpacked archive. A test may change its files.
type recording struct {
	version, dir string
	objects      []unstructured.Unstructured
}

// forEachRelease runs a test for each release from the first on. A release without an archive fails.
func forEachRelease(t *testing.T, first string, test func(*testing.T, *recording)) {
	t.Helper()
	t.Parallel()
	releases, err := store.Releases("../../bundles")
	if err != nil || !slices.Contains(releases, first) {
		t.Fatalf("the releases are %v, want %s among them: %v", releases, first, err)
	}
	for _, release := range releases[slices.Index(releases, first):] {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			test(t, unpack(t, release))
		})
	}
}

func unpack(t *testing.T, release string) *recording {
	t.Helper()
	r := &recording{version: release, dir: t.TempDir()}
	archive, err := os.Open(filepath.Join("testdata", release+".tar.gz"))
	if err != nil {
		t.Fatalf("the data of %s is not recorded; run make e2e-olm RUN=record: %v", release, err)
	}
	defer func() { _ = archive.Close() }()
	// tar keeps the files' times, which tell whether a start has opened its world.
	tar := exec.CommandContext(t.Context(), "tar", "-xzf", "-", "--no-same-owner", "-C", r.dir)
	tar.Stdin = archive
	if output, err := tar.CombinedOutput(); err != nil {
		t.Fatalf("unpacking %s: %v\n%s", archive.Name(), err, output)
	}
	var list unstructured.UnstructuredList
	must(t, list.UnmarshalJSON(r.read(t, "objects.json")))
	r.objects = list.Items
	return r
}

func (r *recording) since(first string) bool {
	return version.MustParseSemantic(r.version).AtLeast(version.MustParseSemantic(first))
}

func (r *recording) path(elements ...string) string {
	return filepath.Join(r.dir, filepath.Join(elements...))
}

func (r *recording) read(t *testing.T, elements ...string) []byte {
	t.Helper()
	content, err := os.ReadFile(r.path(elements...))
	must(t, err)
	return content
}

// all decodes the objects of a kind. It fails if there is none.
func all[T any](t *testing.T, r *recording, kind string) []T {
	t.Helper()
	var found []T
	for _, object := range r.objects {
		if object.GetKind() == kind {
			var typed T
			must(t, runtime.DefaultUnstructuredConverter.FromUnstructured(withDefaults(t, &object).Object, &typed))
			found = append(found, typed)
		}
	}
	if len(found) == 0 {
		t.Fatalf("the recording has no %s", kind)
	}
	return found
}

// named decodes one object.
func named[T any](t *testing.T, r *recording, kind, name string) *T {
	t.Helper()
	one := recording{objects: slices.DeleteFunc(slices.Clone(r.objects), func(o unstructured.Unstructured) bool { return o.GetName() != name })}
	return &all[T](t, &one, kind)[0]
}

// expectSameJSON compares a stored document with what today's code makes of it.
func expectSameJSON(t *testing.T, what string, stored []byte, loaded any) {
	t.Helper()
	encoded, err := json.Marshal(loaded)
	must(t, err)
	var want, got any
	must(t, json.Unmarshal(stored, &want))
	must(t, json.Unmarshal(encoded, &got))
	expectEqual(t, what, want, got)
}

func expectEqual[T any](t *testing.T, what string, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-stored +today):\n%s", what, diff)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
