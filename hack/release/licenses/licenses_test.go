// SPDX-License-Identifier: Apache-2.0

package licenses

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestPluginHasTheLicensesOfAllItsParts(t *testing.T) {
	text, err := Text(t.Context(), "../../../cmd/kubectl-spawnery", "linux/amd64")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"==> k8s.io/client-go/LICENSE <==", "==> k8s.io/apimachinery/third_party/forked/golang/LICENSE <==",
		"==> google.golang.org/grpc/NOTICE.txt <==", "third_party/uplot/LICENSE <==\n\nThe MIT License",
	} {
		if !strings.Contains(string(text), want) {
			t.Errorf("the licenses lack %q", want)
		}
	}
}

func TestModuleWithoutLicenseIsRefusedWhereItIsUsed(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "program")
	err := os.CopyFS(folder, fstest.MapFS{
		"go.mod":          {Data: []byte("module program\nrequire example.org/bare v0.0.0\nreplace example.org/bare => ./bare\n")},
		"main.go":         {Data: []byte("package main\n")},
		"main_windows.go": {Data: []byte("package main\nimport _ \"example.org/bare\"\n")},
		"bare/go.mod":     {Data: []byte("module example.org/bare\n")},
		"bare/license.go": {Data: []byte("package bare\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Text(t.Context(), folder, "linux/amd64"); err != nil {
		t.Errorf("for Linux: %v", err)
	}
	if _, err := Text(t.Context(), folder, "windows/amd64"); err == nil || !strings.Contains(err.Error(), "example.org/bare has no license") {
		t.Errorf("for Windows: %v, want an error that names the module", err)
	}
}
