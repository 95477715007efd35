// SPDX-License-Identifier: Apache-2.0

package store

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestImageIsReadFromItsArchive(t *testing.T) {
	image := readSample(t, "amd64")
	want := map[string]File{
		"etc/":    {Mode: "0755"},
		"sh":      {Mode: "0777", Link: "agent"},
		"agent":   {Mode: "0755", SHA256: checksum([]byte("agent amd64"))},
		"manager": {Mode: "0755", SHA256: checksum([]byte("manager amd64"))},
		"proxy":   {Mode: "0755", SHA256: checksum([]byte("proxy amd64"))},
	}
	if diff := cmp.Diff(want, image.Files, cmpopts.IgnoreFields(File{}, "Content")); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
	if image.Name != "example.com/x:v1" || image.Config.Config.User != "65532" || !strings.HasPrefix(image.Digest, "sha256:") {
		t.Errorf("unexpected name, digest or config: %s %s %+v", image.Name, image.Digest, image.Config)
	}
	folder := t.TempDir()
	if err := image.Unpack("linux/amd64", folder); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(filepath.Join(folder, "manager"))
	if err != nil || string(content) != "manager amd64" {
		t.Errorf("unpacked manager = %q, %v, want its content", content, err)
	}
}

func TestCorruptArchiveIsRejected(t *testing.T) {
	if _, err := readImage(strings.NewReader("no archive, and long enough for one: " + strings.Repeat("x", 1024))); err == nil {
		t.Error("readImage accepted input that is not an archive")
	}
	packed := sampleArchive(t, "amd64")
	// Change a blob so that it no longer matches its digest.
	broken := bytes.Replace(packed, []byte(`"User":"65532"`), []byte(`"User":"00000"`), 1)
	_, err := readImage(bytes.NewReader(broken))
	expectError(t, err, "no blob has the digest")
}

func TestRebuiltImageIsComparedWithRecord(t *testing.T) {
	const recordedGo, otherGo = "go1.26.8", "go1.27.0"
	cases := map[string]struct {
		change    func(image *Image)
		goVersion string
		want      []string
	}{
		"no change":                         {func(*Image) {}, recordedGo, nil},
		"changed digest":                    {func(i *Image) { i.Digest = "sha256:1" }, recordedGo, []string{"digest"}},
		"changed program":                   {func(i *Image) { i.Files["agent"] = File{Mode: "0755", SHA256: "1"} }, recordedGo, []string{"/agent"}},
		"changed program, other Go version": {func(i *Image) { i.Digest, i.Files["agent"] = "sha256:1", File{Mode: "0755", SHA256: "1"} }, otherGo, nil},
		"changed mode of a program":         {func(i *Image) { i.Files["agent"] = File{Mode: "0700", SHA256: "1"} }, otherGo, []string{"/agent"}},
		"changed link, other Go version":    {func(i *Image) { i.Files["sh"] = File{Mode: "0777", Link: "proxy"} }, otherGo, []string{"/sh"}},
		"removed file":                      {func(i *Image) { delete(i.Files, "etc/") }, otherGo, []string{"files"}},
		"changed user":                      {func(i *Image) { i.Config.Config.User = "0" }, otherGo, []string{"configuration"}},
		"changed name":                      {func(i *Image) { i.Name = "example.com/y:v1" }, otherGo, []string{"name"}},
		"changed architecture":              {func(i *Image) { i.Config.Architecture = "arm64" }, otherGo, []string{"configuration"}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			image := readSample(t, "amd64")
			record := Record{Go: recordedGo, Image: roundTrip(t, image)}
			c.change(image)
			expectDifferences(t, record.Differences(image, c.goVersion), c.want)
		})
	}
}

func TestIndexIsReadWithItsPlatforms(t *testing.T) {
	index := readSample(t, "amd64", "arm64")
	for _, arch := range []string{"amd64", "arm64"} {
		if got, want := index.Platforms["linux/"+arch].Digest, readSample(t, arch).Digest; got != want || got == index.Digest {
			t.Errorf("digest for %s = %s, want %s, which is not the index's %s", arch, got, want, index.Digest)
		}
	}
	folder := t.TempDir()
	if err := index.Unpack("linux/arm64", folder); err != nil {
		t.Fatal(err)
	}
	if content, err := os.ReadFile(filepath.Join(folder, "manager")); err != nil || string(content) != "manager arm64" {
		t.Errorf("unpacked manager = %q, %v, want the one for arm64", content, err)
	}
	expectError(t, index.Unpack("linux/s390x", folder), "is for [linux/amd64 linux/arm64], not for linux/s390x")
}

func TestRebuiltPlatformsAreComparedWithRecordedIndex(t *testing.T) {
	const recordedGo, otherGo = "go1.26.8", "go1.27.0"
	both, unchanged := []string{"amd64", "arm64"}, func(*Image) {}
	cases := map[string]struct {
		built     []string
		change    func(image *Image)
		goVersion string
		want      []string
	}{
		"all platforms":                {both, unchanged, recordedGo, nil},
		"one platform":                 {[]string{"arm64"}, unchanged, recordedGo, nil},
		"one platform, changed digest": {[]string{"arm64"}, func(i *Image) { i.Digest = "sha256:1" }, recordedGo, []string{"linux/arm64 digest"}},
		"one platform, other Go":       {[]string{"arm64"}, func(i *Image) { i.Digest = "sha256:1" }, otherGo, nil},
		"unknown platform":             {[]string{"s390x"}, unchanged, otherGo, []string{"linux/s390x"}},
		"changed index":                {both, func(i *Image) { i.Digest = "sha256:1" }, recordedGo, []string{"digest"}},
		"missing platform":             {both, func(i *Image) { delete(i.Platforms, "linux/arm64") }, otherGo, []string{"platforms"}},
		"changed program":              {both, func(i *Image) { i.Platforms["linux/arm64"].Files["agent"] = File{} }, recordedGo, []string{"linux/arm64 /agent"}},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			record := Record{Go: recordedGo, Image: roundTrip(t, readSample(t, both...))}
			image := readSample(t, c.built...)
			c.change(image)
			expectDifferences(t, record.Differences(image, c.goVersion), c.want)
		})
	}
}

// expectDifferences compares the subject of each difference, which ends at a colon.
func expectDifferences(t *testing.T, differences, want []string) {
	t.Helper()
	var got []string
	for _, difference := range differences {
		what, _, _ := strings.Cut(difference, ":")
		got = append(got, what)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("differences (-want +got):\n%s", diff)
	}
}

func readSample(t *testing.T, architectures ...string) *Image {
	t.Helper()
	image, err := readImage(bytes.NewReader(sampleArchive(t, architectures...)))
	if err != nil {
		t.Fatal(err)
	}
	return image
}

func TestVersionIsStoredOnce(t *testing.T) {
	folder, bundle := t.TempDir(), t.TempDir()
	if err := os.MkdirAll(filepath.Join(bundle, "manifests"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(bundle, "manifests/a.yaml"), []byte("a"), 0o644); err != nil {
		t.Fatal(err)
	}
	record := Record{Version: "0.1.0", Commit: "c", Go: "go1"}
	if err := Add(folder, record, bundle); err != nil {
		t.Fatal(err)
	}
	got, err := ReadRecord(folder, "0.1.0")
	if err != nil {
		t.Fatal(err)
	}
	record.Bundle = map[string]string{"manifests/a.yaml": checksum([]byte("a"))}
	if diff := cmp.Diff(&record, got); diff != "" {
		t.Errorf("record (-want +got):\n%s", diff)
	}
	if content, err := os.ReadFile(filepath.Join(folder, "0.1.0/manifests/a.yaml")); err != nil || string(content) != "a" {
		t.Errorf("stored manifest = %q, %v, want a copy of the original", content, err)
	}
	expectError(t, Add(folder, record, bundle), "0.1.0 is already stored")
}

func TestRecordWithUnknownFieldsIsRejected(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "0.1.0.json"), []byte(`{"version": "0.1.0", "comit": "c"}`), 0o644); err != nil {
		t.Fatal(err)
	}
	_, err := ReadRecord(folder, "0.1.0")
	expectError(t, err, "comit")
}

// roundTrip returns the image after it has been stored in a record and read back.
func roundTrip(t *testing.T, image *Image) Image {
	t.Helper()
	content, err := json.Marshal(image)
	if err != nil {
		t.Fatal(err)
	}
	var kept Image
	if err := json.Unmarshal(content, &kept); err != nil {
		t.Fatal(err)
	}
	return kept
}

// sampleLayer returns a layer in which each program holds its name and its architecture.
func sampleLayer(t *testing.T, arch string) string {
	t.Helper()
	layer := map[string]string{"etc/": "", "sh": "-> agent"}
	for _, name := range Programs {
		layer[name] = name + " " + arch
	}
	var zipped bytes.Buffer
	writer := gzip.NewWriter(&zipped)
	if _, err := writer.Write(pack(t, layer)); err != nil {
		t.Fatal(err)
	}
	if err := writer.Close(); err != nil {
		t.Fatal(err)
	}
	return zipped.String()
}

// sampleArchive returns an OCI archive with one image, or with an index for several architectures.
func sampleArchive(t *testing.T, architectures ...string) []byte {
	t.Helper()
	files := map[string]string{}
	blob := func(content string) descriptor {
		digest := checksum([]byte(content))
		files["blobs/sha256/"+digest] = content
		return descriptor{Digest: "sha256:" + digest}
	}
	marshal := func(value any) string {
		content, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		return string(content)
	}
	var manifests []descriptor
	for _, arch := range architectures {
		config := blob(`{"os":"linux","architecture":"` + arch + `","config":{"User":"65532"}}`)
		manifests = append(manifests, blob(marshal(map[string]any{"config": config, "layers": []descriptor{blob(sampleLayer(t, arch))}})))
	}
	manifest := manifests[0]
	if len(manifests) > 1 {
		manifest = blob(marshal(map[string]any{"manifests": manifests}))
	}
	manifest.Annotations = map[string]string{"io.containerd.image.name": "example.com/x:v1"}
	files["index.json"] = marshal(map[string]any{"manifests": []descriptor{manifest}})
	return pack(t, files)
}

// pack returns a tar archive. A name that ends in "/" becomes a folder, content that starts with
// "-> " becomes a link, and all other entries become executable files.
func pack(t *testing.T, files map[string]string) []byte {
	t.Helper()
	var packed bytes.Buffer
	out := tar.NewWriter(&packed)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		content := files[name]
		header := &tar.Header{Name: name, Typeflag: tar.TypeReg, Mode: 0o755, Size: int64(len(content))}
		if link, ok := strings.CutPrefix(content, "-> "); ok {
			header.Typeflag, header.Linkname, header.Mode, header.Size, content = tar.TypeSymlink, link, 0o777, 0, ""
		}
		if strings.HasSuffix(name, "/") {
			header.Typeflag, header.Mode = tar.TypeDir, int64(fs.ModePerm&0o755)
		}
		if err := out.WriteHeader(header); err != nil {
			t.Fatal(err)
		}
		if _, err := out.Write([]byte(content)); err != nil {
			t.Fatal(err)
		}
	}
	if err := out.Close(); err != nil {
		t.Fatal(err)
	}
	return packed.Bytes()
}
