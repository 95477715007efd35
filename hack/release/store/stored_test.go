// SPDX-License-Identifier: Apache-2.0

package store

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const bundlesFolder = "../../../bundles"

// records returns the records of the versions that Versions or Releases lists.
func records(t *testing.T, listed func(folder string) ([]string, error)) []*Record {
	t.Helper()
	versions, err := listed(bundlesFolder)
	if err != nil || len(versions) == 0 {
		t.Fatalf("%d versions are stored: %v", len(versions), err)
	}
	var records []*Record
	for _, version := range versions {
		record, err := ReadRecord(bundlesFolder, version)
		if err != nil {
			t.Fatal(err)
		}
		if record.Version != version {
			t.Errorf("the record of %s has version %q", version, record.Version)
		}
		records = append(records, record)
	}
	return records
}

func TestStoredBundlesAreNeverEdited(t *testing.T) {
	for _, record := range records(t, Versions) {
		sums, err := Checksums(filepath.Join(bundlesFolder, record.Version))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(record.Bundle, sums); diff != "" {
			t.Errorf("the released bundle %s must not change; fix it in a new version (-released +found):\n%s", record.Version, diff)
		}
	}
}

func TestStoreHoldsBundlesAndRecordsOnly(t *testing.T) {
	var want []string
	releases, bundled := records(t, Releases), records(t, Versions)
	for _, record := range releases {
		want = append(want, record.Version+".json")
	}
	// The versions with a bundle are the last ones.
	for _, record := range releases[len(releases)-len(bundled):] {
		want = append(want, record.Version)
	}
	entries, err := os.ReadDir(bundlesFolder)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, entry := range entries {
		got = append(got, entry.Name())
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got))); diff != "" {
		t.Errorf("bundles (-want +got):\n%s", diff)
	}
}

func TestRecordsAreComplete(t *testing.T) {
	for _, record := range records(t, Releases) {
		if !regexp.MustCompile(`^[0-9a-f]{40}$`).MatchString(record.Commit) {
			t.Errorf("%s: commit = %q, want a full hash", record.Version, record.Commit)
		}
		if !regexp.MustCompile(`^go1\.[0-9.]+$`).MatchString(record.Go) {
			t.Errorf("%s: Go = %q, want a Go version", record.Version, record.Go)
		}
		for platform, image := range record.Image.ByPlatform() {
			for _, program := range Programs {
				if image.Files[program].Mode != "0755" {
					t.Errorf("%s: program %s for %s = %+v, want mode 0755", record.Version, program, platform, image.Files[program])
				}
			}
		}
	}
}

func TestStoredBundlesNameTheRecordedImage(t *testing.T) {
	named := regexp.MustCompile(`ghcr\.io/spawnery/spawnery-operator[^\s"]*`)
	for _, record := range records(t, Versions) {
		got := map[string]bool{}
		for _, image := range named.FindAllString(readCSV(t, record), -1) {
			got[image] = true
		}
		want := []string{"ghcr.io/spawnery/spawnery-operator@" + record.Image.Digest}
		if diff := cmp.Diff(want, slices.Sorted(maps.Keys(got))); diff != "" {
			t.Errorf("images of %s (-recorded +named):\n%s", record.Version, diff)
		}
	}
}

func TestStoredBundlesAreLabelledWithTheRecordedPlatforms(t *testing.T) {
	label := regexp.MustCompile(`operatorframework\.io/arch\.(\w+): supported`)
	for _, record := range records(t, Versions) {
		var labelled []string
		for _, match := range label.FindAllStringSubmatch(readCSV(t, record), -1) {
			labelled = append(labelled, "linux/"+match[1])
		}
		if diff := cmp.Diff(sortedKeys(record.Image.ByPlatform()), labelled); diff != "" {
			t.Errorf("platforms of %s (-recorded +labelled):\n%s", record.Version, diff)
		}
	}
}

// readCSV returns the ClusterServiceVersion of a stored bundle.
func readCSV(t *testing.T, record *Record) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(bundlesFolder, record.Version, "manifests/*.clusterserviceversion.yaml"))
	if err != nil || len(files) != 1 {
		t.Fatalf("%s has %d CSVs: %v", record.Version, len(files), err)
	}
	content, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
