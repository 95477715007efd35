// SPDX-License-Identifier: Apache-2.0

package files

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/pkg/sftp"

	"github.com/spawnery/spawnery-operator/internal/agent/fileserver"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

var seeds = flag.Int("seeds", 12, "how many random sequences of file commands to run")

// TestRandomSequences interrupts and repeats put, import, undo and SFTP, and compares the claim with a model
// after each attempt. The name of a subtest is its seed.
func TestRandomSequences(t *testing.T) {
	useMemory(t)
	count := *seeds
	if testing.Short() {
		count = 1
	}
	for seed := range count {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			s := &sequence{Rand: rand.New(rand.NewPCG(uint64(seed), 0))}
			s.model = claimModel{}.with(s.newWorld("world")).with(s.newFiles(pluginFiles...)).with(tree{"bukkit.yml": "paper"})
			s.harness = newHarness(t, s.model.Files, nil)
			s.model.Worlds.Write(t, s.claim)
			for range 12 {
				s.perform(pick(s, s.putFiles, s.putWorld, s.importWorld, s.undo, s.upload, s.upload)())
			}
		})
	}
}

// useMemory moves the temporary folders, because each command flushes the whole file system, which is slow on a busy disk.
func useMemory(t *testing.T) {
	t.Helper()
	if memory, err := os.MkdirTemp("/dev/shm", "files"); err == nil { //nolint:usetesting // t.TempDir cannot choose the file system.
		t.Setenv("GOTMPDIR", memory)
		t.Cleanup(func() { _ = os.RemoveAll(memory) })
	}
}

var pluginFiles = []string{"plugins/a.jar", "plugins/b.jar", "ops.json"}

// claimModel is a claim without Spawnery's own files.
type claimModel struct {
	Files, Worlds tree
	// Replaced has the content of each folder in replaced-worlds.
	Replaced []tree
}

// worldOf returns "" for a file outside the worlds.
func worldOf(name string) string {
	for _, world := range []string{"world", "arena"} {
		if strings.HasPrefix(name, world) {
			return world
		}
	}
	return ""
}

func (m claimModel) with(more tree) claimModel {
	next := claimModel{tree{}, tree{}, slices.Clone(m.Replaced)}
	for _, part := range []tree{m.Files, m.Worlds, more} {
		for name, content := range part {
			if worldOf(name) == "" {
				next.Files[name] = content
			} else {
				next.Worlds[name] = content
			}
		}
	}
	return next
}

func (m claimModel) world(world string) tree {
	found := maps.Clone(m.Worlds)
	maps.DeleteFunc(found, func(name, _ string) bool { return worldOf(name) != world })
	return found
}

func (m claimModel) replacing(world string, content tree) claimModel {
	next := m.with(nil)
	if old := m.world(world); len(old) > 0 {
		next.Replaced = append(next.Replaced, old)
	}
	maps.DeleteFunc(next.Worlds, func(name, _ string) bool { return worldOf(name) == world })
	return next.with(content)
}

// partly returns what an interruption may leave: each file, and the worlds as a whole, as in m or as in next.
func (m claimModel) partly(next, got claimModel) claimModel {
	want := m.with(nil)
	if maps.Equal(got.Worlds, next.Worlds) && len(got.Replaced) == len(next.Replaced) {
		want.Worlds, want.Replaced = next.Worlds, next.Replaced
	}
	for name, content := range next.Files {
		if got.Files[name] == content {
			want.Files[name] = content
		}
	}
	return want
}

type sequence struct {
	*harness
	*rand.Rand

	model claimModel
	// replaced has the folders in replaced-worlds by name.
	replaced map[string]tree
	serial   int
}

// operation can be attempted several times.
type operation struct {
	name string
	// events says roughly how many of each kind an attempt has.
	events map[event]int
	run    func(*fault) error
	// result returns the model after a success.
	result func() claimModel
}

// errRefused is a correct answer that must change nothing.
var errRefused = errors.New("refused")

func pick[T any](s *sequence, choices ...T) T { return choices[s.IntN(len(choices))] }

// perform repeats an operation until it succeeds, or the owner gives up.
func (s *sequence) perform(op operation) {
	for {
		f := &fault{h: s.harness}
		if s.IntN(4) > 0 {
			f.on = pick(s, slices.Sorted(maps.Keys(op.events))...)
			f.after, f.kills = s.IntN(op.events[f.on]), s.IntN(3) > 0
		}
		want := op.result()
		err := op.run(f)
		f.end()
		s.Logf("%s; fault on %q, kills %t, struck %t: %v", op.name, f.on, f.kills, f.struck, err)
		got := s.observe()
		switch {
		case errors.Is(err, errRefused):
			want = s.model
		case err != nil && f.struck:
			want = s.model.partly(want, got)
		default:
			s.must(err)
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), cmpopts.SortSlices(func(a, b tree) bool { return fmt.Sprint(a) < fmt.Sprint(b) })); diff != "" {
			s.Fatalf("the claim differs from the model (-want +got):\n%s", diff)
		}
		if s.model = want; err == nil || s.IntN(5) == 0 {
			return
		}
	}
}

// observe returns what a game would start on. It settles a copy, so that the next command meets the leftovers.
func (s *sequence) observe() claimModel {
	started, visible := s.claim+"-started", tree{}
	s.must(os.RemoveAll(started), os.CopyFS(started, os.DirFS(s.claim)), fileserver.Settle(s.Context(), started))
	s.replaced = map[string]tree{}
	for name, content := range filetree.Read(s, os.DirFS(started)) {
		switch parts := strings.SplitN(name, "/", 3); {
		case strings.Contains(name, serverspec.InternalFileMarker):
		case parts[0] != "replaced-worlds":
			visible[name] = content
		case s.replaced[parts[1]] == nil:
			s.replaced[parts[1]] = tree{parts[2]: content}
		default:
			s.replaced[parts[1]][parts[2]] = content
		}
	}
	return claimModel{Replaced: slices.Collect(maps.Values(s.replaced))}.with(visible)
}

// newFiles returns the first file and some of the others. No two files have the same content.
func (s *sequence) newFiles(names ...string) tree {
	created := tree{}
	for i, name := range names {
		if s.serial++; i == 0 || s.IntN(2) == 0 {
			created[name] = strings.Repeat(fmt.Sprintf("%04d ", s.serial), 1+s.IntN(300))
		}
	}
	return created
}

func (s *sequence) newWorld(name string) tree {
	world := s.newFiles(name+"/region/r.0.0.mca", name+"/region/r.0.1.mca", name+"/poi/r.0.0.mca")
	world[name+"/level.dat"] = filetree.Level("1.21." + strconv.Itoa(s.serial))
	if s.IntN(2) == 0 {
		maps.Copy(world, s.newFiles(name+"_nether/DIM-1/region/r.0.0.mca"))
		world[name+"_nether/level.dat"] = world[name+"/level.dat"]
	}
	return world
}

// local writes files to a new folder on the owner's machine.
func (s *sequence) local(content tree) string {
	return content.Write(s, "local"+strconv.Itoa(s.serial))
}

func (s *sequence) command(line string, result func() claimModel) operation {
	return operation{line, map[event]int{onRead: 24, onAnswer: 4, onFlush: 8}, func(f *fault) error {
		cmd := newCommand(cluster.Through(&cluster.Client{WithWatch: s.client, Namespace: namespace}), func(*cluster.Client) podexec.Runner { return f.exec })
		cmd.SetArgs(strings.Fields(line))
		cmd.SetOut(io.Discard)
		cmd.SetErr(io.Discard)
		return cmd.ExecuteContext(s.Context())
	}, result}
}

// putFiles copies single files, or several regions into the main world.
func (s *sequence) putFiles() operation {
	names, folder := pluginFiles, ""
	if s.IntN(2) == 0 {
		names, folder = []string{"world/region/r.0.0.mca", "world/region/r.0.1.mca", "world/region/r.0.2.mca"}, "/world/region"
	}
	content := s.newFiles(names...)
	return s.command(fmt.Sprintf("put survival %s%s/. %[2]s/", s.local(content), folder), func() claimModel { return s.model.with(content) })
}

func (s *sequence) putWorld() operation {
	name := pick(s, "world", "arena")
	world, others := s.newWorld(name), s.newFiles(pluginFiles...)
	line := "put survival " + others.Write(s, s.local(world)) + "/. /"
	if len(s.model.world(name)) > 0 {
		line += " --replace-worlds"
	}
	return s.command(line, func() claimModel {
		if maps.Equal(s.model.world(name), world) {
			return s.model.with(others)
		}
		return s.model.replacing(name, world).with(others)
	})
}

func (s *sequence) importWorld() operation {
	name := pick(s, "world", "arena")
	world := s.newWorld(name)
	return s.command("import survival "+s.local(world)+" --into "+name, func() claimModel { return s.model.replacing(name, world) })
}

func (s *sequence) undo() operation {
	if len(s.model.Replaced) == 0 {
		return s.importWorld()
	}
	at := s.IntN(len(s.model.Replaced))
	old, folders := s.model.Replaced[at], slices.Sorted(maps.Keys(s.replaced))
	folder := folders[slices.IndexFunc(folders, func(folder string) bool { return maps.Equal(s.replaced[folder], old) })]
	name := worldOf(slices.Sorted(maps.Keys(old))[0])
	undone := s.model.replacing(name, old)
	undone.Replaced = slices.Delete(undone.Replaced, at, at+1)
	op := s.command("import survival --undo replaced-worlds/"+folder+" --into "+name, func() claimModel { return undone })
	run := op.run
	op.run = func(f *fault) error {
		err := run(f)
		if s.replaced[folder] == nil && strings.Contains(fmt.Sprint(err), "already been brought back") {
			return nil
		}
		return err
	}
	return op
}

// upload sends one file through SFTP. Once the server has confirmed an OPEN, later attempts may resume.
func (s *sequence) upload() operation {
	name := pick(s, append([]string{"world/region/r.0.0.mca", "world/region/r.0.1.mca"}, pluginFiles...)...)
	content, opened := s.newFiles(name), false
	begin := func(client *sftp.Client, name, content string) error {
		file, err := client.OpenFile(name, overwrite)
		if err != nil {
			return err
		}
		opened = true
		_, err = io.WriteString(file, content)
		return errors.Join(err, file.Close())
	}
	return operation{"upload " + name, map[event]int{onAnswer: 7}, func(f *fault) error {
		send := begin
		if opened {
			send = pick(s, begin, resumeByName, resumeByHandle)
		}
		err := s.overSFTP(f, func(client *sftp.Client) error { return send(client, name, content[name]) })
		if strings.Contains(fmt.Sprint(err), "upload the whole file again") {
			return errRefused
		}
		return err
	}, func() claimModel { return s.model.with(content) }}
}

// overSFTP leaves out SSH. The client waits for each answer, so the server is idle when a fault strikes.
func (s *sequence) overSFTP(f *fault, work func(*sftp.Client) error) error {
	stdin, toPod := io.Pipe()
	fromPod, stdout := io.Pipe()
	defer func() { _ = toPod.Close() }()
	go func() {
		_ = stdout.CloseWithError(f.exec(s.Context(), podexec.Process{Command: []string{"/agent", files.CommandServe}, Stdin: stdin, Stdout: stdout, Stderr: io.Discard}))
	}()
	s.must(files.Stream{Writer: toPod}.Send(files.Request{Operation: files.SFTP}))
	client, err := sftp.NewClientPipe(fromPod, toPod, sftp.MaxPacket(400))
	if err != nil {
		return err
	}
	return work(client)
}
