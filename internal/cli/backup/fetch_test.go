// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
)

func TestOnlyTheCompleteFileReplacesTheLocalOne(t *testing.T) {
	for name, test := range map[string]struct {
		asked, sent string
		length      int64
		want        string
	}{
		"a whole file":              {"a.dat", "a.dat", 2048, "new"},
		"an interrupted copy":       {"a.dat", "a.dat", 514, "old"},
		"another file":              {"b.dat", "a.dat", 2048, "old"},
		"a name outside the folder": {"a.dat", "../a.dat", 2048, "old"},
		"a link out of the folder":  {"up/a.dat", "up/a.dat", 2048, "old"},
	} {
		t.Run(name, func(t *testing.T) {
			parent := t.TempDir()
			o := restoreOptions{directory: filepath.Join(parent, "restored")}
			o.Cmd = &cobra.Command{}
			o.Cmd.SetErr(io.Discard)
			local := filepath.Join(o.directory, "a.dat")
			var stream bytes.Buffer
			err := tar.NewWriter(&stream).WriteHeader(&tar.Header{Name: test.sent, Size: 3})
			stream.WriteString("new")
			if err := errors.Join(err, os.Mkdir(o.directory, 0o755), os.WriteFile(local, []byte("old"), 0o644), os.Symlink("..", filepath.Join(o.directory, "up"))); err != nil {
				t.Fatal(err)
			}
			err = o.receive(tar.NewReader(io.LimitReader(&stream, test.length)), []string{test.asked})
			if got, _ := os.ReadFile(local); string(got) != test.want || (err == nil) != (test.want == "new") {
				t.Errorf("the file has %q after the error %v, want %q", got, err, test.want)
			}
			inside, _ := os.ReadDir(o.directory)
			if outside, _ := os.ReadDir(parent); len(inside) != 2 || len(outside) != 1 {
				t.Errorf("files were left: %v and %v", inside, outside)
			}
		})
	}
}

func TestRestoredFilesGoBackWithOneRestart(t *testing.T) {
	const putPOI, putRegion = "files put a-0 restored/w/poi/r.mca w/poi/r.mca", "files put a-0 restored/w/region/r.mca w/region/r.mca"
	both := []string{"w/poi/r.mca", "w/region/r.mca"}
	for name, test := range map[string]struct {
		isStopped   bool
		paths, want []string
	}{
		"one file":                      {false, both[:1], []string{putPOI + " --restart"}},
		"several files":                 {false, both, []string{"stop a-0", putPOI, putRegion, "start a-0"}},
		"a stopped world stays stopped": {true, both, []string{putPOI, putRegion}},
	} {
		if diff := cmp.Diff(test.want, putBack{"a-0", "restored", test.isStopped}.commands(test.paths)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
