// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// player returns the player with that name from the roster, or nil. It ignores pending logins.
func (p *Proxy) player(name string) *player.Player {
	for _, session := range p.roster.All() {
		if session.Profile().Name == name {
			return session
		}
	}
	return nil
}

// trySwitch switches a player to a target. It returns the reason for a refusal, or "".
func (n *network) trySwitch(p *Proxy, name, target string) string {
	n.t.Helper()
	err := p.player(name).Switch(n.ctx, target)
	if refused, ok := errors.AsType[*player.SwitchError](err); ok {
		return refused.Reason.String()
	}
	if err != nil {
		n.t.Fatal(err)
	}
	return ""
}

func TestPlayerSwitchesAndChatsAtEveryProtocol(t *testing.T) {
	protocols, err := protocol.DefaultTable()
	if err != nil {
		t.Fatal(err)
	}
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.addServer("survival-0", serverOptions{})
	p := n.startProxy()
	for _, number := range protocols.Numbers() {
		name := fmt.Sprint("Ada", number)
		b := n.connect(p, name, func(s *mctest.BotSettings) { s.Protocol, s.Moves, s.Locale = number, 200, "de_de" })
		n.waitForServer(b, "lobby-a")
		for _, target := range []string{"survival-0", "lobby-a", "survival", "lobby"} {
			if refused := n.trySwitch(p, name, target); refused != "" {
				t.Fatalf("protocol %d: switch to %s was refused: %s", number, target, refused)
			}
			group, _, _ := strings.Cut(target, "-")
			on := n.waitForServer(b, "lobby-a", "survival-0")
			if !strings.HasPrefix(on, group) {
				t.Fatalf("protocol %d: server = %s, want %s", number, on, target)
			}
			client, err := n.servers[on].ClientInfo(name)
			if err != nil || client.Brand != "vanilla" || client.Locale != "de_de" {
				t.Errorf("protocol %d: client at %s = %+v, %v, want the original brand and locale", number, on, client, err)
			}
			line := "hello " + target
			if err := b.Chat(line); err != nil {
				t.Fatal(err)
			}
			n.expectChat(b, "<"+name+"> "+line)
		}
	}
	n.expectNoViolations()
}

func TestRefusedSwitchKeepsPlayerOnServer(t *testing.T) {
	for name, tt := range map[string]struct {
		prepare func(n *network, s *server)
		target  string
		want    string
	}{
		"the server refuses": {func(_ *network, s *server) { s.Refuse(mctest.AtLogin, protocol.Plain("VIPs only")) }, "survival-0", "Could not connect to survival-0: VIPs only"},
		"the server is down": {func(_ *network, s *server) { s.Stop(); <-s.Done() }, "survival-0", "Could not connect to survival-0: the server is not responding"},
		"the server is full": {func(_ *network, s *server) { s.agent.SetRefusal(refusalFull) }, "survival-0", "This round is full."},
		"the group is full":  {func(_ *network, s *server) { s.agent.SetRefusal(refusalFull) }, "survival", "This round is full."},
		"the door is closed": {func(n *network, _ *server) {
			n.setDoor("survival-0", agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED)
		}, "survival-0", "No server is available right now. Please try again in a moment."},
		"the door needs the server's name": {func(n *network, _ *server) {
			n.setDoor("survival-0", agentv1alpha1.AdmissionState_ADMISSION_STATE_BY_NAME)
		}, "survival", "No server is available right now. Please try again in a moment."},
		"the target does not exist":   {func(*network, *server) {}, "survival-7", "There is no server or group named survival-7."},
		"the player is already there": {func(*network, *server) {}, "lobby-a", "You are already on lobby-a."},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.addServer("lobby-a", serverOptions{})
			tt.prepare(n, n.addServer("survival-0", serverOptions{}))
			p := n.startProxy()
			b := n.join(p, "Ada", "lobby-a")
			if got := n.trySwitch(p, "Ada", tt.target); got != tt.want {
				t.Errorf("refusal = %q, want %q", got, tt.want)
			}
			if b.Server() != "lobby-a" || len(b.Stats().Switches) != 0 || p.player("Ada").Location() != (player.Location{Server: "lobby-a"}) {
				t.Errorf("server = %q, state = %+v, want lobby-a without a switch", b.Server(), p.player("Ada").Location())
			}
			n.eventually("the reserved seat is released", func() bool { return n.servers["survival-0"].agent.Pending() == 0 })
			n.expectNoViolations()
		})
	}
}

func TestSwitchByNamePassesDoor(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.addServer("survival-0", serverOptions{})
	n.setDoor("survival-0", agentv1alpha1.AdmissionState_ADMISSION_STATE_BY_NAME)
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	if refused := n.trySwitch(p, "Ada", "survival-0"); refused != "" {
		t.Fatal(refused)
	}
	n.waitForServer(b, "survival-0")
}

func TestSwitchToGroupTriesOtherServers(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.addServer("survival-0", serverOptions{}).Refuse(mctest.AtLogin, protocol.Plain("no"))
	n.addServer("survival-1", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	if refused := n.trySwitch(p, "Ada", "survival"); refused != "" {
		t.Fatal(refused)
	}
	n.waitForServer(b, "survival-1")
}

func TestRefusalAfterLeavingOldServerUsesFallback(t *testing.T) {
	for name, at := range map[string]mctest.Stage{
		"before registries":               mctest.AtConfiguration,
		"at the end of the configuration": mctest.AtConfigurationEnd,
		"at the start of play":            mctest.AtPlay,
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.addServer("lobby-a", serverOptions{})
			n.addServer("survival-0", serverOptions{}).Refuse(at, protocol.Plain("no mods here"))
			p := n.startProxy()
			b := n.join(p, "Ada", "lobby-a")
			b.ClearLines()
			if refused := n.trySwitch(p, "Ada", "survival-0"); refused != "" {
				t.Fatal(refused)
			}
			n.expectChat(b, "Welcome to lobby-a")
			n.expectChat(b, "You were moved here from survival-0: no mods here")
			n.expectNoViolations()
		})
	}
}

func TestKickOrCrashMovesPlayerToFallbackWithReason(t *testing.T) {
	for name, tt := range map[string]struct {
		end  func(s *server)
		want string
	}{
		"kicked":  {func(s *server) { _ = s.Kick("Ada", protocol.Text{Text: "AFK", Color: "red"}) }, "You were moved here from survival-0: AFK"},
		"crashed": {func(s *server) { _ = s.DropConnection("Ada") }, "You were moved here from survival-0: the connection was lost"},
		"stopped": {func(s *server) { s.Stop() }, "You were moved here from survival-0: Server closed"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			survival := n.addServer("survival-0", serverOptions{})
			n.addServer("lobby-a", serverOptions{})
			p := n.startProxy()
			b := n.join(p, "Ada", "lobby-a")
			if refused := n.trySwitch(p, "Ada", "survival-0"); refused != "" {
				t.Fatal(refused)
			}
			n.waitForServer(b, "survival-0")
			tt.end(survival)
			n.waitForServer(b, "lobby-a")
			n.expectChat(b, tt.want)
			n.expectNoViolations()
		})
	}
}

func TestPlayerIsHeldAfterOnlyServerStops(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	lobby.Stop()
	n.eventually("the player waits", func() bool { return len(p.report().GetReport().GetWaiting()) == 1 })
	if err := b.WaitState(n.ctx, protocol.StateConfiguration); err != nil {
		t.Fatal(err)
	}
	n.addServer("lobby-b", serverOptions{})
	n.waitForServer(b, "lobby-b")
	n.expectChat(b, "You were moved here from lobby-a: Server closed")
}

// A held player avoids the server that they lost. If a server with the same name opens later, it
// counts as a new server and the player may join it.
func TestPlayerRejoinsRestartedServer(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	lobby.Stop()
	n.eventually("the player waits", func() bool { return len(p.report().GetReport().GetWaiting()) == 1 })
	n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_CLOSED)
	// The proxy must notice the closed door before lobby-a opens again. To observe that, change the
	// fallback group temporarily: once the player waits for limbo, the proxy has also seen the
	// door.
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"limbo"} })
	n.eventually("the player waits for limbo", func() bool { return p.waiting()["limbo"] == 1 })
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"lobby"} })
	if b.Err() != nil {
		t.Fatal(b.Err())
	}
	n.addServer("lobby-a", serverOptions{})
	n.waitForServer(b, "lobby-a")
}

func TestServerCanReconfigurePlayer(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	n.addServer("survival-0", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	for range 3 {
		b.ClearLines()
		if err := lobby.Reconfigure("Ada"); err != nil {
			t.Fatal(err)
		}
		n.expectChat(b, "Welcome to lobby-a")
	}
	if refused := n.trySwitch(p, "Ada", "survival-0"); refused != "" {
		t.Fatal(refused)
	}
	n.waitForServer(b, "survival-0")
	n.expectNoViolations()
}

// A slow client responds to one server's pings, cookie requests and resource packs after it has
// switched to the next server. The proxy must drop these responses.
func TestLateResponsesDoNotReachNextServer(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{settings: mctest.Settings{KeepAlive: 20 * time.Millisecond}})
	survival := n.addServer("survival-0", serverOptions{settings: mctest.Settings{KeepAlive: 20 * time.Millisecond}})
	p := n.startProxy()
	b := n.connect(p, "Ada", func(s *mctest.BotSettings) { s.Latency, s.Moves = 60*time.Millisecond, 100 })
	n.waitForServer(b, "lobby-a")
	from, to := lobby, survival
	for i := range 6 {
		name := "Ada"
		err := errors.Join(
			from.PingPlayer(name, int32(i)), from.RequestCookie(name, "test:late"),
			from.PushPackTo(name, protocol.ResourcePackPush{ID: uuid.New(), URL: "http://127.0.0.1:1/pack.zip", Hash: strings.Repeat("0", 40)}),
		)
		if err != nil {
			t.Fatal(err)
		}
		if refused := n.trySwitch(p, name, to.entry.GetName()); refused != "" {
			t.Fatal(refused)
		}
		n.waitForServer(b, to.entry.GetName())
		from, to = to, from
	}
	n.expectNoViolations()
}

func TestClientChannelsAreForwardedExceptProxyChannels(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	survival := n.addServer("survival-0", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	for _, m := range []protocol.PluginMessage{
		{Channel: "minecraft:register", Data: []byte("mod:one\x00mod:two")},
		{Channel: "bungeecord:main", Data: []byte("forged")},
		{Channel: "spawnery:transfer", Data: []byte("forged")},
		{Channel: "mod:one", Data: []byte("hello")},
	} {
		if err := b.SendPluginMessage(m); err != nil {
			t.Fatal(err)
		}
	}
	n.eventually("the message arrives", func() bool {
		c, err := lobby.ClientInfo("Ada")
		return err == nil && slices.ContainsFunc(c.Messages, func(m protocol.PluginMessage) bool { return m.Channel == "mod:one" })
	})
	// A server knows a client only while the player is on it.
	expectChannels := func(s *server) {
		t.Helper()
		c, err := s.ClientInfo("Ada")
		if err != nil {
			t.Fatalf("%s: %v", s.entry.GetName(), err)
		}
		if !slices.Equal(c.Channels, []string{"bungeecord:main", "mod:one", "mod:two"}) {
			t.Errorf("%s: registered channels = %v, want bungeecord:main, mod:one and mod:two", s.entry.GetName(), c.Channels)
		}
		if slices.ContainsFunc(c.Messages, func(m protocol.PluginMessage) bool {
			return m.Channel == "bungeecord:main" || m.Channel == "spawnery:transfer"
		}) {
			t.Errorf("%s: a client's message on a proxy channel reached the server: %v", s.entry.GetName(), c.Messages)
		}
	}
	expectChannels(lobby)
	if refused := n.trySwitch(p, "Ada", "survival-0"); refused != "" {
		t.Fatal(refused)
	}
	n.waitForServer(b, "survival-0")
	expectChannels(survival)
}

func TestProxyHandlesCloudAndForwardsOtherCommands(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{playable: 12, slots: 20})
	n.settings.Permissions = []*agentv1alpha1.PermissionGroup{
		{Name: "staff", TrustOfflineNames: true, Players: []string{"Ada"}, Permissions: []string{"spawnery.cloud.read"}},
	}
	p := n.startProxy()
	staff, guest := n.join(p, "Ada"), n.join(p, "Ben")
	n.publish()
	for _, b := range []*mctest.Bot{staff, guest} {
		for _, line := range []string{"cloud list", "list"} {
			if err := b.Command(line); err != nil {
				t.Fatal(err)
			}
		}
	}
	n.expectChat(staff, "lobby: 2 players, 10 free seats, 1 server")
	n.expectChat(staff, "lobby-a: 2/20 players, 10 free seats, Ready")
	n.expectChat(staff, "There are 2 of a max of 20 players online")
	n.expectChat(guest, "Unknown or incomplete command")
	answer, err := staff.Suggest(n.ctx, "/cloud list lo")
	if err != nil || !slices.Equal(answer.Matches, []string{"lobby"}) || answer.Start != 12 || answer.Length != 2 {
		t.Errorf("Suggest() = %+v, %v, want lobby at 12 with length 2", answer, err)
	}
	n.expectNoViolations()
}

func TestServersThatKickAreJoinedOnlyOnce(t *testing.T) {
	n := newNetwork(t)
	n.settings.HoldSeconds = longHold
	n.addServer("lobby-a", serverOptions{})
	n.addServer("lobby-b", serverOptions{})
	b := n.join(n.startProxy(), "Ada")
	first := b.Server()
	for _, name := range []string{first, map[string]string{"lobby-a": "lobby-b", "lobby-b": "lobby-a"}[first]} {
		if err := n.servers[n.waitForServer(b, name)].Kick("Ada", protocol.Plain("no VPN")); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := b.WaitServer(n.ctx, first); err == nil {
		t.Fatalf("the player is back on %s", first)
	}
	if got := n.waitForDisconnect(b); !strings.HasSuffix(got, ": no VPN") {
		t.Errorf("disconnect reason = %q, want the kick message", got)
	}
}
