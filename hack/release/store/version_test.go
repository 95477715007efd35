// SPDX-License-Identifier: Apache-2.0

package store

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestNewVersionMustBeValidAndHigher(t *testing.T) {
	cases := map[string]struct {
		wanted   string
		existing []string
		wantErr  string
	}{
		"first version":             {wanted: "0.1.0"},
		"next minor version":        {wanted: "0.2.0", existing: []string{"0.1.0"}},
		"numeric order":             {wanted: "0.10.0", existing: []string{"0.9.0", "0.2.0"}},
		"released version":          {wanted: "0.1.0", existing: []string{"0.1.0"}, wantErr: "0.1.0 is not higher than 0.1.0"},
		"patch of an older version": {wanted: "0.1.1", existing: []string{"0.1.0", "0.2.0"}, wantErr: "0.1.1 is not higher than 0.2.0"},
		"v prefix":                  {wanted: "v0.2.0", wantErr: "not a valid version"},
		"two numbers":               {wanted: "0.2", wantErr: "not a valid version"},
		"suffix":                    {wanted: "0.2.0-rc.1", wantErr: "not a valid version"},
		"leading zero":              {wanted: "0.02.0", wantErr: "not a valid version"},
		"trailing newline":          {wanted: "0.2.0\n", wantErr: "not a valid version"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			expectError(t, CheckNewer(c.wanted, c.existing), c.wantErr)
		})
	}
}

func TestVersionsListsFoldersInOrder(t *testing.T) {
	store := t.TempDir()
	for _, name := range []string{"0.10.0", "0.9.0", "other"} {
		if err := os.Mkdir(filepath.Join(store, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(store, "0.11.0"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	got, err := Versions(store)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"0.9.0", "0.10.0"}, got); diff != "" {
		t.Errorf("versions (-want +got):\n%s", diff)
	}
	if got, err = Versions(filepath.Join(store, "nowhere")); err != nil || len(got) > 0 {
		t.Errorf("Versions(missing folder) = %v, %v, want no versions and no error", got, err)
	}
}

func TestReleasesListsRecordsInOrder(t *testing.T) {
	store := t.TempDir()
	for _, name := range []string{"0.10.0.json", "0.9.0.json", "0.11.0", "other.json"} {
		if err := os.WriteFile(filepath.Join(store, name), nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := Releases(store); err != nil || !cmp.Equal(got, []string{"0.9.0", "0.10.0"}) {
		t.Errorf("Releases() = %v, %v, want 0.9.0 and 0.10.0", got, err)
	}
}

// expectError expects an error that contains want, or no error if want is empty.
func expectError(t *testing.T, err error, want string) {
	t.Helper()
	switch {
	case want == "" && err != nil:
		t.Errorf("unexpected error: %v", err)
	case want != "" && (err == nil || !strings.Contains(err.Error(), want)):
		t.Errorf("error = %v, want it to contain %q", err, want)
	}
}
