// SPDX-License-Identifier: Apache-2.0

package secret_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/agent/secret"
)

func write(t *testing.T, dir, name, content string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestManagementSecretIsCreatedOncePerPod(t *testing.T) {
	dir := t.TempDir()
	if _, err := secret.ReadManagement(dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("ReadManagement() = %v, want fs.ErrNotExist", err)
	}
	value, err := secret.EnsureManagement(dir)
	if err != nil || !regexp.MustCompile(`^[A-Za-z0-9]{40}$`).MatchString(value) {
		t.Fatalf("EnsureManagement() = %q, %v, want 40 letters and digits", value, err)
	}
	again, err := secret.EnsureManagement(dir)
	if err != nil || again != value {
		t.Errorf("EnsureManagement() again = %q, %v, want %q", again, err, value)
	}
	if read, err := secret.ReadManagement(dir); err != nil || read != value {
		t.Errorf("ReadManagement() = %q, %v, want %q", read, err, value)
	}
	other, err := secret.EnsureManagement(t.TempDir())
	if err != nil || other == value {
		t.Errorf("secret of a second pod = %q, %v, want a different secret", other, err)
	}
}

func TestMalformedManagementSecretIsRejected(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "management-secret", strings.Repeat("a", 39)+"\n")
	if got, err := secret.EnsureManagement(dir); err == nil {
		t.Errorf("EnsureManagement() = %q, want an error", got)
	}
}

func TestReadForwarding(t *testing.T) {
	tests := map[string]struct {
		files map[string]string
		want  string
		error string
	}{
		"current only":          {map[string]string{"secret": "new"}, "new", ""},
		"trailing newline":      {map[string]string{"secret": "new\r\n"}, "new", ""},
		"during a rotation":     {map[string]string{"secret": "new", "previous": "old\n"}, "new", ""},
		"empty previous secret": {map[string]string{"secret": "new", "previous": "\n"}, "new", ""},
		"missing":               {nil, "", "reading the forwarding secret"},
		"empty":                 {map[string]string{"secret": " \n"}, "", `key "secret" of the Secret`},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			for file, content := range test.files {
				write(t, dir, file, content)
			}
			read, err := secret.ReadForwarding(dir)
			if diff := cmp.Diff(test.want, string(read)); diff != "" {
				t.Errorf("secret (-want +got):\n%s", diff)
			}
			if test.error == "" != (err == nil) || err != nil && !strings.Contains(err.Error(), test.error) {
				t.Errorf("error = %v, want %q", err, test.error)
			}
		})
	}
}

func TestPodKeepsTheForwardingSecretThatItStartedWith(t *testing.T) {
	runDir, mounted := t.TempDir(), t.TempDir()
	if got, err := secret.EnsureForwarding(runDir, mounted); err == nil {
		t.Errorf("EnsureForwarding() without a Secret = %q, want an error", got)
	}
	for _, value := range []string{"first", "second"} {
		write(t, mounted, "secret", value)
		if got, err := secret.EnsureForwarding(runDir, mounted); err != nil || string(got) != "first" {
			t.Errorf("EnsureForwarding() with %s mounted = %q, %v, want first", value, got, err)
		}
	}
}
