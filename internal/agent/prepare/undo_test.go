// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

const (
	propertiesFile = datadir.PropertiesFile
	// absent is the expected value of a key that the file must not have.
	absent = "(absent)"
)

type keys = map[string]string

// world is a claim that is prepared again and again.
type world struct {
	*testing.T

	cfg prepare.Config
	log strings.Builder
}

func newWorld(t *testing.T, files filetree.Tree) *world {
	t.Helper()
	w := &world{T: t, cfg: newConfig(t)}
	w.cfg.Spec.Ordinal = new(int32(0))
	w.put(files)
	return w
}

func (w *world) path(name string) string { return filepath.Join(w.cfg.Spec.DataDir, name) }
func (w *world) put(files filetree.Tree) { files.Write(w.T, w.cfg.Spec.DataDir) }

// files leaves out what describes the start itself.
func (w *world) files() filetree.Tree {
	files := filetree.Read(w.T, os.DirFS(w.cfg.Spec.DataDir))
	delete(files, serverspec.SoftwareFile)
	return files
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) run(properties keys) error {
	w.cfg.Spec.Properties, w.cfg.TerminationLog = properties, filepath.Join(w.TempDir(), "note")
	logger := funcr.New(func(_, line string) { w.log.WriteString(line) }, funcr.Options{})
	return prepare.Run(logr.NewContext(w.Context(), logger), w.cfg)
}

// start prepares a pod, and returns its note.
func (w *world) start(properties keys) string {
	w.Helper()
	w.must(w.run(properties))
	note, _ := os.ReadFile(w.cfg.TerminationLog)
	return string(note)
}

// edit appends lines to server.properties.
func (w *world) edit(lines string) {
	w.put(filetree.Tree{propertiesFile: read(w.T, w.path(propertiesFile)) + lines + "\n"})
}

func (w *world) overlay(content string) {
	w.cfg.Spec.Overlay = nil
	if content != "" {
		w.cfg.OverlayDir = filetree.Tree{"files/key": content}.Write(w.T, w.TempDir())
		w.cfg.Spec.Overlay = []serverspec.OverlayFile{{Directory: "files", Key: "key", Path: propertiesFile}}
	}
}

func (w *world) expectIn(file string, want keys) {
	w.Helper()
	values := gameconfig.ReadProperties([]byte(read(w.T, w.path(file))))
	for key, value := range want {
		got, found := values[key]
		if !found {
			got = absent
		}
		if got != value {
			w.Errorf("%s is %q, want %q", key, got, value)
		}
	}
}

func (w *world) expect(want keys) { w.Helper(); w.expectIn(propertiesFile, want) }

func TestAnEditAndItsUndoGiveTheSameFiles(t *testing.T) {
	for name, edit := range map[string]func(*serverspec.Spec){
		"a key with a default":     func(s *serverspec.Spec) { s.Properties["white-list"] = "true" },
		"a key of the owner":       func(s *serverspec.Spec) { s.Properties["difficulty"] = "hard" },
		"a key that was empty":     func(s *serverspec.Spec) { s.Properties["level-seed"] = "1" },
		"a new key with escapes":   func(s *serverspec.Spec) { s.Properties["a b="] = " \\§\n🎂" },
		"another value":            func(s *serverspec.Spec) { s.Properties["pvp"] = "true" },
		"no properties":            func(s *serverspec.Spec) { s.Properties = nil },
		"another world":            func(s *serverspec.Spec) { s.Properties["level-name"] = "event" },
		"the EULA":                 func(s *serverspec.Spec) { s.AcceptEULA = !s.AcceptEULA },
		"the port and the players": func(s *serverspec.Spec) { s.Port, s.MaxPlayers = 25585, 3 },
		"offline mode":             func(s *serverspec.Spec) { s.OnlineMode = false },
		"authentication":           func(s *serverspec.Spec) { s.Forwarding = serverspec.ForwardingGame },
		"a modpack":                func(s *serverspec.Spec) { s.Itzg.Pack = true },
		"the management server":    func(s *serverspec.Spec) { s.ManagementDisabled = true },
	} {
		t.Run(name, func(t *testing.T) {
			for _, accepted := range []bool{true, false} {
				w := newWorld(t, filetree.Tree{
					propertiesFile: "# mine\ndifficulty=easy\nlevel-seed=\npvp=true\n", "world/level.dat": "", "bukkit.yml": "settings:\n  connection-throttle: -1\n",
				})
				w.cfg.Spec.AcceptEULA = accepted
				w.start(keys{"pvp": "false"})
				first, want := w.cfg.Spec, w.files()
				w.cfg.Spec.Properties = maps.Clone(first.Properties)
				edit(&w.cfg.Spec)
				w.start(w.cfg.Spec.Properties)
				if maps.Equal(want, w.files()) {
					t.Error("the edit changed no file")
				}
				w.cfg.Spec = first
				if note, diff := w.start(first.Properties), cmp.Diff(want, w.files()); note != "" || diff != "" {
					t.Errorf("note %q, files (-before +after):\n%s", note, diff)
				}
			}
		})
	}
}

func TestAKeyThatLeavesTheSpec(t *testing.T) {
	for name, test := range map[string]struct {
		between func(*world)
		want    string
	}{
		"gets its earlier value":                   {func(*world) {}, "easy"},
		"gets the value before all edits":          {func(w *world) { w.start(keys{"difficulty": "normal"}) }, "easy"},
		"keeps a hand edit":                        {func(w *world) { w.edit("difficulty=normal") }, "normal"},
		"forgets a hand edit that the spec undid":  {func(w *world) { w.edit("difficulty=normal"); w.start(keys{"difficulty": "hard"}) }, "easy"},
		"keeps a hand edit to an older spec value": {func(w *world) { w.start(keys{"difficulty": "normal"}); w.edit("difficulty=hard") }, "hard"},
		"is restored only once":                    {func(w *world) { w.start(nil); w.edit("difficulty=hard") }, "hard"},
		"keeps the value of a new overlay":         {func(w *world) { w.overlay("difficulty=normal") }, "normal"},
		"keeps what a removed overlay wrote": {func(w *world) {
			w.overlay("difficulty=hard")
			w.start(keys{"difficulty": "hard"})
			w.overlay("")
		}, "hard"},
		"keeps the same value in a new file": {func(w *world) { w.put(filetree.Tree{propertiesFile: "difficulty=hard"}) }, "hard"},
		"gets its value in a new file": {func(w *world) {
			w.put(filetree.Tree{propertiesFile: "difficulty=peaceful"})
			w.start(keys{"difficulty": "hard"})
		}, "peaceful"},
		"is not added to a deleted file": {func(w *world) { w.must(os.Remove(w.path(propertiesFile))) }, absent},
		"is restored after an upload to the running game": {func(w *world) {
			merged, _, err := gameconfig.ReapplyProperties(w.cfg.Spec, nil, []byte(w.files()[propertiesFile]), []byte("pvp=false"))
			w.must(err)
			w.put(filetree.Tree{propertiesFile: string(merged)})
		}, "easy"},
		"is restored in a copy of the claim": {func(w *world) { w.cfg.Spec.DataDir = w.files().Write(w.T, w.TempDir()) }, "easy"},
		"is restored after a failed merge": {func(w *world) {
			w.overlay("max-players=7")
			if w.run(keys{"difficulty": "normal"}) == nil {
				w.Fatal("the overlay was accepted")
			}
			w.overlay("")
		}, "easy"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, filetree.Tree{propertiesFile: "difficulty=easy\n"})
			w.start(keys{"difficulty": "hard"})
			test.between(w)
			w.start(nil)
			w.expect(keys{"difficulty": test.want})
		})
	}
}

func TestKeysAreRestoredAfterTheGameHasRewrittenTheFile(t *testing.T) {
	w := newWorld(t, filetree.Tree{propertiesFile: "rcon.password=earlier-secret\ngamemode=adventure\nview-distance=6\n"})
	w.start(keys{"white-list": "TRUE", "motd": "§a: #1 🎂", "rcon.password": "later-secret", "rcon.port": "25565", "gamemode": "1", "view-distance": "far"})
	_, err := mctest.ReadSettings(w.cfg.Spec.DataDir, func(string) string { return "" })
	w.must(err)
	w.edit("white-list=true\ngamemode=creative\nview-distance=10\n" + `motd=\u00A7a\: \#1 \uD83C\uDF82`)
	w.start(nil)
	w.expect(keys{
		"white-list": "false", "motd": "survival-0", "rcon.password": "earlier-secret", "rcon.port": absent, "gamemode": "adventure", "view-distance": "6",
	})
	if log := w.log.String(); strings.Contains(log, "-secret") || !strings.Contains(log, "rcon.password") {
		t.Errorf("the log must name the keys, and no value: %s", log)
	}
}

// A folder at the temporary path of a file makes prepare fail just before it writes that file.
func TestAnInterruptedStartLosesNoEarlierValue(t *testing.T) {
	for _, file := range []string{serverspec.SettingsFile, propertiesFile, "config/paper-global.yml"} {
		t.Run("before "+file, func(t *testing.T) {
			w := newWorld(t, filetree.Tree{propertiesFile: "changed=0\nremoved=0\nadded=0\n"})
			w.start(keys{"changed": "1", "removed": "1"})
			w.put(filetree.Tree{file + ".spawnery-new/obstacle": ""})
			w.cfg.Spec.OnlineMode = false
			if w.run(keys{"changed": "2", "added": "2"}) == nil {
				t.Fatal("the start was not interrupted")
			}
			w.must(os.RemoveAll(w.path(file + ".spawnery-new")))
			w.start(nil)
			w.expect(keys{"changed": "0", "removed": "0", "added": "0"})
		})
	}
}

func TestADamagedRecordKeepsTheSettings(t *testing.T) {
	for _, record := range []string{"", "null", "[]", `{"server.properties": {"pvp": {"earlier": "hunter`, `{"server.properties": {"level-name": {}}}`} {
		w := newWorld(t, nil)
		w.start(keys{"pvp": "false"})
		w.put(filetree.Tree{serverspec.SettingsFile: record})
		if note := w.start(keys{"hardcore": "true"}); !strings.Contains(note, serverspec.SettingsFile+" cannot be read") || strings.Contains(note, "hunter") {
			t.Errorf("with the record %q, the note is %q", record, note)
		}
		if note := w.start(nil); note != "" {
			t.Errorf("the record %q was not replaced: %s", record, note)
		}
		w.expect(keys{"pvp": "false", "hardcore": absent})
	}
}

func TestRemovingLevelNameNeverOpensAMissingWorld(t *testing.T) {
	for name, test := range map[string]struct {
		before, after filetree.Tree
		level, want   string
		wantNote      bool
	}{
		"the default world exists":     {before: filetree.Tree{"world/level.dat": ""}, level: "event", want: "world"},
		"the earlier world exists":     {before: filetree.Tree{propertiesFile: "level-name=smp", "smp/level.dat": ""}, level: "event", want: "smp"},
		"the name is the default":      {level: "world", want: "world"},
		"there never was another":      {level: "event", want: "event", wantNote: true},
		"the earlier world is gone":    {before: filetree.Tree{propertiesFile: "level-name=smp", "world/level.dat": ""}, level: "event", want: "event", wantNote: true},
		"its folder has no world":      {before: filetree.Tree{"world/datapacks/a.zip": ""}, level: "event", want: "event", wantNote: true},
		"a template replaces the file": {after: filetree.Tree{propertiesFile: "pvp=false"}, level: "event", want: "event", wantNote: true},
		"a new file has its own world": {after: filetree.Tree{propertiesFile: "level-name=smp", "smp/level.dat": ""}, level: "event", want: "smp"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, test.before)
			w.start(keys{"level-name": test.level})
			w.put(filetree.Tree{"event/level.dat": ""})
			for range 2 {
				w.put(test.after)
				data := os.DirFS(w.cfg.Spec.DataDir)
				predicted, note := datadir.NextWorld(data, datadir.Level{Unset: true}), w.start(nil)
				if got := datadir.MainWorld(data); got != test.want || predicted != test.want {
					t.Errorf("the world is %q, and %q was predicted, want %q", got, predicted, test.want)
				}
				if strings.Contains(note, `is still "event"`) != test.wantNote {
					t.Errorf("the note is %q", note)
				}
			}
		})
	}
}

func TestAKeptWorldStaysUntilTheOwnerChoosesOne(t *testing.T) {
	w := newWorld(t, filetree.Tree{"event/level.dat": ""})
	w.start(keys{"level-name": "event"})
	w.start(nil)
	w.put(filetree.Tree{"world/level.dat": "of a plugin"})
	w.start(nil)
	w.expect(keys{"level-name": "event"})
	for _, properties := range []keys{{"level-name": "event"}, {"level-name": "next"}, nil} {
		if note := w.start(properties); note != "" {
			t.Errorf("with %v, the note is %q", properties, note)
		}
	}
	w.expect(keys{"level-name": "event"})
}

func TestOnlyTheSpecsOwnAcceptanceOfTheEULAIsWithdrawn(t *testing.T) {
	for _, earlier := range []string{"#text\neula=false\n", "eula=true\n", "eula=TRUE\n"} {
		w := newWorld(t, filetree.Tree{"eula.txt": earlier})
		w.start(nil)
		w.cfg.Spec.AcceptEULA = false
		w.start(nil)
		if got := w.files()["eula.txt"]; got != earlier {
			t.Errorf("eula.txt is %q, want %q", got, earlier)
		}
	}
}

func TestKeysAreRestoredInTheFolderOfAServerPack(t *testing.T) {
	const file, prepared = "FeedTheBeast/server.properties", "management-server-host=127.0.0.1\nlevel-name=sky\n"
	w := &world{T: t, cfg: newPack(t, "CURSEFORGE", map[string]string{
		file: prepared + "white-list=false\n", "FeedTheBeast/sky/level.dat": "", "FeedTheBeast/eula.txt": "", "FeedTheBeast/mods/a.jar": "",
	})}
	w.start(keys{"white-list": "true"})
	w.put(filetree.Tree{file: prepared + "white-list=true\n"})
	w.cfg.Spec.Properties = nil
	expectAfterPack(t, w.cfg, keys{"white-list": "", "level-name": "sky"})
	w.expectIn(file, keys{"white-list": "false"})
}

// The folder holds what the prepare container of commit 8edb5c08, which kept no record, wrote for these properties.
func TestAWorldWithoutARecordKeepsItsSettings(t *testing.T) {
	old := keys{"white-list": "true", "level-name": "smp", "gamemode": "creative"}
	for name, starts := range map[string][]keys{
		"the keys are removed at the upgrade": {nil},
		"the keys are removed later":          {old, nil},
		"a key is edited and removed":         {old, {"gamemode": "survival"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			want := filetree.Read(t, os.DirFS("testdata/unrecorded"))
			w := newWorld(t, want)
			w.put(filetree.Tree{"world/level.dat": ""})
			write(t, filepath.Join(w.cfg.RunDir, "management-secret"), gameconfig.ReadProperties([]byte(want[propertiesFile]))["management-server-secret"], 0o644)
			for _, properties := range starts {
				if note := w.start(properties); note != "" {
					t.Errorf("the note is %q", note)
				}
			}
			w.cfg.Spec.AcceptEULA = false
			w.start(nil)
			want["world/level.dat"] = ""
			want[paperGlobal] += "  bungee-cord:\n    enabled: false\nmisc:\n  connection-throttle: -1\n"
			want[serverspec.ImageEnvFile] = w.files()[serverspec.ImageEnvFile]
			if diff := cmp.Diff(want, w.files()); diff != "" {
				t.Errorf("files (-want +got):\n%s", diff)
			}
		})
	}
}
