// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// The proxy knows nothing of the limit. The manager's session store enforces it.
func TestProxyThatIsLimitedToSomeGroups(t *testing.T) {
	n := newNetwork(t)
	n.settings.Permissions = []*agentv1alpha1.PermissionGroup{{Name: "staff", TrustOfflineNames: true, Players: []string{"Ada"}, Permissions: []string{"*"}}}
	n.settings.ForcedHosts = []*agentv1alpha1.ForcedHost{{Host: "staff.example.org", Groups: []string{"staff"}}}
	n.addServer("lobby-a", serverOptions{})
	n.addServer("staff-a", serverOptions{})
	m := n.startRPCManager()
	p := m.startProxy("public")
	toStaff := func(s *mctest.BotSettings) { s.Host = "staff.example.org" }
	early := n.connect(p, "Ben", toStaff)
	n.waitForServer(early, "staff-a")
	m.waitForPlayers("staff-a", 1)

	t.Log("taking the group off the list")
	m.store.SetAllowedGroups("public", []string{"lobby"})
	n.eventually("the group is gone", func() bool { return !p.store.View().HasGroup("staff") })
	b := n.connect(p, "Ada", toStaff)
	n.waitForServer(b, "lobby-a")
	for _, target := range []string{"staff", "staff-a"} {
		if refusal := n.trySwitch(p, "Ada", target); refusal == "" {
			t.Errorf("the switch to %s was not refused", target)
		}
	}
	for _, line := range []string{"/server ", "/send Ada ", "/cloud info "} {
		suggestions, err := b.Suggest(n.ctx, line)
		if got := fmt.Sprint(suggestions); err != nil || !strings.Contains(got, "lobby") || strings.Contains(got, "staff") {
			t.Errorf("suggestions for %q = %s, %v, want only the lobby", line, got, err)
		}
	}
	for command, last := range map[string]string{"server": "lobby-a", "cloud list": "lobby-a", "glist": "lobby"} {
		b.ClearLines()
		if err := b.Command(command); err != nil {
			t.Fatal(err)
		}
		n.expectChat(b, last)
		if got := strings.Join(b.Lines(), "\n"); strings.Contains(got, "staff") {
			t.Errorf("/%s shows %q, want nothing of the group staff", command, got)
		}
	}
	if early.Err() != nil || early.Server() != "staff-a" {
		t.Fatalf("the player is on %q with error %v, want them to stay on staff-a", early.Server(), early.Err())
	}

	t.Log("draining the server")
	n.setDoor("staff-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	m.publish()
	n.waitForServer(early, "lobby-a")
	n.eventually("the server is gone", func() bool { return p.store.View().Server("staff-a") == nil })
	n.expectNoViolations()
}

func TestPluginMessagesThroughLimitedProxyReachNoOtherGroup(t *testing.T) {
	f := newTwoProxyFixture(t)
	f.manager.store.SetAllowedGroups("east", []string{"lobby"})
	f.eventually("the group is gone", func() bool { return !f.east.store.View().HasGroup("survival") })
	for _, request := range []protocol.PluginMessage{
		bungeeMessage("Connect", "survival"), bungeeMessage("Connect", "survival-0"), bungeeMessage("ConnectOther", "Ada", "survival-1"),
	} {
		f.ada.ClearLines()
		f.sendFromPlugin(f.lobby, "Ada", request)
		f.expectChat(f.ada, "There is no server or group named survival")
	}
	for _, tt := range []struct{ request, want protocol.PluginMessage }{
		{bungeeMessage("GetServers"), bungeeMessage("GetServers", "lobby-a")},
		{bungeeMessage("PlayerList", "ALL"), bungeeMessage("PlayerList", "ALL", "Ada")},
		{bungeeMessage("GetPlayerServer", "Cleo"), bungeeMessage("GetPlayerServer", "Cleo", "")},
	} {
		f.sendFromPlugin(f.lobby, "Ada", tt.request)
		f.expectPluginMessage(f.lobby, "Ada", tt.want.Data)
	}

	t.Log("sending the player from a server behind the other proxy")
	f.ada.ClearLines()
	f.sendFromPlugin(f.servers["survival-0"], "Ben", bungeeMessage("ConnectOther", "Ada", "survival-0"))
	f.expectChat(f.ada, "There is no server or group named survival-0.")
	if got := f.ada.Server(); got != "lobby-a" {
		t.Errorf("server = %q, want lobby-a", got)
	}
}

func TestPlayerLeavesQueueOfGroupThatIsTakenOffTheList(t *testing.T) {
	f := newQueueFixture(t, 1, "lobby")
	ada, ben := f.enqueue(f.b, "Ada"), f.enqueue(f.a, "Ben")
	f.waitForServer(ada, "lobby-a")
	f.manager.store.SetAllowedGroups("b", []string{"lobby"})
	f.eventually("Ada has left the queue", func() bool { return f.length() == 1 })
	f.expectAdmitted(ben)
	if ada.Err() != nil || ada.Server() != "lobby-a" {
		t.Errorf("Ada is on %q with error %v, want her to stay on lobby-a", ada.Server(), ada.Err())
	}
}

func TestWakeAndReturnEndWhenGroupIsTakenOffTheList(t *testing.T) {
	n := withWorlds(newNetwork(t))
	n.worlds.ReturnSeconds = longHold
	n.addServer("lobby-a", serverOptions{})
	n.addServer("survival-0", serverOptions{})
	m := n.startRPCManager()
	p := m.startProxy("public")
	awaits := func(worlds ...string) {
		t.Helper()
		n.eventually(fmt.Sprint("the proxy names the worlds ", worlds), func() bool {
			return slices.Equal(slices.Sorted(slices.Values(p.namedWorlds())), worlds)
		})
	}
	ada, ben := n.connect(p, "Ada", toSurvival), n.join(p, "Ben", "lobby-a")
	n.waitForServer(ada, "survival-0")
	n.setDoor("survival-0", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	m.publish()
	n.expectChat(ada, messageReturn)
	n.runCommand(ben, "server survival-1")
	awaits("survival-0", "survival-1")

	m.store.SetAllowedGroups("public", []string{"lobby"})
	awaits()
	n.eventually("the return has ended", func() bool { return p.player("Ada").Location().Return == nil })
	for _, bot := range []*mctest.Bot{ada, ben} {
		if bot.Err() != nil || bot.Server() != "lobby-a" {
			t.Errorf("%s is on %q with error %v, want them to stay on lobby-a", bot.Name(), bot.Server(), bot.Err())
		}
	}
}

func TestTransferToLimitedProxyEndsInFallbackGroup(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.addServer("staff-a", serverOptions{})
	m := n.startRPCManager()
	m.store.SetAllowedGroups("public", []string{"lobby"})
	public := m.startProxy("public")
	n.settings = proto.CloneOf(n.settings)
	n.settings.FallbackGroups, n.settings.Transfer = []string{"staff"}, &agentv1alpha1.Transfer{Address: public.address()}
	private := m.startProxy("private")
	b := n.join(private, "Ada", "staff-a")

	private.roster.Named("Ada").RequestTransfer(player.TransferRequest{Hops: 1})
	<-b.Done()
	next, err := b.Follow(n.ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer next.Leave()
	n.waitForServer(next, "lobby-a")
}
