// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/gamelog"
	"github.com/spawnery/spawnery-operator/internal/testing/downloads"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/installer"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// firstBuilds is what a new server has, and secondBuilds what it could get after publish.
const (
	firstBuilds  = "paper 26.3-1, greeter 26.3-1, warps 26.3-1"
	secondBuilds = "paper 26.3-2, greeter 26.3-2, warps 26.3-2"
)

// server is a claim whose game's container installs Paper and plugins.
type server struct {
	*claim

	services *downloads.Services
	url      string
}

func newServer(t *testing.T, edit variables) *server {
	t.Helper()
	s := &server{claim: newEmptyClaim(t), services: downloads.New()}
	listener := httptest.NewServer(s.services)
	t.Cleanup(listener.Close)
	s.url = listener.URL
	s.edit(variables{"TYPE": "PAPER", "VERSION": "26.3", "MODRINTH_PROJECTS": downloads.Plugin, "PLUGINS": s.url + downloads.FilePath}).edit(edit)
	return s
}

// newPlayedServer returns a server that has run firstBuilds, after which newer ones were published.
func newPlayedServer(t *testing.T, edit variables) *server {
	t.Helper()
	return newServer(t, edit).expectPod(firstBuilds).publish()
}

func (s *server) publish() *server {
	for _, project := range []string{"paper", downloads.Plugin, downloads.OtherPlugin, downloads.File} {
		s.services.Publish(downloads.Release{Project: project})
	}
	return s
}

func (s *server) load() ([]downloads.Release, error) {
	container := s.container()
	container.Services = s.url
	return container.Load(s.t.Context())
}

// expectContainer starts the game's container, and plays the world.
func (s *server) expectContainer(want string) *server {
	s.t.Helper()
	loaded, err := s.load()
	if got := strings.ReplaceAll(strings.Trim(fmt.Sprintf("%q", loaded), `["]`), `" "`, ", "); err != nil || got != want {
		s.t.Fatalf("the game runs %q with the error %v, want %q", got, err, want)
	}
	s.play(loaded[0].Minecraft, want)
	return s
}

func (s *server) expectPod(want string) *server {
	s.t.Helper()
	s.mustStart()
	return s.expectContainer(want)
}

func (s *server) update() *server {
	s.Spec.Install.Update++
	return s
}

func (s *server) run() preflight.Run { return lastrun.Load(os.DirFS(s.Spec.DataDir)).Started }

func TestStartThatNobodyHasAskedToChangeNeedsNoService(t *testing.T) {
	for version, edit := range map[string]variables{"a version": nil, "LATEST": {"VERSION": "LATEST"}, "no version": {"VERSION": ""}} {
		t.Run(version, func(t *testing.T) {
			s := newPlayedServer(t, edit)
			s.services.Publish(downloads.Release{Project: "paper", Minecraft: "26.4"})
			s.services.Fail(downloads.Fault{Status: http.StatusServiceUnavailable})
			requests := len(s.services.Requests())

			s.expectContainer(firstBuilds).expectPod(firstBuilds)
			s.edit(variables{"MOTD": "hello"}).Spec.Software.Image = strings.Replace(itzgImage, "2026.8.1", "2026.12.2", 1)
			s.expectPod(firstBuilds)
			s.Spec.Safeguard.Guardians, s.Spec.Safeguard.LastReady = "recreated", 0
			s.expectPod(firstBuilds).expectContainer(firstBuilds).expectCopies("")
			if made := s.services.Requests()[requests:]; len(made) > 0 {
				t.Errorf("the starts have made the requests %v", made)
			}
		})
	}
}

func TestMissingFileIsInstalledAgainAsItWas(t *testing.T) {
	for _, name := range []string{"paper-26.3-1.jar", "plugins/greeter-26.3-1.jar", ".paper.env", ".papermc-manifest.json", ".modrinth-manifest.json"} {
		t.Run(name, func(t *testing.T) {
			s := newPlayedServer(t, nil)
			must(t, os.Remove(s.path(name)))
			s.expectPod(firstBuilds).expectCopies("")
		})
	}
}

func TestEditOfOneListLeavesTheRest(t *testing.T) {
	s := newPlayedServer(t, nil)
	s.edit(variables{"MODRINTH_PROJECTS": "homes,greeter"})
	s.expectPod("paper 26.3-1, greeter 26.3-1, homes 26.3-2, warps 26.3-1").publish()
	s.edit(variables{"MODRINTH_PROJECTS": "homes"})
	s.expectPod("paper 26.3-1, homes 26.3-2, warps 26.3-1")
	s.services.Publish(downloads.Release{Project: "chat", Service: downloads.Files})
	s.edit(variables{"PLUGINS": s.env["PLUGINS"] + "," + s.url + "/files/chat.jar"})
	s.expectPod("paper 26.3-1, chat 26.3-1, homes 26.3-2, warps 26.3-1")
	s.edit(variables{"MODRINTH_PROJECTS": "homes:26.3-3", "PAPER_BUILD": "2"})
	s.expectPod("paper 26.3-2, chat 26.3-1, homes 26.3-3, warps 26.3-1")
}

func TestListIsNotUpdatedBecauseItsVersionsAreUnknown(t *testing.T) {
	s := newPlayedServer(t, nil)
	broken := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	s.edit(variables{"MODRINTH_PROJECTS": "homes,greeter"}).mustStart().hidden = variables{"MODRINTH_API_BASE_URL": broken.URL}
	for range 2 {
		var output strings.Builder
		container := s.container()
		container.Services, container.Log = s.url, &output
		if _, err := container.Run(t.Context()); err == nil || !gamelog.ShowsOutage(output.String()) {
			t.Errorf("the set-up ends with %v after %q, want an outage", err, &output)
		}
		// The second request is refused.
		broken.Close()
	}
	s.hidden = nil
	s.expectContainer("paper 26.3-1, greeter 26.3-1, homes 26.3-2, warps 26.3-1")
}

func TestUpdateTakesTheNewestStableBuildsOnce(t *testing.T) {
	s := newPlayedServer(t, nil)
	s.services.Publish(downloads.Release{Project: "paper", Channel: downloads.Alpha, Broken: true})
	s.update().expectPod(secondBuilds).expectCopies(firstBuilds)
	const change = "Paper 26.3 (build 1) to Paper 26.3 (build 2); removed plugins/greeter-26.3-1.jar; new plugins/greeter-26.3-2.jar, plugins/warps.jar"
	s.publish().expectContainer(secondBuilds).expectPod(secondBuilds)
	if got := s.run().Change; got != change {
		t.Errorf("the recorded change is %q, want %q", got, change)
	}
	request := s.Spec.Install.Update
	for _, s.Spec.Install.Update = range []int64{0, request} {
		s.expectPod(secondBuilds).expectCopies(firstBuilds)
	}
}

func TestUpdateMovesOnlyLatestAndOnlyToWhatTheProxiesAdmit(t *testing.T) {
	for version, want := range map[string]string{"LATEST": "26.4", "": "26.3", "26.3": "26.3"} {
		s := newServer(t, variables{"VERSION": version, "MODRINTH_PROJECTS": "", "PLUGINS": ""}).expectPod("paper 26.3-1")
		s.Spec.Install.Admitted = []string{"26.6", "26.5", "26.4", "26.3"}
		for minecraft, channel := range map[string]downloads.Channel{"26.4": downloads.Stable, "26.5": downloads.Beta, "27.1": downloads.Stable} {
			s.services.Publish(downloads.Release{Project: "paper", Minecraft: minecraft, Channel: channel})
		}
		s.update().expectPod("paper " + want + "-1").expectPod("paper " + want + "-1")
	}
}

func TestUpdateOfLatestNeverGoesBack(t *testing.T) {
	s := newServer(t, variables{"VERSION": "LATEST", "MODRINTH_PROJECTS": "", "PLUGINS": ""}).expectPod("paper 26.3-1")
	s.services.Publish(downloads.Release{Project: "paper", Channel: downloads.Alpha})
	s.update().expectPod("paper 26.3-1")
}

func TestUpdateThatCannotBeMadeStartsWhatIsInstalled(t *testing.T) {
	for name, prevent := range map[string]func(*server){
		"an outage":      func(s *server) { s.services.Fail(downloads.Fault{Status: http.StatusBadGateway}) },
		"a cut download": func(s *server) { s.services.Fail(downloads.Fault{Cut: true}) },
		"no room for the copy": func(s *server) {
			s.play("26.3", strings.Repeat("x", 4*mebibyte)).limitDisk(6 * mebibyte)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newPlayedServer(t, nil)
			prevent(s)
			if s.update().expectPod(firstBuilds).run().UpdateProblem == "" {
				t.Error("the record names no problem")
			}
			s.services.Recover()
			s.Measure = nil
			s.expectContainer(firstBuilds).expectPod(firstBuilds)
			if problem := s.update().expectPod(secondBuilds).run().UpdateProblem; problem != "" {
				t.Errorf("after the next update, the record names the problem %q", problem)
			}
		})
	}
}

func TestRollbackRunsTheBuildsOfTheCopy(t *testing.T) {
	s := newServer(t, variables{"PLUGINS": ""}).expectPod("paper 26.3-1, greeter 26.3-1").publish()
	s.update().expectPod("paper 26.3-2, greeter 26.3-2")
	if messages := s.serve(files.Request{Operation: files.Import, Replaced: serverspec.CopyDir}); !isRolledBack(messages) {
		t.Fatal(messages)
	}
	// The first pod ends before its game's container starts.
	s.mustStart()
	s.expectPod("paper 26.3-1, greeter 26.3-1").expectPod("paper 26.3-1, greeter 26.3-1").expectCopies("")
}

func TestUndoneEditThatNeverRanBringsTheOldBuildBack(t *testing.T) {
	s := newPlayedServer(t, nil)
	s.services.Publish(downloads.Release{Project: "paper", Minecraft: "26.4"})
	s.edit(variables{"VERSION": "26.4"}).mustStart()
	if _, err := s.load(); err == nil {
		t.Fatal("the set-up succeeds without a release of the plugin for 26.4")
	}
	s.edit(variables{"VERSION": ""})
	s.expectPod(firstBuilds)
}

func TestRecordIsDerivedFromWhatAnEarlierReleaseHasInstalled(t *testing.T) {
	s := newServer(t, variables{"VERSION": "LATEST"})
	data := s.Spec.DataDir
	for _, command := range [][]string{
		{"install-paper", "--output-directory=" + data, "--results-file=" + s.path(".paper.env")},
		{"modrinth", "--output-directory=" + data, "--projects=greeter", "--game-version=26.3", "--loader=paper"},
		{"mcopy", "--scope=var-list", "--to=" + s.path("plugins"), s.env["PLUGINS"]},
	} {
		if code := (installer.Installer{Services: s.url, Log: t.Output()}).Run(t.Context(), command...); code != 0 {
			t.Fatalf("%s exits with code %d", command[0], code)
		}
	}
	filetree.Tree{
		serverspec.SoftwareFile: `{"started":{"image":"` + itzgImage + `","variables":{"TYPE":"PAPER","VERSION":"LATEST"}}}`,
		serverspec.NotesFile:    `{"restart":"monday"}`,
	}.Write(t, data)
	s.play("26.3", "terrain")
	s.publish().services.Fail(downloads.Fault{Status: http.StatusServiceUnavailable})
	s.expectPod(firstBuilds).expectCopies("")
	s.services.Recover()
	s.update().expectPod(secondBuilds).expectCopies(firstBuilds)
}

func TestModThatTheSetUpRemovesUnannouncedGetsItsCopy(t *testing.T) {
	// A file that the manager cannot read lists the mods, or a Secret changes while the pod exists.
	newModded := func(t *testing.T) *server {
		s := newServer(t, variables{"MODRINTH_PROJECTS": "", "PLUGINS": ""})
		s.hidden = variables{"MODS": s.url + downloads.FilePath}
		s.expectPod("paper 26.3-1, warps 26.3-1").hidden["MODS"] = ""
		return s
	}
	t.Run("in a new pod", func(t *testing.T) { newModded(t).expectPod("paper 26.3-1").expectCopies("paper 26.3-1, warps 26.3-1") })
	t.Run("within the pod", func(t *testing.T) {
		newModded(t).expectContainer("paper 26.3-1").expectPod("paper 26.3-1").expectCopies("paper 26.3-1, warps 26.3-1")
	})
	t.Run("without room", func(t *testing.T) {
		s := newModded(t)
		s.play("26.3", strings.Repeat("x", 4*mebibyte)).limitDisk(6 * mebibyte)
		_, err := s.load()
		hold, _ := errors.AsType[preflight.Hold](err)
		if hold.Cause != preflight.HoldNoRoomForCopy {
			t.Fatalf("the set-up ends with %v, want a hold", err)
		}
		s.Spec.Safeguard.Confirmed = []string{hold.Confirmation}
		s.expectPod("paper 26.3-1").expectCopies("")
	})
}

func TestOlderVersionThatOnlyTheImageSeesIsHeld(t *testing.T) {
	s := newServer(t, variables{"VERSION": "", "MODRINTH_PROJECTS": "", "PLUGINS": ""}).expectPod("paper 26.3-1")
	s.hidden = variables{"VERSION": "26.2"}
	if _, err := s.load(); !strings.Contains(fmt.Sprint(err), `"confirmation":"26.3-to-26.2"`) {
		t.Errorf("the set-up ends with %v, want a held downgrade", err)
	}
	s.hidden = nil
	s.expectContainer("paper 26.3-1")
}

func TestModsOnAMountOfTheGameAreNotMissed(t *testing.T) {
	s := newServer(t, nil)
	s.Spec.MountPoints = []string{"mods"}
	for range 2 {
		must(t, os.RemoveAll(s.path("mods")))
		s.mustStart()
		filetree.Tree{"mods/create.jar": "mounted"}.Write(t, s.Spec.DataDir)
		s.expectContainer(firstBuilds).expectCopies("")
	}
}

func TestNewEphemeralServerRunsTheBuildOfItsGroup(t *testing.T) {
	ephemeral := func(s *server, edit variables) *server {
		next := *s
		next.claim = &claim{t: t, Config: newConfig(t), hidden: edit}
		next.Spec.Install = s.Spec.Install
		return &next
	}
	s := newServer(t, nil)
	first := ephemeral(s, variables{"TYPE": "PAPER"}).expectPod("paper 26.3-1").run().Server()
	s.publish().services.Publish(downloads.Release{Project: "paper", Minecraft: "26.4"})
	s.Spec.Install = serverspec.Install{Version: first.Version, Build: first.Build, Selection: first.Selection()}
	ephemeral(s, variables{"TYPE": "PAPER"}).expectPod("paper 26.3-1")
	// A Secret can change these without an edit of the group.
	ephemeral(s, variables{"TYPE": "PAPER", "PAPER_BUILD": "2"}).expectPod("paper 26.3-2")
	ephemeral(s, variables{"TYPE": "PAPER", "VERSION": "26.4"}).expectPod("paper 26.4-1")
}
