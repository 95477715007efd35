// SPDX-License-Identifier: Apache-2.0

package files

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

const (
	adaID        = "11111111-1111-4111-8111-111111111111"
	adaData      = "world/playerdata/" + adaID + ".dat"
	adaStats     = "world/stats/" + adaID + ".json"
	adaProgress  = "world/advancements/" + adaID + ".json"
	nobodyOnline = "There are 1 of a max of 20 players online: Ben (22222222-2222-4222-8222-222222222222)"
	adaOnline    = "There are 1 of a max of 20 players online: Ada2 (" + adaID + ")"
)

// restorer runs the flags of PutBack against the real file server.
type restorer struct {
	*harness

	before, snapshot tree
	version          string
	// answer is the game's answer to its nth question. The game is silent if it is empty.
	answer    func(n int) string
	questions int
	// onFetch may be nil. unasked also go into the archive.
	onFetch func()
	unasked tree
	fetches int
	// agentOf070 makes the agent refuse the operation.
	agentOf070 bool
}

func newRestorer(t *testing.T, onClaim, snapshot tree) *restorer {
	t.Helper()
	before := tree{"world/level.dat": filetree.Level("1.21.4"), "usercache.json": `[{"name":"Ada","uuid":"` + adaID + `"}]`}
	maps.Copy(before, onClaim)
	return &restorer{harness: newHarness(t, before, nil), before: before, snapshot: snapshot, answer: func(int) string { return nobodyOnline }}
}

func (r *restorer) execWithGame(ctx context.Context, process podexec.Process) error {
	if process.Command[1] == admin.AgentCommand {
		r.questions++
		response := admin.Response{Answer: r.answer(r.questions)}
		if response.Answer == "" {
			response.Error = "RCON is off"
		}
		return json.NewEncoder(process.Stdout).Encode(response)
	}
	if r.agentOf070 && process.Container == naming.ContainerAgent && process.Stdin != nil {
		rest := bufio.NewReader(process.Stdin)
		first, _ := rest.ReadString('\n')
		process.Stdin = io.MultiReader(strings.NewReader(strings.Replace(first, string(files.PutBack), "unknown", 1)), rest)
	}
	return r.exec(ctx, process)
}

func (r *restorer) fetch(_ context.Context, paths []string, archive string) (Snapshot, error) {
	if r.fetches++; r.onFetch != nil {
		r.onFetch()
	}
	sent := maps.Clone(r.snapshot)
	maps.DeleteFunc(sent, func(name, _ string) bool { return !files.Selection{Paths: paths}.Covers(name) })
	maps.Copy(sent, r.unasked)
	dir, err := files.Open(sent.Write(r, r.TempDir()))
	r.must(err)
	defer dir.Close()
	var content bytes.Buffer
	packer := files.NewPacker(&content)
	r.must(dir.Each(".", func(entry files.Entry, content io.Reader) error {
		if entry.Mode.IsDir() && !(files.Selection{Paths: paths}).Covers(entry.Name) {
			return nil
		}
		return packer.Add(entry, content)
	}), packer.Close())
	return Snapshot{Name: "snapshot 4f1c9a2e", Version: r.version}, os.WriteFile(archive, content.Bytes(), 0o600)
}

// restore returns all that the command says.
func (r *restorer) restore(args ...string) string {
	var putBack PutBack
	var said bytes.Buffer
	cmd := &cobra.Command{SilenceUsage: true, SilenceErrors: true, RunE: func(cmd *cobra.Command, args []string) error {
		if err := putBack.Parse(); err != nil {
			return err
		}
		return putBack.Run(cmd.Context(), &cluster.Client{WithWatch: r.client, Namespace: namespace}, args[0], r.fetch)
	}}
	putBack.AddFlags(cmd)
	cmd.SetArgs(args)
	cmd.SetIn(strings.NewReader(""))
	cmd.SetOut(&said)
	cmd.SetErr(&said)
	if err := cmd.ExecuteContext(podexec.WithRunner(r.Context(), r.execWithGame)); err != nil {
		said.WriteString("error: " + err.Error())
	}
	return said.String()
}

// works returns the folder with the replaced files.
func (r *restorer) works(want string, args ...string) string {
	r.Helper()
	said := r.restore(args...)
	kept := regexp.MustCompile(`To go back: kubectl spawnery restore survival-0 --undo (\S+)`).FindStringSubmatch(said)
	if !strings.Contains(said, want) || strings.Contains(said, "error: ") || kept == nil {
		r.Fatalf("%q says %q, want %q and the undo", args, said, want)
	}
	return kept[1]
}

func (r *restorer) refuses(want string, args ...string) {
	r.Helper()
	if said := r.restore(args...); !strings.Contains(said, "error: ") || !strings.Contains(said, want) {
		r.Errorf("%q says %q, want the error %q", args, said, want)
	}
	r.before.Expect(r, r.claim)
}

// expect compares the claim with its first state. An empty content means that a file is gone.
func (r *restorer) expect(changes tree, kept string, replaced tree) {
	r.Helper()
	want := maps.Clone(r.before)
	maps.Copy(want, changes)
	maps.DeleteFunc(want, func(_, content string) bool { return content == "" })
	for name, content := range replaced {
		want[kept+"/"+name] = content
	}
	record, err := os.ReadFile(filepath.Join(r.claim, kept, ".spawnery-kept"))
	r.must(err)
	want[kept+"/.spawnery-kept"] = string(record)
	want.Expect(r, r.claim)
}

func TestOfflinePlayerComesBackBesideTheGame(t *testing.T) {
	for name, agentOf070 := range map[string]bool{"with a current agent": false, "with an agent of 0.7.0": true} {
		t.Run(name, func(t *testing.T) {
			r := newRestorer(t, tree{adaData: "robbed", adaStats: "today", "world/playerdata/ben.dat": "today"},
				tree{adaData: "diamonds", adaProgress: "yesterday", "world/playerdata/ben.dat": "yesterday"})
			r.agentOf070 = agentOf070
			r.startWorld()
			kept := r.works("Restored the files of Ada ("+adaID+") in survival-0 from snapshot 4f1c9a2e.", "survival", "--player", "ada")
			r.expect(tree{adaData: "diamonds", adaProgress: "yesterday"}, kept, tree{adaData: "robbed"})

			again := r.works("Restored the files of Ada", "survival-0", "--undo", kept)
			r.expect(nil, again, tree{adaData: "diamonds", adaProgress: "yesterday"})
			r.succeeds("rm -r survival-0 "+again, "Removed")
			if r.refuses("already been brought back", "survival", "--undo", kept); !r.worldRuns() || r.fetches != 1 {
				t.Errorf("the world runs: %t, fetches: %d", r.worldRuns(), r.fetches)
			}
		})
	}
}

func TestPlayerWhoMayBeOnlineIsNotRestored(t *testing.T) {
	for name, test := range map[string]struct {
		answers []string
		want    string
	}{
		"online under another name": {[]string{adaOnline}, "Ada is online"},
		"listed without a UUID":     {[]string{"There are 1/20 players online: Ada"}, "kubectl spawnery kick Ada"},
		"a silent game":             {[]string{""}, "did not say whether Ada is online: RCON is off"},
		"the list of a plugin":      {[]string{"Nobody is here", "Nobody is here"}, "did not say"},
		"a login during the fetch":  {[]string{nobodyOnline, adaOnline}, "Ada is online"},
		"silence after the fetch":   {[]string{nobodyOnline, ""}, "did not say"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRestorer(t, tree{adaData: "today"}, tree{adaData: "yesterday"})
			r.answer = func(n int) string { return test.answers[n-1] }
			r.startWorld()
			r.refuses(test.want, "survival", "--player", "Ada")
		})
	}
}

func TestLoginDuringTheWriteIsReportedAndLosesNothing(t *testing.T) {
	for name, test := range map[string]struct{ answer, saved, want string }{
		"the player stays":     {adaOnline, "", "joined during the restore"},
		"the game goes silent": {"", "", "did not say whether"},
		"the player has left":  {nobodyOnline, "saved at the logout", "the game has overwritten"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRestorer(t, tree{adaData: "today"}, tree{adaData: "yesterday"})
			r.answer = func(n int) string {
				if n < 3 {
					return nobodyOnline
				} else if test.saved != "" {
					tree{adaData: test.saved}.Write(t, r.claim)
				}
				return test.answer
			}
			r.startWorld()
			said := r.restore("survival", "--player", "Ada")
			kept := regexp.MustCompile(`(?s)--undo (\S+).*error: .*` + test.want).FindStringSubmatch(said)
			if kept == nil || strings.Contains(said, "Restored") {
				t.Fatalf("the command says %q, want the undo and the error %q", said, test.want)
			}
			r.expect(tree{adaData: cmp.Or(test.saved, "yesterday")}, kept[1], tree{adaData: "today"})
		})
	}
}

func TestRunningGameKeepsEverythingButThePlayersOwnFiles(t *testing.T) {
	const region = "world/region/r.0.0.mca"
	r := newRestorer(t, tree{adaData: "today", adaStats: filetree.LinkTo + "../level.dat", region: "today"}, tree{adaData: "yesterday", region: "yesterday"})
	r.onFetch = func() { r.startWorld() }
	r.refuses("only a player's files", "survival", "--region", "0,0")
	r.onFetch = nil
	r.refuses("add --restart", "survival", "--path", "world/region")
	r.unasked = tree{region: "smuggled"}
	r.refuses(region+" is not among the files", "survival", "--player", "Ada")
	r.unasked = tree{adaStats: "through the link"}
	r.refuses("world/level.dat was not changed", "survival", "--player", "Ada")
}

func TestRegionComesBackAsItWas(t *testing.T) {
	for flags, dimension := range map[string]string{
		"--region=-1,2": "world", "--region-at=-1,1100 --dimension=the_nether": "world_nether/DIM-1", "--region=-1,2 --dimension=a:b": "world/dimensions/a/b",
	} {
		t.Run(flags, func(t *testing.T) {
			in := func(files tree) tree {
				moved := tree{}
				for name, content := range files {
					moved[dimension+"/"+name] = content
				}
				return moved
			}
			r := newRestorer(t, in(tree{"region/r.-1.2.mca": "griefed", "region/c.-1.64.mcc": "new", "poi/r.-1.2.mca": "new", "region/r.0.0.mca": "today"}),
				in(tree{"region/r.-1.2.mca": "castle", "region/c.-2.64.mcc": "books", "entities/r.-1.2.mca": "cows", "region/r.0.0.mca": "yesterday"}))
			restored := in(tree{"region/r.-1.2.mca": "castle", "region/c.-2.64.mcc": "books", "entities/r.-1.2.mca": "cows"})
			kept := r.works("r.-1.2 (blocks -512,1024 to -1,1535)", append(strings.Fields(flags), "survival")...)
			changes := in(tree{"region/c.-1.64.mcc": "", "poi/r.-1.2.mca": ""})
			maps.Copy(changes, restored)
			r.expect(changes, kept, in(tree{"region/r.-1.2.mca": "griefed", "region/c.-1.64.mcc": "new", "poi/r.-1.2.mca": "new"}))
			r.fails("import survival --undo "+kept, "is not a world that an import")
			r.expect(nil, r.works("Restored", "survival", "--undo", kept), restored)
		})
	}
}

func TestFolderIsReplacedWhileTheWorldIsStopped(t *testing.T) {
	const shop = "plugins/My [Shop]*"
	r := newRestorer(t, tree{shop + "/db": "broken", shop + "/db-wal": "stale", "plugins/My S/db": "today"},
		tree{shop + "/db": "good", shop + "/a/link": filetree.LinkTo + "../db", "plugins/My S/db": "yesterday", "ops.json": "[]"})
	r.startWorld()
	stayStopped := func(ctx context.Context, c client.WithWatch, o client.Object, _ ...client.DeleteOption) error {
		if _, isServer := o.(*v1alpha1.Server); isServer {
			r.before.Expect(t, r.claim)
			// No manager would start the world again.
			err := c.Get(ctx, client.ObjectKeyFromObject(r.group), r.group)
			r.group.Spec.StoppedOrdinals = []int32{0}
			return errors.Join(err, c.Update(ctx, r.group), c.Delete(ctx, o))
		}
		return c.Delete(ctx, o)
	}
	r.client = interceptor.NewClient(r.client, interceptor.Funcs{Delete: stayStopped})
	if r.refuses("the snapshot has no plugins/Typo", "survival", "--path", shop, "--path", "plugins/Typo", "--restart", "--yes"); !r.worldRuns() {
		t.Error("the world was stopped in vain")
	}
	kept := r.works("Stopping survival-0", "survival", "--path", "/data/"+shop+"/", "--path", shop+"/db", "--path", "ops.json", "--restart", "--yes")
	r.expect(tree{shop + "/db": "good", shop + "/db-wal": "", shop + "/a/link": filetree.LinkTo + "../db", "ops.json": "[]"},
		kept, tree{shop + "/db": "broken", shop + "/db-wal": "stale"})
}

func TestRestoreOfAPartRefuses(t *testing.T) {
	r := newRestorer(t, tree{adaData: "today", "world/region/r.0.0.mca": "today", "out": filetree.LinkTo + ".."},
		tree{adaStats: "yesterday", "world/poi/r.0.0.mca": "yesterday", "world/data/a": "yesterday"})
	for line, want := range map[string]string{
		"--player=Ada": "the snapshot has no " + adaData, "--player=Eve": `no player named "Eve"`, "--player=": "is empty",
		"--region=0,0": "the snapshot has no world/region/r.0.0.mca", "--region=1,64,2": "without the height", "--region=0,0 --dimension=x": "no dimension",
		"--path=": "whole main world", "--path=world": "whole main world", "--path=../a": "outside", "--path=out/a": "outside",
		"--path=replaced-worlds": "cannot be replaced", "--undo=world": "does not hold", "--path=a --player=Ada": "cannot be combined",
		"--path=a --dimension=the_end": "needs --region", strings.Repeat("--region=0,0 ", 11): "at most",
	} {
		r.refuses(want, append(strings.Fields(line), "survival")...)
	}
	r.version = "1.21.8"
	r.refuses("cannot load", "survival", "--path=world/data")
	r.before["world/level.dat"] = filetree.Level("26.1")
	tree{"world/level.dat": r.before["world/level.dat"]}.Write(t, r.claim)
	r.refuses("in other folders", "survival", "--path=world/data")
}

func TestUndoRefusesIfAKeptFileIsGone(t *testing.T) {
	r := newRestorer(t, tree{"a": "today"}, tree{"a": "yesterday"})
	kept := r.works("Restored a", "survival", "--path=a")
	r.succeeds("rm survival "+kept+"/a", "Removed")
	r.before = filetree.Read(t, os.DirFS(r.claim))
	r.refuses("a has been removed", "survival", "--undo", kept)
}

func TestInterruptedRestoreChangesNothing(t *testing.T) {
	large := strings.Repeat("x", 1<<20)
	for _, flag := range []string{"--player=Ada", "--path=world/playerdata"} {
		r := newRestorer(t, tree{adaData: "today"}, tree{adaData: large})
		r.cutAfter = int64(len(large) / 2)
		r.refuses("repeat the command", "survival", flag)
	}
}

func TestWorldMovesToAnotherClaimAsTheManualSays(t *testing.T) {
	moved := tree{"world/level.dat": "old", "world/region/r.0.0.mca": "castle", "plugins/a/link": filetree.LinkTo + "/data/b", "ops.json": "[1]"}
	h := newHarness(t, moved, nil)
	h.succeeds("get survival / survival.tar --tar", "Copied")
	h.claim = tree{"world/level.dat": "generated", "world/region/r.5.5.mca": "generated", "ops.json": "[]"}.Write(t, t.TempDir())
	h.succeeds("put survival survival.tar / --tar --replace-worlds", "Copied")
	h.succeeds("rm -r survival replaced-worlds", "Removed")
	moved.Expect(t, h.claim)
}

func TestFilesThatBelongTogetherComeBackTogether(t *testing.T) {
	const db, armor, pets = "plugins/Blocks/a.db", "world/playerdata/" + adaID + ".cosarmor", "world/playerdata/" + adaID + ".pets"
	database := [2]tree{{db: "today", db + "-wal": "today", db + "-shm": "today"}, {db: "old", db + "-wal": "old", db + "-journal": "old"}}
	for flag, states := range map[string][2]tree{
		"--path=" + db: database, "--path=" + db + "-wal": database,
		"--player=Ada": {{adaData: "today", armor: "today"}, {adaData: "old", pets: "old"}},
	} {
		t.Run(flag, func(t *testing.T) {
			today, old := states[0], states[1]
			r := newRestorer(t, merged(today, tree{db + "2": "today"}), merged(old, tree{db + "2": "old"}))
			changes := tree{}
			for name := range today {
				changes[name] = ""
			}
			kept := r.works("Restored", "survival", flag)
			r.expect(merged(changes, old), kept, today)
			r.expect(nil, r.works("Restored", "survival", "--undo", kept), old)
		})
	}
}
