// SPDX-License-Identifier: Apache-2.0

package files

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/agent/fileserver"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

const staged = serverspec.StagePrefix + "4f1c9a2e"

func merged(parts ...tree) tree {
	all := tree{}
	for _, part := range parts {
		maps.Copy(all, part)
	}
	return all
}

// keep writes a folder of replaced-worlds.
func (h *harness) keep(folder string, record worldcopy.Record, content tree) {
	encoded, err := json.Marshal(record)
	h.must(err)
	merged(content, tree{worldcopy.RecordFile: string(encoded)}).Write(h, h.claim+"/"+folder)
}

// withRecord adds the record of a start with the jars of a tree.
func withRecord(t *testing.T, content tree) tree {
	t.Helper()
	run := preflight.Run{Image: "game", Folder: "world", Jars: lastrun.Jars(os.DirFS(content.Write(t, t.TempDir())))}
	encoded, err := json.Marshal(lastrun.Record{Started: run})
	if err != nil {
		t.Fatal(err)
	}
	return merged(content, tree{serverspec.SoftwareFile: string(encoded)})
}

// goBack swaps the world with a folder.
func (h *harness) goBack(folder string, run podexec.Runner) error {
	p, ctx := &PutBack{}, podexec.WithRunner(h.Context(), run)
	p.AddFlags(&cobra.Command{})
	p.cmd.SetOut(io.Discard)
	p.cmd.SetErr(io.Discard)
	if _, err := p.Open(ctx, &cluster.Client{WithWatch: h.client, Namespace: namespace}, "survival"); err != nil {
		return err
	}
	return p.GoBack(ctx, preflight.State{Folder: folder}, folder)
}

// atNextStart returns the files that a game would start on, and the folders in replaced-worlds.
func (h *harness) atNextStart() (tree, []string) {
	settled := filetree.Read(h, os.DirFS(h.claim)).Write(h, h.TempDir())
	h.must(fileserver.Settle(context.WithoutCancel(h.Context()), settled))
	played, folders := filetree.Read(h, os.DirFS(settled)), []string(nil)
	maps.DeleteFunc(played, func(name, _ string) bool {
		if rest, found := strings.CutPrefix(name, datadir.ReplacedDir+"/"); found {
			folders = append(folders, datadir.ReplacedDir+"/"+strings.Split(rest, "/")[0])
		}
		return worldcopy.IsReserved(name) || name == serverspec.WorldMarkFile || name == serverspec.NotesFile
	})
	return played, slices.Compact(slices.Sorted(slices.Values(folders)))
}

// wayBack is a claim, a folder on it, and the claim after the swap.
type wayBack struct {
	folder                   string
	record                   worldcopy.Record
	today, earlier, restored tree
}

func waysBack(t *testing.T) map[string]wayBack {
	t.Helper()
	old := tree{"world/level.dat": filetree.Level("1.21.4"), "world/region/r.0.0.mca": "castle", "mods/a-1.jar": "1", "mods/b.jar": "b"}
	now := tree{
		"world/level.dat": filetree.Level("1.21.4"), "world/region/r.0.0.mca": "crater", "world_nether/DIM-1/region/r.0.0.mca": "new",
		"mods/a-2.jar": "2", "mods/b.jar": "b",
	}
	// The snapshot lacks what backups exclude, and has lists of its own.
	stays := tree{"banned-players.json": "[Eve]", "ops.json": "[]", "logs/latest.log": "excluded", "plugins/Map/tiles/0.png": "excluded"}
	return map[string]wayBack{
		"a copy": {
			serverspec.CopyDir,
			worldcopy.Record{Paths: []string{"world"}},
			withRecord(t, merged(now, stays)), withRecord(t, old), merged(withRecord(t, old), stays),
		},
		"a snapshot": {
			staged,
			worldcopy.Record{Whole: true},
			merged(now, stays, tree{"plugins/Map/config.yml": "today", "server.properties": "motd=today\nwhite-list=true\n"}),
			merged(old, tree{"banned-players.json": "[]", "ops.json": "[Eve]", "server.properties": "motd=old\nwhite-list=false\n", serverspec.WorldMarkFile: "{}"}),
			merged(old, stays, tree{"server.properties": "motd=old\nwhite-list=true\n"}),
		},
	}
}

func (w wayBack) prepare(t *testing.T) *harness {
	t.Helper()
	h := newHarness(t, w.today, nil)
	h.must(h.client.Get(t.Context(), client.ObjectKeyFromObject(h.group), h.group))
	h.group.Spec.Backup.Exclude = []string{"/logs", "tiles"}
	h.must(h.client.Update(t.Context(), h.group))
	h.keep(w.folder, w.record, w.earlier)
	return h
}

func (h *harness) expectPlayed(want tree) []string {
	h.Helper()
	got, folders := h.atNextStart()
	if diff := cmp.Diff(want, got); diff != "" {
		h.Fatalf("the claim differs (-want +got):\n%s", diff)
	}
	return folders
}

// A kill after each flush lies before and after each step of the swap.
func TestKilledRestoreLeavesOneWholeWorldAndCanBeRepeatedAndUndone(t *testing.T) {
	useMemory(t)
	for name, way := range waysBack(t) {
		for after, struck := 0, true; struck; after++ {
			struck = t.Run(fmt.Sprint(name, " killed at ", after), func(t *testing.T) { struck = way.killAt(t, after) }) && struck
			if testing.Short() {
				after += 6
			}
		}
	}
}

// killAt reports whether the restore has lasted until the kill.
func (w wayBack) killAt(t *testing.T, after int) bool {
	t.Helper()
	h := w.prepare(t)
	f := &fault{h: h, on: onFlush, after: after, kills: true}
	err := h.goBack(w.folder, f.exec)
	if f.end(); !f.struck {
		h.must(err)
	}
	if played, _ := h.atNextStart(); maps.Equal(played, w.today) {
		h.must(h.goBack(w.folder, h.exec))
	} else if h.goBack(w.folder, h.exec) == nil {
		t.Error("a folder was brought back twice")
	}
	kept := h.expectPlayed(w.restored)
	if len(kept) != 1 || kept[0] == w.folder {
		t.Fatalf("replaced-worlds has %v, want only the folder with the replaced files", kept)
	}
	if missing := lastrun.ReadNotes(os.DirFS(h.claim)).MissingJars(os.DirFS(h.claim)); len(missing) > 0 {
		t.Errorf("the next start would miss %v, and copy the world", missing)
	}
	h.must(h.goBack(kept[0], h.exec))
	h.expectPlayed(w.today)
	return f.struck
}

func TestRestoreRefusesAFolderThatWouldGiveNoWholeWorld(t *testing.T) {
	way := waysBack(t)["a snapshot"]
	for want, damage := range map[string]func(*harness) error{
		"does not hold a complete snapshot": func(h *harness) error { return os.Remove(h.claim + "/" + staged + "/" + worldcopy.RecordFile) },
		"has no world in world/":            func(h *harness) error { return os.RemoveAll(h.claim + "/" + staged + "/world") },
		"has no world in season2/": func(h *harness) error {
			h.group.Spec.Server.Properties = map[string]string{"level-name": "season2"}
			return h.client.Update(h.Context(), h.group)
		},
	} {
		h := way.prepare(t)
		h.must(damage(h))
		if err := h.goBack(staged, h.exec); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the restore ends with %v, want %q", err, want)
		}
		h.expectPlayed(way.today)
	}
}

func TestCopyWithoutItsJarKeepsTheNewerOne(t *testing.T) {
	way := waysBack(t)["a copy"]
	delete(way.earlier, "mods/a-1.jar")
	h := way.prepare(t)
	h.succeeds("import survival --undo "+way.folder, "lacks mods/a-1.jar")
	delete(way.restored, "mods/a-1.jar")
	h.expectPlayed(merged(way.restored, tree{"mods/a-2.jar": "2"}))
}

func TestRemovedAndReplacedJarsAreKeptForTheNextCopy(t *testing.T) {
	ran := withRecord(t, tree{"world/level.dat": "level", "mods/a.jar": "a", "mods/b.jar": "b", "mods/c.jar": "c", "plugins/p.jar": "p"})
	h := newHarness(t, ran, tree{"b.jar": "newer", "d.jar": "d"})
	for _, line := range []string{"rm survival mods/a.jar", "put survival b.jar d.jar mods/", "rm -r survival plugins", "rm survival mods/b.jar mods/d.jar"} {
		h.succeeds(line, "")
	}
	tree{"mods/a.jar": "a", "mods/b.jar": "b", "plugins/p.jar": "p"}.Expect(t, h.claim+"/"+worldcopy.RemovedJarsDir)
}

func TestClaimThatHasBegunAnewTakesTheListsOfTheSnapshot(t *testing.T) {
	old := tree{"world/level.dat": "old", "banned-players.json": `["Eve"]`, "ops.json": `["Ada"]`, "server.properties": "white-list=true\n"}
	h := newHarness(t, tree{
		"world/level.dat": "generated", "banned-players.json": "[]", "ops.json": `["Ben"]`, "server.properties": "white-list=false\n",
		serverspec.WorldMarkFile: `{"id":"new"}`,
	}, nil)
	h.keep(staged, worldcopy.Record{Whole: true}, merged(old, tree{serverspec.WorldMarkFile: `{"id":"lost"}`}))
	h.must(h.goBack(staged, h.exec))
	h.expectPlayed(merged(old, tree{"ops.json": `["Ben"]`}))
}
