// SPDX-License-Identifier: Apache-2.0

package krew

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestManifestNamesEachArchiveOfTheVersion(t *testing.T) {
	folder := t.TempDir()
	for _, name := range []string{"1.2.3_linux_arm64", "1.2.3_windows_amd64", "1.2.2_darwin_arm64"} {
		if err := os.WriteFile(filepath.Join(folder, "kubectl-spawnery_"+name+".tar.gz"), []byte("abc"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	manifest, err := Manifest("1.2.3", "https://example.com/spawnery", folder)
	if err != nil {
		t.Fatal(err)
	}
	const want = `  platforms:
  - bin: kubectl-spawnery
    selector:
      matchLabels:
        arch: arm64
        os: linux
    sha256: ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad
    uri: https://example.com/spawnery/releases/download/v1.2.3/kubectl-spawnery_1.2.3_linux_arm64.tar.gz
  - bin: kubectl-spawnery.exe
`
	if text := string(manifest); !strings.Contains(text, want) || strings.Contains(text, "darwin") {
		t.Errorf("the manifest is\n%s\nwant no darwin, and\n%s", text, want)
	}
}

func TestManifestNeedsAnArchive(t *testing.T) {
	if _, err := Manifest("1.2.3", "https://example.com/spawnery", t.TempDir()); err == nil {
		t.Error("Manifest() for an empty folder succeeded")
	}
}
