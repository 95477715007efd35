// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// mkdirAs creates a directory in the fixture with the given owner and mode.
func (p fixture) mkdirAs(t *testing.T, name string, uid, gid int, mode os.FileMode) {
	t.Helper()
	path := filepath.Join(p.dir, name)
	if err := os.MkdirAll(path, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Chown(path, uid, gid); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(path, mode); err != nil {
		t.Fatal(err)
	}
}

// prepareAs runs prepare as the given user with fsGroup 2000. It returns the termination message,
// or "" on success.
func (p fixture) prepareAs(t *testing.T, uid uint32) string {
	t.Helper()
	for directory := p.dir; directory != os.TempDir(); directory = filepath.Dir(directory) {
		if err := os.Chmod(directory, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	// Each call simulates a new pod with empty volumes.
	for _, name := range []string{"run", "bin"} {
		if err := os.RemoveAll(filepath.Join(p.dir, name)); err != nil {
			t.Fatal(err)
		}
		p.mkdirAs(t, name, int(uid), int(uid), 0o750)
	}
	for _, name := range []string{"termination-log", "forwarding/secret"} {
		path := filepath.Join(p.dir, name)
		if err := os.WriteFile(path, []byte("x"), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chown(path, int(uid), int(uid)); err != nil {
			t.Fatal(err)
		}
	}
	cmd := p.command(t, "prepare")
	// Start the test binary through /proc, because only root can access its real path.
	cmd.Path = "/proc/self/exe"
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uid, Gid: uid, Groups: []uint32{2000}}}
	out, err := cmd.CombinedOutput()
	if err == nil {
		return ""
	}
	message, readErr := os.ReadFile(filepath.Join(p.dir, "termination-log"))
	if readErr != nil || string(message) == "x" {
		t.Fatalf("no termination message: %v, %v\n%s", err, readErr, out)
	}
	return string(message)
}

func requireRoot(t *testing.T) {
	t.Helper()
	if os.Getuid() != 0 {
		t.Skip("needs root to run the agent as other users")
	}
}

func TestPrepareNamesOwnerOfUnwritableVolume(t *testing.T) {
	requireRoot(t)
	tests := map[string]struct {
		uid, gid int
		mode     os.FileMode
		want     string
	}{
		"owned by the user":     {1000, 1000, 0o755, ""},
		"fsGroup applied":       {0, 2000, os.ModeSetgid | 0o775, ""},
		"world-writable":        {65532, 65532, 0o777, ""},
		"owned by root":         {0, 0, 0o755, "owned by user 0, group 0, mode -rwxr-xr-x"},
		"owned by another user": {65532, 65532, 0o775, "owned by user 65532, group 65532, mode -rwxrwxr-x"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			p := newFixture(t)
			p.spec.DataVolume = "the claim survival-0-data"
			p.mkdirAs(t, "data", test.uid, test.gid, test.mode)
			got := p.prepareAs(t, 1000)
			if test.want == "" {
				if got != "" {
					t.Errorf("prepare failed: %s", got)
				}
				return
			}
			want := "the data directory " + p.spec.DataDir + " cannot be written by user 1000, group 1000, because the claim survival-0-data ignores fsGroup, " +
				"as NFS and hostPath do; change the volume's owner or set spec.server.user (" + test.want + ")"
			if !strings.HasPrefix(got, want) {
				t.Errorf("the termination message is\n%s\nwant\n%s", got, want)
			}
		})
	}
}

func TestPrepareNamesFileOfAnotherUser(t *testing.T) {
	requireRoot(t)
	tests := map[string]struct {
		setup func(t *testing.T, p fixture)
		want  string
	}{
		"a directory": {
			func(t *testing.T, p fixture) { p.mkdirAs(t, "data/config", 65532, 65532, 0o755) },
			"writing config/paper-global.yml: user 1000, group 1000 has no access to DATA/config " +
				"(owned by user 65532, group 65532, mode -rwxr-xr-x): change its owner, or set spec.server.user: ",
		},
		"a file": {
			func(t *testing.T, p fixture) {
				if err := os.WriteFile(filepath.Join(p.spec.DataDir, "server.properties"), nil, 0o600); err != nil {
					t.Fatal(err)
				}
			},
			"reading server.properties: user 1000, group 1000 has no access to DATA/server.properties " +
				"(owned by user 0, group 2000, mode -rw-------): change its owner, or set spec.server.user: ",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			p := newFixture(t)
			p.mkdirAs(t, "data", 0, 2000, os.ModeSetgid|0o775)
			test.setup(t, p)
			want := strings.ReplaceAll(test.want, "DATA", p.spec.DataDir)
			if got := p.prepareAs(t, 1000); !strings.HasPrefix(got, want) {
				t.Errorf("the termination message is\n%s\nwant\n%s", got, want)
			}
		})
	}
}

// The game and the agent may run as different users in the same group. Each must be able to write
// the other's files.
func TestPreparedFilesAreWritableByOtherUsersOfGroup(t *testing.T) {
	requireRoot(t)
	p := newFixture(t)
	p.mkdirAs(t, "data", 0, 2000, os.ModeSetgid|0o775)
	if message := p.prepareAs(t, 1000); message != "" {
		t.Fatal(message)
	}
	for path, mode := range map[string]os.FileMode{
		"server.properties": 0o664, "config": os.ModeDir | os.ModeSetgid | 0o775, "config/paper-global.yml": 0o664,
	} {
		info, err := os.Stat(filepath.Join(p.spec.DataDir, path))
		if err != nil {
			t.Fatal(err)
		}
		owner := info.Sys().(*syscall.Stat_t)
		if info.Mode() != mode || owner.Uid != 1000 || owner.Gid != 2000 {
			t.Errorf("%s is %v of user %d, group %d, want %v of user 1000, group 2000", path, info.Mode(), owner.Uid, owner.Gid, mode)
		}
	}
	// Start again as another user of the group, as after a change of spec.server.user.
	p.spec.Forwarding = serverspec.ForwardingNone
	if message := p.prepareAs(t, 10001); message != "" {
		t.Errorf("prepare as another user of the group failed: %s", message)
	}
}
