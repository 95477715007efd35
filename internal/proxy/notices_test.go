// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/players/notices"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/adminsocket"
)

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
	for _, name := range []string{"front-a", "front-silent"} {
		labels := map[string]string{naming.LabelRole: string(naming.RoleProxy), naming.LabelNetwork: s.settings.GetNetwork()}
		pod := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "minecraft", Name: name, UID: types.UID(name), Labels: labels},
			Status:     corev1.PodStatus{Phase: corev1.PodRunning},
		}
		if err := s.kube.Create(s.ctx, pod); err != nil {
			t.Fatal(err)
		}
	}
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
	ask(admin.Request{Verb: admin.Announce, By: "nora", Text: strings.Repeat("x", notices.MaxLength+1)})
	ask(admin.Request{Verb: admin.KickPlayer, By: "nora"})
	ask(admin.Request{Verb: admin.Announce, By: "nora\n", Text: "one\n\"two\""})
	n.expectChat(ada, `[Announcement] one "two"`)
	ask(admin.Request{Verb: admin.KickPlayer, By: "nora", Player: "ada"})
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
	want := []admin.Player{{Name: "Ada", Server: "survival-0", Group: "survival", Passed: true, Problem: notices.GameAuthenticates("survival-0")}}
	if diff := cmp.Diff(want, f.askAdmin(f.proxy, admin.Request{Verb: admin.Announce, Text: "hello"}).Players); diff != "" {
		t.Errorf("players (-want +got):\n%s", diff)
	}
}
