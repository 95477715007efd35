// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"bytes"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// request returns the messages of one request.
func request(t *testing.T, dir *files.Dir, r files.Request) string {
	t.Helper()
	var input, out, messages bytes.Buffer
	r.Mount = dir.Root.Name()
	must(t, files.NewStream(nil, &input).Send(r))
	Serve(t.Context(), Config{In: &input, Out: &out, Err: &messages, Clock: newClock()})
	return messages.String()
}

// played returns the files outside of the folders of replaced worlds, without the mark, which each swap renews.
func played(t *testing.T, dir *files.Dir) filetree.Tree {
	t.Helper()
	tree := filetree.Read(t, dir.FS())
	maps.DeleteFunc(tree, func(name, _ string) bool { return worldcopy.IsReserved(name) || name == serverspec.WorldMarkFile })
	return tree
}

// updatedClaim returns a claim after an update, and its files from before and after that.
func updatedClaim(t *testing.T) (*files.Dir, filetree.Tree, filetree.Tree) {
	t.Helper()
	before, after := worldOf("old", "world", "plugins/Plots/plots"), worldOf("new", "world", "world_nether", "plugins/Plots/plots")
	before[serverspec.SoftwareFile], after[serverspec.SoftwareFile], after[serverspec.NotesFile] = "old software", "new software", "{}"
	dir := openTree(t, after)
	before.Write(t, dir.Root.Name()+"/"+serverspec.CopyDir)
	record := worldcopy.Record{Paths: []string{"plugins/Plots/plots", "world"}, Version: "1.21.4"}
	must(t, record.Write(dir.Root, serverspec.CopyDir+"/"+worldcopy.RecordFile))
	return dir, before, after
}

func TestGoingBackSwapsAllWorldsAndCanBeUndone(t *testing.T) {
	dir, before, after := updatedClaim(t)
	for _, step := range []struct {
		folder string
		want   filetree.Tree
	}{{serverspec.CopyDir, before}, {replaced, after}} {
		if messages := request(t, dir, files.Request{Operation: files.Import, Replaced: step.folder}); messages != "" {
			t.Fatal(messages)
		}
		if got := played(t, dir); !maps.Equal(got, step.want) || dir.Exists(step.folder) {
			t.Fatalf("after going back to %s, the claim has %v", step.folder, slices.Sorted(maps.Keys(filetree.Read(t, dir.FS()))))
		}
		if left := worldcopy.List(dir.FS()); len(left) > 0 {
			t.Errorf("a later update could prune %v", left)
		}
	}
}

func TestGoingBackNamesAnOlderCopy(t *testing.T) {
	const older = serverspec.CopyDir + "-1"
	for folder, want := range map[string]bool{serverspec.CopyDir: true, older: false} {
		dir, before, _ := updatedClaim(t)
		before.Write(t, dir.Root.Name()+"/"+older)
		for name, serial := range map[string]int64{older: 1, serverspec.CopyDir: 2} {
			must(t, worldcopy.Record{Paths: []string{"plugins/Plots/plots", "world"}, Serial: serial}.Write(dir.Root, name+"/"+worldcopy.RecordFile))
		}
		messages := request(t, dir, files.Request{Operation: files.Import, Replaced: folder})
		if strings.Contains(messages, "1970-01-01 00:00:01 UTC is in "+older) != want || !strings.Contains(messages, "now as it was before") || dir.Exists(folder) {
			t.Errorf("going back to %s prints %q, want the older copy: %t", folder, messages, want)
		}
	}
}

func TestGoingBackIsRefusedIfItCouldNotWork(t *testing.T) {
	for want, test := range map[string]struct {
		files.Request

		damage func(*files.Dir) error
	}{
		"set VERSION to 1.21.4 first": {Request: files.Request{Version: "26.3"}},
		"cannot load":                 {Request: files.Request{Version: "1.20.1"}},
		"omit --into":                 {Request: files.Request{Paths: []string{"world"}}},
		"is in use":                   {Request: files.Request{Place: files.Place{InUse: "Stop it."}}},
		"have been removed": {damage: func(dir *files.Dir) error {
			return worldcopy.Record{Paths: []string{"gone"}}.Write(dir.Root, serverspec.CopyDir+"/"+worldcopy.RecordFile)
		}},
	} {
		dir, _, after := updatedClaim(t)
		if test.damage != nil {
			must(t, test.damage(dir))
		}
		test.Operation, test.Replaced = files.Import, serverspec.CopyDir
		if messages := request(t, dir, test.Request); !strings.Contains(messages, want) || !maps.Equal(played(t, dir), after) {
			t.Errorf("the messages are %s, want %q and no change", messages, want)
		}
	}
}

func TestRemovedModIsNotedForTheNextStart(t *testing.T) {
	for _, removed := range []string{"mods/create.jar", "mods"} {
		dir := openTree(t, filetree.Tree{serverspec.WorldMarkFile: "{}", "mods/create.jar": "jar", "mods/notes.txt": "text"})
		removal := files.Request{Operation: files.Remove, Paths: []string{"mods/notes.txt"}, Folder: true, InUse: "Add --restart."}
		if messages := request(t, dir, removal); messages != "" {
			t.Errorf("a file that is no mod is not removed: %s", messages)
		}
		removal.Paths = []string{removed}
		if messages := request(t, dir, removal); !strings.Contains(messages, "could erase the blocks and items of that mod. Add --restart.") {
			t.Errorf("%s is removed from a running game: %s", removed, messages)
		}
		removal.InUse = ""
		request(t, dir, removal)
		if missing := lastrun.ReadNotes(os.DirFS(dir.Root.Name())).MissingJars(dir.FS()); !slices.Equal(missing, []string{"mods/create.jar"}) {
			t.Errorf("after the removal of %s, the next start misses %v", removed, missing)
		}
	}
}
