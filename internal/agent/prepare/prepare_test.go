// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/agent/secret"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// newConfig returns the Config of a pod with empty volumes and a forwarding secret.
func newConfig(t *testing.T) prepare.Config {
	t.Helper()
	cfg := prepare.Config{
		Spec: serverspec.Spec{
			Server: "survival-0", Group: "survival", Flavor: serverspec.FlavorPaper,
			DataDir: t.TempDir(), DataVolume: "the claim survival-0-data",
			Port: 25565, MaxPlayers: 50,
			Forwarding: serverspec.ForwardingVelocity, OnlineMode: true,
			AcceptEULA: true, GraceSeconds: 60, StopToken: "s",
		},
		RunDir: t.TempDir(), ForwardingDir: t.TempDir(),
	}
	write(t, filepath.Join(cfg.ForwardingDir, "secret"), "hunter2\n", 0o644)
	// Open the parent of the temporary directories to all users, for the tests that call asUser.
	if err := os.Chmod(filepath.Dir(cfg.RunDir), 0o755); err != nil {
		t.Fatal(err)
	}
	return cfg
}

func write(t *testing.T, path, content string, mode os.FileMode) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), mode); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(path, mode); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func expectContains(t *testing.T, label, content string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(content, want) {
			t.Errorf("%s lacks %q:\n%s", label, want, content)
		}
	}
}

func TestRunPreparesEmptyDirectory(t *testing.T) {
	cfg := newConfig(t)
	if err := prepare.Run(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	management, err := secret.ReadManagement(cfg.RunDir)
	if err != nil {
		t.Fatal(err)
	}
	data := cfg.Spec.DataDir
	expectContains(t, "server.properties", read(t, filepath.Join(data, "server.properties")), "management-server-secret="+management+"\n", "server-port=25565\n")
	expectContains(t, "paper-global.yml", read(t, filepath.Join(data, "config/paper-global.yml")), `secret: "hunter2"`)
	expectContains(t, "eula.txt", read(t, filepath.Join(data, "eula.txt")), "eula=true")
	entries, err := os.ReadDir(data)
	if err != nil || len(entries) != 5 {
		t.Errorf("data directory = %v (%v), want five entries", entries, err)
	}
	info, err := os.Stat(filepath.Join(data, "server.properties"))
	if err != nil || info.Mode().Perm() != 0o664 {
		t.Errorf("server.properties has mode %v (%v), want 0664", info.Mode(), err)
	}
}

func TestSecondRunChangesNothing(t *testing.T) {
	cfg := newConfig(t)
	path := filepath.Join(cfg.Spec.DataDir, "server.properties")
	var before os.FileInfo
	for run := range 2 {
		if err := prepare.Run(t.Context(), cfg); err != nil {
			t.Fatal(err)
		}
		after, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if run > 0 && !os.SameFile(before, after) {
			t.Error("server.properties was written again")
		}
		before = after
	}
}

func TestUserSettingsAreKept(t *testing.T) {
	cfg := newConfig(t)
	path := filepath.Join(cfg.Spec.DataDir, "server.properties")
	write(t, path, "# mine\nlevel-name=old world\nonline-mode=true\n", 0o640)
	if err := prepare.Run(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	expectContains(t, "server.properties", read(t, path), "# mine\n", "level-name=old world\n", "online-mode=false\n")
}

func TestRunRejectsInvalidInput(t *testing.T) {
	tests := map[string]struct {
		corrupt func(*testing.T, *prepare.Config)
		want    string
	}{
		"reserved key in spec.server.properties": {
			func(_ *testing.T, cfg *prepare.Config) {
				cfg.Spec.Properties = map[string]string{"server-port": "1"}
			},
			"server.properties: server-port cannot be set in spec.server.properties: use spec.server.port",
		},
		"section is not a mapping": {
			func(t *testing.T, cfg *prepare.Config) {
				write(t, filepath.Join(cfg.Spec.DataDir, "config/paper-global.yml"), "proxies: no\n", 0o664)
			},
			"config/paper-global.yml: proxies must be a map of settings",
		},
		"no forwarding secret": {
			func(t *testing.T, cfg *prepare.Config) { cfg.ForwardingDir = t.TempDir() },
			"reading the forwarding secret",
		},
		"no data directory": {
			func(_ *testing.T, cfg *prepare.Config) { cfg.Spec.DataDir += "/missing" },
			"opening the data directory",
		},
		"directory instead of a file": {
			func(t *testing.T, cfg *prepare.Config) {
				write(t, filepath.Join(cfg.Spec.DataDir, "server.properties/x"), "", 0o664)
			},
			"reading server.properties: not a regular file",
		},
		"link out of the data directory": {
			func(t *testing.T, cfg *prepare.Config) {
				if err := os.Symlink(filepath.Join(cfg.RunDir, "management-secret"), filepath.Join(cfg.Spec.DataDir, "eula.txt")); err != nil {
					t.Fatal(err)
				}
			},
			"reading eula.txt: ",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			cfg := newConfig(t)
			test.corrupt(t, &cfg)
			if err := prepare.Run(t.Context(), cfg); err == nil || !strings.HasPrefix(err.Error(), test.want) {
				t.Errorf("Run() = %v, want %q", err, test.want)
			}
		})
	}
}

// A plugin can leave a link or a named pipe at one of prepare's temporary paths. In a persistent
// world, prepare finds it there at the next start, and must neither write through it nor block.
func TestFilesAtTemporaryPathsAreNotFollowed(t *testing.T) {
	tests := map[string]struct {
		create  func(path string) error
		wantErr string
	}{
		"a link to the world": {create: func(path string) error { return os.Symlink("level.dat", path) }},
		"an absolute link":    {create: func(path string) error { return os.Symlink("/etc/hostname", path) }},
		"a broken link":       {create: func(path string) error { return os.Symlink("missing", path) }},
		"a pipe":              {create: func(path string) error { return syscall.Mkfifo(path, 0o666) }},
		"a file":              {create: func(path string) error { return os.WriteFile(path, []byte("old"), 0o444) }},
		"a directory":         {create: func(path string) error { return os.MkdirAll(path+"/full", 0o777) }, wantErr: "cannot be written"},
	}
	for _, name := range []string{".spawnery-write-test", "server.properties.spawnery-new"} {
		for label, test := range tests {
			t.Run(label+" at "+name, func(t *testing.T) {
				cfg := newConfig(t)
				world := filepath.Join(cfg.Spec.DataDir, "level.dat")
				write(t, world, "the world", 0o664)
				if err := test.create(filepath.Join(cfg.Spec.DataDir, name)); err != nil {
					t.Fatal(err)
				}
				done := make(chan error, 1)
				go func() { done <- prepare.Run(t.Context(), cfg) }()
				select {
				case err := <-done:
					if test.wantErr == "" && err != nil || test.wantErr != "" && (err == nil || !strings.Contains(err.Error(), test.wantErr)) {
						t.Errorf("Run() = %v, want %q", err, test.wantErr)
					}
				case <-time.After(time.Minute):
					t.Fatal("Run() did not return")
				}
				if got := read(t, world); got != "the world" {
					t.Errorf("level.dat = %q, want it unchanged", got)
				}
			})
		}
	}
}

func TestNamedPipeDoesNotBlock(t *testing.T) {
	cfg := newConfig(t)
	if err := syscall.Mkfifo(filepath.Join(cfg.Spec.DataDir, "server.properties"), 0o666); err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- prepare.Run(t.Context(), cfg) }()
	select {
	case err := <-done:
		if err == nil || !strings.HasPrefix(err.Error(), "reading server.properties: not a regular file") {
			t.Errorf("Run() = %v, want an error about the pipe", err)
		}
	case <-time.After(time.Minute):
		t.Fatal("Run() did not return")
	}
}

// asUser calls f with the file permissions of another user. It uses a dedicated thread, which ends
// when f returns.
func asUser(t *testing.T, id int, f func()) {
	t.Helper()
	done := make(chan error)
	go func() {
		runtime.LockOSThread()
		err := syscall.Setfsgid(id)
		if err == nil {
			err = syscall.Setfsuid(id)
		}
		if err == nil {
			f()
		}
		done <- err
	}()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}

func TestUnwritableVolumeIsNamed(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("needs root to act as other users")
	}
	tests := map[string]struct {
		owner int
		mode  os.FileMode
		want  string
	}{
		"owned by the user":     {1000, 0o755, ""},
		"owned by root":         {0, 0o755, "owned by user 0, group 0"},
		"owned by another user": {65532, 0o755, "owned by user 65532, group 65532"},
		"world-writable":        {65532, 0o777, ""},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			cfg := newConfig(t)
			for dir, owner := range map[string]int{cfg.Spec.DataDir: test.owner, cfg.RunDir: 1000} {
				if err := os.Chown(dir, owner, owner); err != nil {
					t.Fatal(err)
				}
			}
			if err := os.Chmod(cfg.Spec.DataDir, test.mode); err != nil {
				t.Fatal(err)
			}
			asUser(t, 1000, func() {
				err := prepare.Run(t.Context(), cfg)
				if test.want == "" {
					if err != nil {
						t.Error(err)
					}
					return
				}
				if err == nil {
					t.Error("Run() succeeded")
					return
				}
				expectContains(t, "the error", err.Error(), cfg.Spec.DataDir, "because the claim survival-0-data ignores", "fsGroup", test.want)
			})
		})
	}
}

func TestWorldOfAnotherUserIsNamed(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("needs root to act as other users")
	}
	tests := map[string]struct{ ofRoot, want string }{
		"the world":       {"smp", "/smp (owned by user 0"},
		"only its lock":   {"smp/session.lock", "/smp/session.lock (owned by user 0"},
		"an unused world": {"world", ""},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			cfg := newConfig(t)
			for _, file := range []string{"server.properties", "smp/level.dat", "smp/session.lock", "world/level.dat"} {
				write(t, filepath.Join(cfg.Spec.DataDir, file), "level-name=smp\n", 0o644)
			}
			for _, owned := range []string{".", "smp", "smp/session.lock", "world"} {
				if owned != test.ofRoot {
					chown(t, filepath.Join(cfg.Spec.DataDir, owned))
				}
			}
			chown(t, cfg.RunDir)
			asUser(t, 1000, func() {
				if err := prepare.Run(t.Context(), cfg); (err == nil) != (test.want == "") || (err != nil && !strings.Contains(err.Error(), test.want)) {
					t.Errorf("got the error %v, want %q", err, test.want)
				}
			})
		})
	}
}

// chown gives a file to the game's user.
func chown(t *testing.T, name string) {
	t.Helper()
	if err := os.Chown(name, 1000, 1000); err != nil {
		t.Fatal(err)
	}
}

func TestFileOfAnotherUserBecomesWritable(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("needs root to act as other users")
	}
	cfg := newConfig(t)
	path := filepath.Join(cfg.Spec.DataDir, "server.properties")
	write(t, path, "motd=mine\n", 0o644)
	chown(t, cfg.Spec.DataDir)
	chown(t, cfg.RunDir)
	asUser(t, 1000, func() {
		if err := prepare.Run(t.Context(), cfg); err != nil {
			t.Error(err)
		}
	})
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if stat := info.Sys().(*syscall.Stat_t); stat.Uid != 1000 {
		t.Errorf("server.properties belongs to %d, want 1000", stat.Uid)
	}
	expectContains(t, "server.properties", read(t, path), "motd=mine\n")
}
