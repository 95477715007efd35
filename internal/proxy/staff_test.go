// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/staff"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/adminsocket"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// staffCase is a command that Ada, on front-a, gives while Ben is on front-b.
type staffCase struct {
	command      *staff.Command
	player, text string
	// silent adds a running proxy that does not answer.
	silent bool
	// replies are parts of the result, in lower case. Ben sees a line in the chat, a screen after a kick, or neither.
	replies      []string
	chat, screen string
}

var staffCases = map[string]staffCase{
	"an announcement": {
		command: staff.Announce, text: "<red>100% §cof %s", replies: []string{"the announcement reached 2 players."}, chat: "[Announcement] <red>100% of %s",
	},
	"an announcement beside a silent proxy": {
		command: staff.Announce, text: "Hello", silent: true, chat: "[Announcement] Hello",
		replies: []string{"the announcement reached 2 players.", "could not reach an unknown number of players: proxy front-silent"},
	},
	"an empty announcement": {command: staff.Announce, text: "§c", replies: []string{"the message is empty"}},
	"a kick by name": {
		command: staff.Kick, player: "ben", text: "Stop §lspamming", replies: []string{"kicked 1 player: ben."},
		screen: "You were kicked from the network.\nReason: Stop spamming",
	},
	"a kick by UUID beside a silent proxy": {
		command: staff.Kick, player: protocol.OfflineUUID("Ben").String(), silent: true, replies: []string{"kicked 1 player: ben."},
		screen: "You were kicked from the network.",
	},
	"a kick with a long reason":   {command: staff.Kick, player: "Ben", text: strings.Repeat("x", 257), replies: []string{"the reason has 257 characters"}},
	"a kick of an offline player": {command: staff.Kick, player: "Eve", replies: []string{`player "eve" was not found`}},
	"a kick of a player who may be on a silent proxy": {
		command: staff.Kick, player: "Eve", silent: true, replies: []string{`player "eve" was not found`, "proxy front-silent"},
	},
}

// staffTransports run a case, and return a function that reads the result so far.
var staffTransports = map[string]func(*cloudFixture, *mctest.Bot, staffCase) func() string{
	"in the game": func(s *cloudFixture, ada *mctest.Bot, c staffCase) func() string {
		s.runCommand(ada, strings.Join([]string{"cloud", string(c.command.Verb), c.player, c.text}, " "))
		return func() string { return strings.Join(ada.Lines(), "\n") }
	},
	"with the plugin": func(s *cloudFixture, _ *mctest.Bot, c staffCase) func() string {
		args := []string{string(c.command.Verb), c.text}
		if c.command.OnePlayer {
			args = []string{string(c.command.Verb), c.player, "--reason", c.text}
		}
		output := runPlugin(s.t, s.kube, func(pod, request string) string {
			if p := map[string]*Proxy{"front-a": s.a, "front-b": s.b}[pod]; p != nil {
				return serveAdmin(s.ctx, p, request)
			}
			return ""
		}, args...)
		return func() string { return output }
	},
}

func TestStaffCommandsDoTheSameOnBothTransports(t *testing.T) {
	t.Parallel()
	for _, command := range staff.Commands {
		if !slices.ContainsFunc(slices.Collect(maps.Values(staffCases)), func(c staffCase) bool { return c.command == command }) {
			t.Errorf("%s has no case in staffCases", command.Verb)
		}
	}
	for name, c := range staffCases {
		for transport, run := range staffTransports {
			t.Run(name+" "+transport, func(t *testing.T) {
				s := newCloudFixture(t)
				ada, ben := s.join(s.a, "Ada", "lobby-a"), s.join(s.b, "Ben", "lobby-a")
				s.waitForRosterEntry("Ben", "lobby-a")
				if addProxyPods(t, s.kube, "front-a", "front-b"); c.silent {
					addProxyPods(t, s.kube, "front-silent")
				}
				result := run(s, ada, c)
				for _, reply := range c.replies {
					s.eventually("the result has "+reply, func() bool { return strings.Contains(strings.ToLower(result()), reply) })
				}
				s.expectBenSaw(ben, c)
			})
		}
	}
}

func (s *cloudFixture) expectBenSaw(ben *mctest.Bot, c staffCase) {
	s.t.Helper()
	if c.screen != "" {
		s.expectDisconnect(ben, c.screen)
		return
	}
	// Lines keep their order, so this one shows that Ben is still there, and that no other follows.
	s.b.player("Ben").QueueChat(protocol.Plain("The end"))
	s.expectChat(ben, "The end")
	seen := slices.DeleteFunc(ben.Lines(), func(line string) bool { return !strings.HasPrefix(line, "[Announcement]") })
	if got := strings.Join(seen, "\n"); got != c.chat {
		s.t.Errorf("Ben got the announcements %q, want %q", got, c.chat)
	}
}

func TestCloudCommandFindsKicksAndAnnounces(t *testing.T) {
	s := newCloudFixture(t)
	ada, ben := s.join(s.a, "Ada", "lobby-a"), s.join(s.b, "Ben", "lobby-a")
	s.waitForRosterEntry("Ben", "lobby-a")
	s.runCommand(ada, "cloud find "+protocol.OfflineUUID("Ben").String())
	s.expectChat(ada, "Ben is on lobby-a, in group lobby.")
	s.expectChat(ada, "  Proxy: front-b")

	s.runCommand(ada, "cloud announce <red>100% §cof %s")
	s.expectChat(ben, "[Announcement] <red>100% of %s")
	s.expectChat(ada, "The announcement reached 2 players.")
	s.expectEvent("Announced", `announced in the game, to 2 of 2 players: "<red>100% of %s"`)

	s.runCommand(ada, "cloud kick Eve")
	s.expectChat(ada, `Player "Eve" was not found on any proxy.`)
	s.runCommand(ada, "cloud kick ben Stop §lspamming")
	s.expectDisconnect(ben, "You were kicked from the network.\nReason: Stop spamming")
	s.expectChat(ada, "Kicked 1 player: Ben.")
	s.expectEvent("PlayerKicked", `kicked Ben in the game, with the reason "Stop spamming"`)
	s.b.expectMetric(t, `spawnery_proxy_refusals_total{reason="kicked"} 1`)
	s.expectNoViolations()
}

func TestStaffLearnOfAProxyThatTheManagerDoesNotKnow(t *testing.T) {
	s := newCloudFixture(t)
	addProxyPods(t, s.kube, "front-a", "front-silent")
	ada := s.join(s.a, "Ada", "lobby-a")
	s.runCommand(ada, "cloud announce Hello")
	s.expectChat(ada, "Could not reach an unknown number of players: proxy front-silent is not connected to the manager.")
	for command, player := range map[string]string{"find": "Eve", "kick": "Mallory"} {
		s.runCommand(ada, "cloud "+command+" "+player)
		s.expectChat(ada, `Player "`+player+`" was not found on any proxy; proxy front-silent is not connected to the manager.`)
	}
	if lines := strings.Join(ada.Lines(), "\n"); strings.Contains(lines, "front-a") {
		t.Errorf("the result names a connected proxy: %s", lines)
	}
}

func TestAdminLogsTheAuthorOnOneLine(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	ada := n.join(p, "Ada", "lobby-a")
	var logged []string
	socket := &adminsocket.Server{Roster: p.roster, Passed: p.passed, Store: p.store, Log: funcr.NewJSON(func(line string) {
		var entry struct{ Msg, By, Player, Text string }
		if err := json.Unmarshal([]byte(line), &entry); err != nil {
			t.Error(err)
		}
		logged = append(logged, strings.Join([]string{entry.Msg, entry.By, entry.Player, entry.Text}, "|"))
	}, funcr.Options{})}
	ask := func(request admin.Request) {
		socket.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(n.ctx, http.MethodPost, "/", strings.NewReader(request.String())))
	}
	ask(admin.Request{Verb: staff.Announce.Verb, By: "nora", Text: strings.Repeat("x", staff.MaxLength+1)})
	ask(admin.Request{Verb: staff.Kick.Verb, By: "nora"})
	ask(admin.Request{Verb: staff.Announce.Verb, By: "nora\n", Text: "one\n\"two\""})
	n.expectChat(ada, `[Announcement] one "two"`)
	ask(admin.Request{Verb: staff.Kick.Verb, By: "nora", Player: "ada"})
	n.expectDisconnect(ada, "You were kicked from the network.")
	want := []string{`an administrator makes an announcement|nora||one "two"`, "an administrator kicks a player|nora|Ada|"}
	if diff := cmp.Diff(want, logged); diff != "" {
		t.Errorf("log (-want +got):\n%s", diff)
	}
}

func TestPassedPlayerIsNamedAsUnreached(t *testing.T) {
	f := newPassFixture(newNetwork(t))
	f.startWorld(0)
	f.play("Ada")
	f.eventually("the report names Ada", func() bool {
		passed := f.proxy.report().GetReport().GetPassed()
		return len(passed) == 1 && slices.Equal(passed[0].GetNames(), []string{"Ada"})
	})
	want := []admin.Player{{Name: "Ada", Server: "survival-0", Group: "survival", Passed: true, Problem: staff.GameAuthenticates("survival-0")}}
	if diff := cmp.Diff(want, f.askAdmin(f.proxy, admin.Request{Verb: staff.Announce.Verb, Text: "hello"}).Players); diff != "" {
		t.Errorf("players (-want +got):\n%s", diff)
	}
}
