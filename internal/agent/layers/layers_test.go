// SPDX-License-Identifier: Apache-2.0

package layers_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/agent/layers"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// tree maps paths to file contents. A path that ends in a slash is a directory. A content that
// starts with "-> " is the target of a link.
type tree map[string]string

func writeTree(t *testing.T, dir string, files tree) {
	t.Helper()
	for name, content := range files {
		path := filepath.Join(dir, name)
		directory := filepath.Dir(path)
		if strings.HasSuffix(name, "/") {
			directory = path
		}
		err := os.MkdirAll(directory, 0o755)
		if target, link := strings.CutPrefix(content, "-> "); link {
			err = errors.Join(err, os.Symlink(target, path))
		} else if !strings.HasSuffix(name, "/") {
			err = errors.Join(err, os.WriteFile(path, []byte(content), 0o644))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// record is the file in which a world lists the files of its layers.
const record = ".spawnery-layers"

// readTree reads a directory recursively, including empty directories. It leaves out the record.
func readTree(t *testing.T, dir string) tree {
	t.Helper()
	files := tree{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == dir || path == filepath.Join(dir, record) {
			return err
		}
		name := strings.TrimPrefix(path, dir+"/")
		switch {
		case entry.IsDir():
			if below, err := os.ReadDir(path); err != nil || len(below) > 0 {
				return err
			}
			files[name+"/"] = ""
		case entry.Type() == fs.ModeSymlink:
			target, err := os.Readlink(path)
			files[name] = "-> " + target
			return err
		case entry.Type() == 0:
			content, err := os.ReadFile(path)
			files[name] = string(content)
			return err
		default:
			files[name] = entry.Type().String()
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// layer describes one layer of a test.
type layer struct {
	mode  serverspec.LayerMode
	files tree
}

const (
	ifMissing = serverspec.LayerIfMissing
	always    = serverspec.LayerAlways
)

// newConfig writes the layers and an existing world to temporary directories.
func newConfig(t *testing.T, world tree, all ...layer) layers.Config {
	t.Helper()
	cfg := layers.Config{DataDir: t.TempDir(), Spec: serverspec.Spec{
		Server: "survival-0", Ordinal: new(int32(0)), DataVolume: "the claim survival-0-data",
	}}
	writeTree(t, cfg.DataDir, world)
	for i, l := range all {
		root := t.TempDir()
		writeTree(t, root, l.files)
		cfg.Spec.Layers = append(cfg.Spec.Layers, serverspec.Layer{
			Origin: fmt.Sprintf("claim maps-%d", i+1), Root: root, Path: "/", Mode: l.mode,
		})
	}
	return cfg
}

func TestRunCopiesLayers(t *testing.T) {
	tests := map[string]struct {
		world  tree
		layers []layer
		want   tree
	}{
		"copies into an empty directory": {
			layers: []layer{{always, tree{"plugins/a.jar": "a", "plugins/A/config.yml": "x: 1", "maps/": "", "bukkit.yml": ""}}},
			want:   tree{"plugins/a.jar": "a", "plugins/A/config.yml": "x: 1", "maps/": "", "bukkit.yml": ""},
		},
		"IfMissing keeps a user's edit": {
			world:  tree{"plugins/A/config.yml": "x: 2"},
			layers: []layer{{ifMissing, tree{"plugins/A/config.yml": "x: 1", "plugins/A/lang.yml": "en"}}},
			want:   tree{"plugins/A/config.yml": "x: 2", "plugins/A/lang.yml": "en"},
		},
		"Always replaces its own files and deletes nothing": {
			world:  tree{"plugins/a.jar": "old", "plugins/mine.jar": "mine", "world/level.dat": "played"},
			layers: []layer{{always, tree{"plugins/a.jar": "new"}}},
			want:   tree{"plugins/a.jar": "new", "plugins/mine.jar": "mine", "world/level.dat": "played"},
		},
		"the last layer wins": {
			layers: []layer{
				{always, tree{"motd.txt": "first", "first.txt": ""}},
				{ifMissing, tree{"motd.txt": "second", "second.txt": ""}},
				{ifMissing, tree{"motd.txt": "third"}},
			},
			want: tree{"motd.txt": "third", "first.txt": "", "second.txt": ""},
		},
		"the last layer's mode applies": {
			world:  tree{"motd.txt": "edited"},
			layers: []layer{{always, tree{"motd.txt": "first"}}, {ifMissing, tree{"motd.txt": "second"}}},
			want:   tree{"motd.txt": "edited"},
		},
		"a file in a later layer replaces a directory": {
			layers: []layer{{always, tree{"a/b.txt": "", "a/c/d.txt": ""}}, {always, tree{"a": "file"}}},
			want:   tree{"a": "file"},
		},
		"a directory in a later layer replaces a file": {
			layers: []layer{{always, tree{"a": "file"}}, {always, tree{"a/b.txt": ""}}},
			want:   tree{"a/b.txt": ""},
		},
		"links inside the layer remain links": {
			layers: []layer{{always, tree{"plugins/a-1.0.jar": "a", "plugins/a.jar": "-> a-1.0.jar", "maps": "-> worlds/../worlds"}}},
			want:   tree{"plugins/a-1.0.jar": "a", "plugins/a.jar": "-> a-1.0.jar", "maps": "-> worlds/../worlds"},
		},
		"Always replaces a link and leaves its target unchanged": {
			world:  tree{"motd.txt": "-> secret.txt", "secret.txt": "kept"},
			layers: []layer{{always, tree{"motd.txt": "new"}}},
			want:   tree{"motd.txt": "new", "secret.txt": "kept"},
		},
		"IfMissing keeps a broken link": {
			world:  tree{"motd.txt": "-> /nowhere"},
			layers: []layer{{ifMissing, tree{"motd.txt": "new"}}},
			want:   tree{"motd.txt": "-> /nowhere"},
		},
		"a link to a directory counts as a directory": {
			world:  tree{"shared/x.txt": "", "plugins": "-> shared"},
			layers: []layer{{always, tree{"plugins/a.jar": "a"}}},
			want:   tree{"shared/x.txt": "", "shared/a.jar": "a", "plugins": "-> shared"},
		},
		"removes the staging files of a killed run": {
			world:  tree{".spawnery-template/plugins/a.jar": "hal"},
			layers: []layer{{ifMissing, tree{"plugins/a.jar": "half"}}},
			want:   tree{"plugins/a.jar": "half"},
		},
		"does not follow a link at the staging path": {
			world:  tree{".spawnery-template": "-> world", "world/level.dat": "played"},
			layers: []layer{{always, tree{"level.dat": "no"}}},
			want:   tree{"world/level.dat": "played", "level.dat": "no"},
		},
		"skips the top-level lost+found": {
			layers: []layer{{always, tree{"lost+found/#1": "lost", "a.txt": "", "deep/lost+found/b": ""}}},
			want:   tree{"a.txt": "", "deep/lost+found/b": ""},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			cfg := newConfig(t, test.world, test.layers...)
			// The second run must change nothing.
			for range 2 {
				if err := layers.Run(t.Context(), cfg); err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(test.want, readTree(t, cfg.DataDir)); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
			}
		})
	}
}

func TestInvalidLayerIsNamedAndChangesNothing(t *testing.T) {
	good := layer{always, tree{"first.txt": "1"}}
	tests := map[string]struct {
		world tree
		layer layer
		path  string
		want  string
	}{
		"path is missing": {
			path: "/plugins", want: "layer 2 (claim maps-2, path /plugins): the directory does not exist",
		},
		"path is a file": {
			layer: layer{always, tree{"a.jar": ""}}, path: "/a.jar", want: "the path is not a directory: specify the directory that contains the file",
		},
		"path is a link out of the layer": {
			layer: layer{always, tree{"etc": "-> /etc"}}, path: "/etc", want: "the path resolves to /etc, which is outside the layer's image or volume",
		},
		"relative link out of the layer": {
			layer: layer{always, tree{"plugins/a.jar": "-> ../../a.jar"}},
			want:  "layer 2 (claim maps-2): plugins/a.jar is a link to ../../a.jar, which is outside the layer: replace the link with a copy of its target",
		},
		"absolute link": {
			layer: layer{always, tree{"a": "-> /etc/passwd"}}, want: "a is a link to /etc/passwd, which is outside the layer",
		},
		"world has an absolute link": {
			world: tree{"plugins": "-> /etc"},
			layer: layer{always, tree{"plugins/a.jar": ""}},
			want:  "plugins in the data directory is a link to /etc, which is missing or outside the data directory: remove the link",
		},
		"world has a link to a parent directory": {
			world: tree{"a/b": "-> ../../..", "a/x": ""},
			layer: layer{ifMissing, tree{"a/b/c/d.txt": ""}},
			want:  "a/b in the data directory is a link to ../../.., which is missing or outside the data directory",
		},
		"world has a broken link": {
			world: tree{"plugins": "-> gone"},
			layer: layer{ifMissing, tree{"plugins/a.jar": ""}},
			want:  "plugins in the data directory is a link to gone, which is missing or outside the data directory",
		},
		"world has a file where the layer has a directory": {
			world: tree{"plugins": "no directory"},
			layer: layer{ifMissing, tree{"plugins/a.jar": ""}},
			want:  "plugins is a directory in the layer but a file in the data directory: remove the file from the data directory",
		},
		"world has a directory where the layer has a file": {
			world: tree{"a.jar/x": ""},
			layer: layer{always, tree{"a.jar": ""}},
			want:  "a.jar is a file in the layer but a directory in the data directory: remove that directory from the data directory",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			cfg := newConfig(t, test.world, good, test.layer)
			if test.path != "" {
				cfg.Spec.Layers[1].Path = test.path
			}
			err := layers.Run(t.Context(), cfg)
			if err == nil || !strings.Contains(err.Error(), test.want) || !strings.HasPrefix(err.Error(), "server.template, layer 2 (claim maps-2") {
				t.Errorf("Run() = %v, want %q", err, test.want)
			}
			want := tree{}
			maps.Copy(want, test.world)
			if diff := cmp.Diff(want, readTree(t, cfg.DataDir)); diff != "" {
				t.Errorf("the data directory changed (-want +got):\n%s", diff)
			}
		})
	}
}

func TestPathMayBeAbsoluteLinkInsideImage(t *testing.T) {
	cfg := newConfig(t, nil, layer{always, tree{"opt/pack-1.2/a.jar": "a"}})
	root := cfg.Spec.Layers[0].Root
	if err := os.Symlink(filepath.Join(root, "opt/pack-1.2"), filepath.Join(root, "opt/pack")); err != nil {
		t.Fatal(err)
	}
	cfg.Spec.Layers[0].Path = "/opt/pack"
	if err := layers.Run(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(tree{"a.jar": "a"}, readTree(t, cfg.DataDir)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestRuntimeMountsAreRejectedAsLayers(t *testing.T) {
	for _, path := range []string{"/proc/self", "/sys", "/dev"} {
		cfg := newConfig(t, nil, layer{mode: always})
		cfg.Spec.Layers[0].Root, cfg.Spec.Layers[0].Path = "/", path
		if err := layers.Run(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), "outside the layer's image or volume") {
			t.Errorf("Run() with path %s = %v, want it rejected", path, err)
		}
	}
}

func TestCopiesAreWritableByGameAndAgent(t *testing.T) {
	cfg := newConfig(t, nil, layer{always, tree{"start.sh": "", "key.pem": "", "a.yml": "", "suid": "", "sub/b.yml": ""}})
	root := cfg.Spec.Layers[0].Root
	for name, mode := range map[string]fs.FileMode{
		"start.sh": 0o555, "key.pem": 0o400, "a.yml": 0o644, "suid": 0o755 | fs.ModeSetuid | fs.ModeSetgid,
	} {
		if err := os.Chmod(filepath.Join(root, name), mode); err != nil {
			t.Fatal(err)
		}
	}
	built := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	if err := os.Chtimes(filepath.Join(root, "a.yml"), built, built); err != nil {
		t.Fatal(err)
	}
	defer syscall.Umask(syscall.Umask(0o002))
	if err := layers.Run(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	want := map[string]fs.FileMode{
		"start.sh": 0o775, "key.pem": 0o660, "a.yml": 0o664, "suid": 0o775, "sub": fs.ModeDir | 0o775, "sub/b.yml": 0o664,
	}
	got := map[string]fs.FileMode{}
	for name := range want {
		info, err := os.Lstat(filepath.Join(cfg.DataDir, name))
		if err != nil {
			t.Fatal(err)
		}
		got[name] = info.Mode()
		if name == "a.yml" && !info.ModTime().Equal(built) {
			t.Errorf("modification time of a.yml = %s, want %s", info.ModTime(), built)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestSpecialFilesAreSkippedAndLogged(t *testing.T) {
	cfg := newConfig(t, nil, layer{always, tree{"a.txt": "1"}})
	root := cfg.Spec.Layers[0].Root
	if err := syscall.Mkfifo(filepath.Join(root, "pipe"), 0o666); err != nil {
		t.Fatal(err)
	}
	if err := os.Link(filepath.Join(root, "a.txt"), filepath.Join(root, "b.txt")); err != nil {
		t.Fatal(err)
	}
	log, output := newLogRecorder()
	if err := layers.Run(logr.NewContext(t.Context(), log), cfg); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(tree{"a.txt": "1", "b.txt": "1"}, readTree(t, cfg.DataDir)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if !strings.Contains(output.String(), `"skipped a file that is not a regular file, directory or link" "layer"=1 "of"=1 "origin"="claim maps-1" "path"="pipe"`) {
		t.Errorf("the log does not name the pipe:\n%s", output)
	}
	// a.txt and b.txt are hard links in the layer. Their copies must be separate files, so that
	// writing to one does not change the other.
	a, errA := os.Stat(filepath.Join(cfg.DataDir, "a.txt"))
	b, errB := os.Stat(filepath.Join(cfg.DataDir, "b.txt"))
	if err := errors.Join(errA, errB); err != nil || os.SameFile(a, b) {
		t.Errorf("a.txt and b.txt are hard links (%v), want independent files", err)
	}
}

func newLogRecorder() (logr.Logger, *strings.Builder) {
	output := &strings.Builder{}
	return funcr.New(func(_, args string) { fmt.Fprintln(output, args) }, funcr.Options{}), output
}

func TestLargeLayerLogsProgress(t *testing.T) {
	many := tree{}
	for i := range 2500 {
		many[fmt.Sprintf("world/region/r.%d.mca", i)] = "x"
	}
	cfg := newConfig(t, nil, layer{always, many})
	cfg.Spec.Ordinal = nil // skips fsync, which only persistent servers use
	log, output := newLogRecorder()
	if err := layers.Run(logr.NewContext(t.Context(), log), cfg); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`"copying a layer" "layer"=1 "of"=1 "origin"="claim maps-1" "files"=1000 "bytes"=1000`, `"files"=2000`,
		`"copied a layer" "layer"=1 "of"=1 "origin"="claim maps-1" "files"=2500 "bytes"=2500 "unchanged"=0`,
	} {
		if !strings.Contains(output.String(), want) {
			t.Errorf("the log lacks %s:\n%s", want, output)
		}
	}
}

func TestUnchangedFilesAreNotRewritten(t *testing.T) {
	large := strings.Repeat("0123456789abcdef", 20_000)
	cfg := newConfig(t, nil, layer{always, tree{"map.bin": large, "empty": "", "link": "-> map.bin"}})
	path := filepath.Join(cfg.DataDir, "map.bin")
	var infos []os.FileInfo
	run := func() {
		t.Helper()
		if err := layers.Run(t.Context(), cfg); err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		infos = append(infos, info)
	}
	run()
	run()
	if !os.SameFile(infos[0], infos[1]) {
		t.Error("an unchanged file was written again")
	}
	// Change one byte near the end and restore the modification time, so that only the content
	// differs from the layer's file.
	changed := large[:len(large)-3] + "x" + large[len(large)-2:]
	writeTree(t, cfg.DataDir, tree{"map.bin": changed})
	if err := os.Chtimes(path, infos[0].ModTime(), infos[0].ModTime()); err != nil {
		t.Fatal(err)
	}
	run()
	if diff := cmp.Diff(large, readTree(t, cfg.DataDir)["map.bin"]); diff != "" {
		t.Error("an edited file was not replaced")
	}
}

func TestFullVolumeIsNamedAndLeftUnchanged(t *testing.T) {
	cfg := newConfig(t, nil, layer{always, tree{"small.txt": "1"}}, layer{ifMissing, tree{"world/big.mca": strings.Repeat("x", 300<<10)}})
	if err := syscall.Mount("tmpfs", cfg.DataDir, "tmpfs", 0, "size=128k"); err != nil {
		t.Skipf("needs permission to mount a small tmpfs: %v", err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(cfg.DataDir, 0); err != nil {
			t.Error(err)
		}
	})
	err := layers.Run(t.Context(), cfg)
	want := "server.template, layer 2 (claim maps-2): world/big.mca: the claim survival-0-data is full: raise spec.storage.size"
	if !errors.Is(err, syscall.ENOSPC) || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("Run() = %v, want %q", err, want)
	}
	if diff := cmp.Diff(tree{}, readTree(t, cfg.DataDir)); diff != "" {
		t.Errorf("files were left behind (-want +got):\n%s", diff)
	}
}

func TestNextRunCompletesInterruptedRun(t *testing.T) {
	cfg := newConfig(t, tree{"mine.txt": "mine"}, layer{ifMissing, tree{"a.txt": "a", "b.txt": "b"}})
	stopped, stop := context.WithCancelCause(t.Context())
	stop(errors.New("test shutdown"))
	if err := layers.Run(stopped, cfg); err == nil || !strings.Contains(err.Error(), "interrupted: test shutdown") {
		t.Errorf("Run() = %v, want an interruption", err)
	}
	if diff := cmp.Diff(tree{"mine.txt": "mine"}, readTree(t, cfg.DataDir)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if err := layers.Run(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(tree{"mine.txt": "mine", "a.txt": "a", "b.txt": "b"}, readTree(t, cfg.DataDir)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
