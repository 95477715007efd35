// SPDX-License-Identifier: Apache-2.0

package layers_test

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/layers"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

const (
	shop, shop10, shop11 = "plugins/Shop.jar", "plugins/Shop-1.0.jar", "plugins/Shop-v1.1-beta.jar"
	settings             = "plugins/Shop/config.yml"
	// deleted as the content of an edit deletes the file.
	deleted = "(deleted)"
)

// template maps the path of each layer to its files. The layers are in the order of their paths.
type template map[string]tree

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// ship gives a world other layers. All files have the same time, as in a reproducible image.
func ship(t *testing.T, cfg *layers.Config, mode serverspec.LayerMode, all template) {
	t.Helper()
	root := t.TempDir()
	cfg.Spec.Layers = nil
	for _, path := range slices.Sorted(maps.Keys(all)) {
		writeTree(t, filepath.Join(root, path), tree{"./": ""}.with(all[path]))
		for name, content := range all[path] {
			if !strings.HasPrefix(content, "-> ") {
				must(t, os.Chtimes(filepath.Join(root, path, name), time.Unix(1, 0), time.Unix(1, 0)))
			}
		}
		cfg.Spec.Layers = append(cfg.Spec.Layers, serverspec.Layer{Origin: "claim content", Root: root, Path: "/" + path, Mode: mode})
	}
}

func edit(t *testing.T, cfg layers.Config, edits tree) {
	t.Helper()
	for name, content := range edits {
		must(t, os.RemoveAll(filepath.Join(cfg.DataDir, name)))
		if content != deleted {
			writeTree(t, cfg.DataDir, tree{name: content})
		}
	}
}

// start is one start of a world: the owner's edits before it, its layers, and the files and the note after it.
type start struct {
	edits    tree
	template template
	want     tree
	wantKept string
}

// first is the start of a new world with one layer.
func first(files tree) start { return start{template: template{"v1": files}, want: files} }

var updateStories = map[string][]start{
	"a new jar arrives, and edited settings stay": {
		first(tree{shop: "1", settings: "1", "motd.txt": "1"}),
		{tree{settings: "edited"}, template{"v2": {shop: "2", settings: "2", "motd.txt": "2"}}, tree{shop: "2", settings: "edited", "motd.txt": "2"}, ""},
		{nil, template{"v3": {shop: "3", settings: "3"}}, tree{shop: "3", settings: "edited"}, ""},
	},
	"a layer changes in place": {
		first(tree{shop: "1", "old.txt": "1"}),
		{nil, template{"v1": {shop: "2"}}, tree{shop: "2"}, ""},
	},
	"a renamed jar replaces the old one, also in a rollback": {
		first(tree{shop10: "1"}),
		{nil, template{"v2": {shop11: "2"}}, tree{shop11: "2"}, ""},
		first(tree{shop10: "1"}),
	},
	"a renamed jar moves to another layer": {
		{nil, template{"a": {"a.txt": ""}, "b": {shop10: "1"}}, tree{"a.txt": "", shop10: "1"}, ""},
		{nil, template{"a": {"a.txt": "", shop11: "2"}}, tree{"a.txt": "", shop11: "2"}, ""},
	},
	"a link follows its jar": {
		first(tree{shop10: "1", "shop": "-> " + shop10}),
		{nil, template{"v2": {shop11: "2", "shop": "-> " + shop11}}, tree{shop11: "2", "shop": "-> " + shop11}, ""},
	},
	"an edited file that has left the layer stays, like an uploaded one": {
		first(tree{shop: "1", settings: "1"}),
		{tree{settings: "edited", "plugins/Mine.jar": ""}, template{"v2": {shop: "1"}}, tree{shop: "1", settings: "edited", "plugins/Mine.jar": ""}, ""},
	},
	"a deleted file is copied again": {
		first(tree{shop: "1", "a.txt": "1", "b.txt": "1"}),
		{tree{shop: deleted, "a.txt": deleted, "b.txt": deleted}, template{"v2": {shop: "2", "a.txt": "1"}}, tree{shop: "2", "a.txt": "1"}, ""},
	},
	"the owner's jar is reported once the layer's changes, until it is deleted": {
		first(tree{shop: "1"}),
		{tree{shop: "mine"}, template{"v1": {shop: "1"}}, tree{shop: "mine"}, ""},
		{nil, template{"v2": {shop: "2"}}, tree{shop: "mine"}, shop},
		{tree{shop: deleted}, template{"v2": {shop: "2"}}, tree{shop: "2"}, ""},
		{nil, template{"v3": {shop: "3"}}, tree{shop: "3"}, ""},
	},
	"without a record, equal files are adopted and other jars are reported": {
		{
			tree{shop10: "1", "mods/a.jar": "0", settings: "0"},
			template{"v1": {shop10: "1", "mods/a.jar": "1", settings: "1"}},
			tree{shop10: "1", "mods/a.jar": "0", settings: "0"},
			"mods/a.jar",
		},
		{tree{"mods/a.jar": "1"}, template{"v2": {shop11: "2", "mods/a.jar": "2", settings: "2"}}, tree{shop11: "2", "mods/a.jar": "2", settings: "0"}, ""},
	},
	"a removed layer leaves its files, and may return with an update": {
		{nil, template{"a": {"motd.txt": "a"}, "b1": {shop: "1", settings: "1"}}, tree{"motd.txt": "a", shop: "1", settings: "1"}, ""},
		{nil, template{"a": {"motd.txt": "a"}}, tree{"motd.txt": "a", shop: "1", settings: "1"}, ""},
		{nil, template{"a": {"motd.txt": "a"}, "b2": {shop: "2"}}, tree{"motd.txt": "a", shop: "2", settings: "1"}, ""},
	},
	"an unrelated layer is no update of the one that has filled the world": {
		first(tree{shop: "1"}),
		{nil, template{"extra": {"plugins/Map.jar": "1"}}, tree{shop: "1", "plugins/Map.jar": "1"}, ""},
	},
	"a layer that is emptied and filled again": {
		first(tree{shop10: "1"}),
		{nil, template{"v1": {"plugins/": "", "lost+found/#1": ""}}, tree{shop10: "1"}, ""},
		{nil, template{"v1": {"plugins/Map.jar": "1"}}, tree{"plugins/Map.jar": "1"}, ""},
	},
	"a new path that is filled late": {
		first(tree{shop: "1", "old.txt": ""}),
		{nil, template{"v2": {}}, tree{shop: "1", "old.txt": ""}, ""},
		{nil, template{"v2": {shop: "2"}}, tree{shop: "2"}, ""},
	},
	"a layer that is always empty delays no update": {
		{nil, template{"v1/a": {shop: "1", "old.txt": ""}, "v1/b": {}}, tree{shop: "1", "old.txt": ""}, ""},
		{nil, template{"v2/a": {shop: "2"}, "v2/b": {}}, tree{shop: "2"}, ""},
	},
	"an earlier layer's file returns when the later one drops it, but not while that is empty": {
		{nil, template{"a": {"ops.json": "a"}, "b": {"ops.json": "b", shop: "1"}}, tree{"ops.json": "b", shop: "1"}, ""},
		{nil, template{"a": {"ops.json": "a"}, "b": {}}, tree{"ops.json": "b", shop: "1"}, ""},
		{nil, template{"a": {"ops.json": "a"}, "b": {shop: "1"}}, tree{"ops.json": "a", shop: "1"}, ""},
	},
	"the files of a map are neither replaced nor removed": {
		first(mapOf("map", "world").with(tree{shop: "1", "world/datapacks/a.zip": "1", "world/datapacks/b.zip": "1"})),
		{
			nil,
			template{"v2": mapOf("map", "world").with(tree{shop: "2", "world/datapacks/a.zip": "2"})},
			mapOf("map", "world").with(tree{shop: "2", "world/datapacks/a.zip": "1", "world/datapacks/b.zip": "1"}), "",
		},
	},
	"the data packs of a generated world are neither replaced nor removed": {
		first(tree{shop: "1", "world/datapacks/a.zip": "1", "world/datapacks/b.zip": "1"}),
		{
			mapOf("played", "world"),
			template{"v2": {shop: "2", "world/datapacks/a.zip": "2"}},
			mapOf("played", "world").with(tree{shop: "2", "world/datapacks/a.zip": "1", "world/datapacks/b.zip": "1"}), "",
		},
	},
	"a layer's own record is not copied": {
		{nil, template{"v1": {shop: "1", record: "{}", record + "-next": "{}"}}, tree{shop: "1"}, ""},
		{nil, template{"v2": {shop: "2", record: "{}"}}, tree{shop: "2"}, ""},
	},
	"a damaged record keeps every file": {
		first(tree{"a.txt": "1", "b.txt": "1", "c.txt": "1"}),
		{tree{record: `{"files":{"a.t`}, template{"v2": {"a.txt": "2", "c.txt": "1"}}, tree{"a.txt": "1", "b.txt": "1", "c.txt": "1"}, ""},
		{tree{record + "/": ""}, template{"v2": {"a.txt": "2", "c.txt": "1"}}, tree{"a.txt": "1", "b.txt": "1", "c.txt": "1"}, ""},
		{nil, template{"v3": {"c.txt": "3"}}, tree{"a.txt": "1", "b.txt": "1", "c.txt": "3"}, ""},
	},
}

func TestUpdatesArriveAndEditsStay(t *testing.T) {
	for name, starts := range updateStories {
		t.Run(name, func(t *testing.T) {
			cfg := newConfig(t, nil)
			for i, s := range starts {
				t.Logf("start %d", i+1)
				edit(t, cfg, s.edits)
				ship(t, &cfg, ifMissing, s.template)
				if s.wantKept != "" {
					s.wantKept = serverspec.JarsKept + s.wantKept
				}
				// A restart must change nothing.
				for range 2 {
					expectStart(t, cfg, s.want, s.wantKept)
				}
			}
		})
	}
}

func TestAlwaysRemovesARenamedJar(t *testing.T) {
	cfg := newConfig(t, nil)
	ship(t, &cfg, always, template{"v1": {shop10: "1", "a.txt": "1"}})
	expectStart(t, cfg, tree{shop10: "1", "a.txt": "1"}, "")
	edit(t, cfg, tree{"a.txt": "edited"})
	ship(t, &cfg, always, template{"v2": {shop11: "2", "a.txt": "2"}})
	expectStart(t, cfg, tree{shop11: "2", "a.txt": "2"}, "")
}

func TestAnEphemeralServerHasNoRecord(t *testing.T) {
	cfg := newConfig(t, nil, layer{ifMissing, tree{shop: "1"}})
	cfg.Spec.Ordinal = nil
	expectStart(t, cfg, tree{shop: "1"}, "")
	if _, err := os.Lstat(filepath.Join(cfg.DataDir, record)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the record exists: %v", err)
	}
}

func TestAMissingLayerChangesNothing(t *testing.T) {
	cfg := newConfig(t, nil)
	ship(t, &cfg, ifMissing, template{"v1": {shop10: "1"}})
	expectStart(t, cfg, tree{shop10: "1"}, "")
	cfg.Spec.Layers[0].Path = "/v2"
	if err := layers.Run(t.Context(), cfg); err == nil || readTree(t, cfg.DataDir)[shop10] != "1" {
		t.Errorf("Run() = %v and left %v, want an error and the old jar", err, readTree(t, cfg.DataDir))
	}
	writeTree(t, cfg.Spec.Layers[0].Root, tree{"v2/" + shop11: "2"})
	expectStart(t, cfg, tree{shop11: "2"}, "")
}

func readRecord(t *testing.T, cfg layers.Config) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(cfg.DataDir, record))
	must(t, err)
	return string(content)
}

func TestAnInterruptedUpdateCanBeCompletedOrRolledBack(t *testing.T) {
	v1, v2 := tree{shop10: "1", "a.txt": "1", "z.txt": "1"}, tree{shop11: "2", "a.txt": "2", "z.txt": "2"}
	for path, files := range (template{"v1": v1, "v2": v2, "v3": {shop: "3", "a.txt": "3", "z.txt": "3"}}) {
		t.Run(path, func(t *testing.T) {
			cfg := newConfig(t, nil)
			ship(t, &cfg, ifMissing, template{"v1": v1})
			expectStart(t, cfg, v1, "")
			before := readRecord(t, cfg)
			ship(t, &cfg, ifMissing, template{"v2": v2})
			expectStart(t, cfg, v2, "")
			// The container was killed before it had moved the last file.
			edit(t, cfg, tree{record: before, record + "-next": readRecord(t, cfg), "z.txt": "1", ".spawnery-template/z.txt": "2"})
			ship(t, &cfg, ifMissing, template{path: files})
			expectStart(t, cfg, files, "")
		})
	}
}

func TestARestoredWorldIsUpdatedAgain(t *testing.T) {
	cfg := newConfig(t, nil)
	ship(t, &cfg, ifMissing, template{"v1": {shop10: "1"}})
	expectStart(t, cfg, tree{shop10: "1"}, "")
	snapshot := t.TempDir()
	must(t, os.CopyFS(snapshot, os.DirFS(cfg.DataDir)))
	ship(t, &cfg, ifMissing, template{"v2": {shop11: "2"}})
	expectStart(t, cfg, tree{shop11: "2"}, "")
	cfg.DataDir = snapshot
	expectStart(t, cfg, tree{shop11: "2"}, "")
}

func TestARecordCannotRemoveWorldsOrForeignFiles(t *testing.T) {
	outside := t.TempDir()
	writeTree(t, outside, tree{"a.txt": "x"})
	protected := mapOf("x", "world").with(tree{
		"world/stats/a.json": "x", "replaced-worlds/1/a.txt": "x", serverspec.SoftwareFile: "x", "out": "-> " + outside, "in": "-> world", shop: "1",
	})
	cfg := newConfig(t, protected.with(tree{"plain.txt": "x"}), layer{ifMissing, tree{shop: "1"}})
	must(t, layers.Run(t.Context(), cfg))
	var stored struct {
		Layers []string                     `json:"layers"`
		Files  map[string]map[string]string `json:"files"`
	}
	must(t, json.Unmarshal([]byte(readRecord(t, cfg)), &stored))
	names := []string{"plain.txt", "", ".", "world", "out/a.txt", "in/stats/a.json", outside + "/a.txt", "../" + filepath.Base(outside) + "/a.txt"}
	for _, name := range slices.AppendSeq(names, maps.Keys(protected)) {
		stored.Files[name] = map[string]string{"layer": stored.Layers[0], "digest": fmt.Sprintf("%x", sha256.Sum256([]byte("x")))}
	}
	content, err := json.Marshal(stored)
	must(t, err)
	edit(t, cfg, tree{record: string(content)})
	expectStart(t, cfg, protected, "")
	if readTree(t, outside)["a.txt"] != "x" {
		t.Error("a file outside the data directory was removed")
	}
}

func TestAFullVolumeStopsOnlyAnUpdate(t *testing.T) {
	cfg := newConfig(t, nil)
	size := func(files int) string { return fmt.Sprint("size=", files*os.Getpagesize()) }
	if err := syscall.Mount("tmpfs", cfg.DataDir, "tmpfs", 0, size(1)); err != nil {
		t.Skipf("needs permission to mount a small tmpfs: %v", err)
	}
	t.Cleanup(func() { must(t, syscall.Unmount(cfg.DataDir, 0)) })
	makeRoom := func(files int) { must(t, syscall.Mount("", cfg.DataDir, "", syscall.MS_REMOUNT, size(files))) }
	edit(t, cfg, tree{shop10: "1"})
	ship(t, &cfg, ifMissing, template{"v1": {shop10: "1"}})
	expectStart(t, cfg, tree{shop10: "1"}, "")
	makeRoom(2)
	expectStart(t, cfg, tree{shop10: "1"}, "")

	// First the new jar does not fit, and then the new record.
	ship(t, &cfg, ifMissing, template{"v2": {shop11: "2"}})
	for _, files := range []int{3, 4} {
		if err, left := layers.Run(t.Context(), cfg), readTree(t, cfg.DataDir); !errors.Is(err, syscall.ENOSPC) || !maps.Equal(left, tree{shop10: "1"}) {
			t.Errorf("Run() = %v and left %v, want a full volume and only the old jar", err, left)
		}
		makeRoom(files)
	}
	expectStart(t, cfg, tree{shop11: "2"}, "")
}

// bytesRead returns how much this process has read.
func bytesRead(t *testing.T) int {
	t.Helper()
	content, err := os.ReadFile("/proc/self/io")
	if err != nil {
		t.Skipf("needs the kernel's I/O counters: %v", err)
	}
	count, err := strconv.Atoi(strings.Fields(string(content))[1])
	must(t, err)
	return count
}

func TestAnUnchangedTemplateIsNotReadAgain(t *testing.T) {
	const size = 1 << 20
	v1, v2 := tree{shop: strings.Repeat("1", size)}, tree{shop: strings.Repeat("2", size)}
	cfg := newConfig(t, nil)
	ship(t, &cfg, ifMissing, template{"v1": v1})
	// The times of a file that has just been written are not trusted.
	cfg.Now = time.Now().Add(time.Minute)
	must(t, layers.Run(t.Context(), cfg))
	before := bytesRead(t)
	must(t, layers.Run(t.Context(), cfg))
	if read := bytesRead(t) - before; read >= size {
		t.Errorf("a restart has read %d bytes", read)
	}

	// Neither the size nor the modification time shows this change.
	folder := filepath.Join(cfg.Spec.Layers[0].Root, "v1")
	time.Sleep(50 * time.Millisecond) // for the kernel's coarse clock
	writeTree(t, folder, v2)
	must(t, os.Chtimes(filepath.Join(folder, shop), time.Unix(1, 0), time.Unix(1, 0)))
	must(t, layers.Run(t.Context(), cfg))
	if !maps.Equal(readTree(t, cfg.DataDir), v2) {
		t.Error("the changed jar has not arrived")
	}
}

func TestJarsAreUpdatedInATemplateWithTooManyFiles(t *testing.T) {
	files := tree{shop10: "1"}
	for i := range 4 {
		files[fmt.Sprint("bluemap/", i)] = "1"
	}
	layers.LimitRecordedFiles(t, 2)
	cfg := newConfig(t, nil)
	ship(t, &cfg, ifMissing, template{"v1": files})
	expectStart(t, cfg, files, "")
	ship(t, &cfg, ifMissing, template{"v2": {shop11: "2", "bluemap/0": "2", "bluemap/1": "2", "bluemap/2": "2"}})
	expectStart(t, cfg, tree{shop11: "2", "bluemap/0": "2", "bluemap/1": "2", "bluemap/2": "1", "bluemap/3": "1"}, "")
}
