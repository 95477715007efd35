// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	serveVariable = "SPAWNERY_TEST_SERVE_FILES"
	replaced      = datadir.ReplacedDir + "/2027-01-01-000000"
	installed     = "what is installed"
)

func newClock() *clocktesting.FakeClock {
	return clocktesting.NewFakeClock(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))
}

// TestMain lets a test run the server as a process that it can kill.
func TestMain(m *testing.M) {
	if os.Getenv(serveVariable) != "" {
		Serve(context.Background(), Config{In: os.Stdin, Out: os.Stdout, Err: os.Stderr, Clock: newClock()})
		return
	}
	m.Run()
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func openTree(t *testing.T, tree filetree.Tree) *files.Dir {
	t.Helper()
	dir, err := files.Open(tree.Write(t, t.TempDir()))
	must(t, err)
	t.Cleanup(dir.Close)
	return dir
}

func worldOf(content string, folders ...string) filetree.Tree {
	tree := filetree.Tree{}
	for _, folder := range folders {
		tree[folder+"/level.dat"] = content
		for i := range 5 {
			tree[fmt.Sprintf("%s/region/%s.%d.mca", folder, content, i)] = strings.Repeat(content, 20_000)
		}
	}
	return tree
}

// newWorld has no End, so the old one must go without being replaced.
func newWorld() filetree.Tree { return worldOf("new", "world", "world_nether") }

func beforeImport() filetree.Tree {
	tree := worldOf("old", datadir.WorldFolders("world")...)
	tree[serverspec.SoftwareFile] = installed
	return tree
}

func afterImport() filetree.Tree {
	tree := worldOf("old", datadir.WorldFolders(replaced+"/world")...)
	maps.Copy(tree, newWorld())
	tree[serverspec.SoftwareFile] = installed
	return tree
}

// importInput returns all that the plugin sends.
func importInput(t *testing.T, dir *files.Dir, sources ...files.Entry) *bytes.Buffer {
	t.Helper()
	var input bytes.Buffer
	packer := files.NewPacker(&input)
	request := files.Request{Operation: files.Import, Mount: dir.Root.Name(), Sources: sources}
	must(t, files.NewStream(nil, &input).Send(request), openTree(t, newWorld()).Pack(packer, ".", "."), packer.Close())
	return &input
}

func TestKilledImportLeavesTheWholeOldOrTheWholeNewWorld(t *testing.T) {
	outcomes := map[string]int{}
	for trial := range 20 {
		dir := openTree(t, beforeImport())
		input := importInput(t, dir).Bytes()
		server := exec.CommandContext(t.Context(), os.Args[0])
		server.Env = append(os.Environ(), serveVariable+"=1")
		stdin, err := server.StdinPipe()
		must(t, err, server.Start())
		if trial%2 == 0 {
			input = input[:rand.N(len(input))]
		}
		_, err = stdin.Write(input)
		// The swap is short, so half of the trials aim at it.
		for deadline := time.Now().Add(time.Minute); trial%2 == 1 && !dir.Exists(datadir.ImportPlan) && !dir.Exists(replaced+"/world") && time.Now().Before(deadline); {
			time.Sleep(50 * time.Microsecond)
		}
		time.Sleep(rand.N(3 * time.Millisecond))
		must(t, err, server.Process.Kill())
		_ = server.Wait()

		outcome, want := "undone", beforeImport()
		if trial%2 == 1 {
			outcome, want = fmt.Sprint("finished, killed during the swap: ", dir.Exists(datadir.ImportPlan)), afterImport()
		}
		must(t, Settle(t.Context(), dir.Root.Name()))
		want.Expect(t, dir.Root.Name())
		outcomes[outcome]++
	}
	t.Log(outcomes)
}

func TestSwapIsFinishedAfterEachOfItsSteps(t *testing.T) {
	const plots = "dimensions/minecraft/plots"
	for _, from := range []string{receivedDir, datadir.ReplacedDir + "/earlier"} {
		for done, all := 0, 1; done <= all; done++ {
			before, after := beforeImport(), afterImport()
			before["world/"+plots+"/a"], after["world/"+plots+"/a"] = "kept", "kept"
			dir := openTree(t, before)
			newWorld().Write(t, filepath.Join(dir.Root.Name(), from))
			r := (&server{dir: dir, clock: newClock(), messages: json.NewEncoder(io.Discard)}).newReplacement(from+"/world", "world")
			r.keep = []string{plots}
			plan, err := r.plan()
			all = len(plan)
			must(t, err, dir.MakeFolder(datadir.ImportDir), plan.commit(t.Context(), dir))
			for _, step := range plan[:done] {
				must(t, step.run(dir))
			}
			must(t, Settle(t.Context(), dir.Root.Name()))
			after.Expect(t, dir.Root.Name())
		}
	}
}

func TestPlanOfTheFirstFormatIsFinishedAfterEachOfItsRenames(t *testing.T) {
	const received, placing = ".spawnery-import/received", ".spawnery-import/placing"
	renames := [][2]string{
		{"world", replaced + "/world"},
		{"world_nether", replaced + "/world_nether"},
		{"world_the_end", replaced + "/world_the_end"},
		{received, placing},
		{placing + "/world", "world"},
		{placing + "/world_nether", "world_nether"},
	}
	for done := range len(renames) + 1 {
		before := beforeImport()
		before[".spawnery-import/plan.json"] = `{"world":"world","replaced":"` + replaced + `"}`
		dir := openTree(t, before)
		newWorld().Write(t, filepath.Join(dir.Root.Name(), received))
		must(t, dir.MakeFolder(replaced))
		for _, rename := range renames[:done] {
			must(t, dir.Root.Rename(rename[0], rename[1]))
		}
		must(t, Settle(t.Context(), dir.Root.Name()))
		afterImport().Expect(t, dir.Root.Name())
	}
}

func expectRefusal(t *testing.T, dir *files.Dir, input *bytes.Buffer, want string) {
	t.Helper()
	var out, messages bytes.Buffer
	Serve(t.Context(), Config{In: input, Out: &out, Err: &messages, Clock: newClock()})
	if !strings.Contains(messages.String(), want) || out.Len() > 0 {
		t.Errorf("the answer is %q with the messages %s; want only %q", &out, &messages, want)
	}
	beforeImport().Expect(t, dir.Root.Name())
}

func TestWorldThatCannotFitIsRefusedBeforeItIsSent(t *testing.T) {
	dir := openTree(t, beforeImport())
	expectRefusal(t, dir, importInput(t, dir, files.Entry{Size: 1 << 60}), "needs 1.0 EiB in addition to the space that the old world uses")
}

func TestDryRunChangesNothing(t *testing.T) {
	dir := openTree(t, beforeImport())
	for _, operation := range []files.Operation{files.Put, files.Remove, files.Import} {
		var input, out, messages bytes.Buffer
		place := files.Place{Mount: dir.Root.Name(), ReadOnly: "read-only", InUse: "in use"}
		must(t, files.NewStream(nil, &input).Send(files.Request{Place: place, Operation: operation, Paths: []string{"world"}, Folder: true, DryRun: true}))
		if Serve(t.Context(), Config{In: &input, Out: &out, Err: &messages, Clock: newClock()}); out.String() != "{}\n" || messages.Len() > 0 {
			t.Errorf("%s answers %q with the messages %s", operation, &out, &messages)
		}
		beforeImport().Expect(t, dir.Root.Name())
	}
}

func TestImportIsRefusedDuringAnExport(t *testing.T) {
	dir := openTree(t, beforeImport())
	unlock, err := volume.Lock(dir.Root, unix.LOCK_SH)
	must(t, err)
	defer unlock()
	expectRefusal(t, dir, importInput(t, dir), volume.ErrBusy.Error())
}
