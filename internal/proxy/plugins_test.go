// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"bytes"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bungee"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/plugins"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// bungeeMessage builds a plugin message from strings, in the format of DataOutputStream.writeUTF.
func bungeeMessage(words ...string) protocol.PluginMessage {
	w := protocol.NewWriter()
	for _, word := range words {
		w.JavaString(word)
	}
	return protocol.PluginMessage{Channel: "bungeecord:main", Data: w.Bytes()}
}

// forwardMessage builds a Forward or ForwardToPlayer message, and the payload that the recipient
// must get.
func forwardMessage(subchannel, target, channel, data string) (protocol.PluginMessage, []byte) {
	inner := protocol.NewWriter().JavaString(channel).Uint16(uint16(len(data))).Raw([]byte(data)...).Bytes()
	message := bungeeMessage(subchannel, target)
	message.Data = append(message.Data, inner...)
	return message, inner
}

// sendFromPlugin makes a server send a plugin message over a player's connection. It fails the test
// if the message's channel is not registered, because the server then drops the message.
func (n *network) sendFromPlugin(server *server, name string, message protocol.PluginMessage) {
	n.t.Helper()
	if sent, err := server.SendPluginMessage(name, message); !sent || err != nil {
		n.t.Fatalf("SendPluginMessage() = %v, %v, want true, nil", sent, err)
	}
}

// pluginInbox returns the messages that a server's plugins have received over a player's
// connection.
func pluginInbox(server *server, name string) [][]byte {
	client, err := server.ClientInfo(name)
	if err != nil {
		return nil
	}
	var all [][]byte
	for _, m := range client.Messages {
		if m.Channel == "bungeecord:main" {
			all = append(all, m.Data)
		}
	}
	return all
}

// expectPluginMessage waits until a server's plugins have received a message over a player's
// connection.
func (n *network) expectPluginMessage(server *server, name string, want []byte) {
	n.t.Helper()
	deadline := time.After(testTimeout)
	for !slices.ContainsFunc(pluginInbox(server, name), func(got []byte) bool { return bytes.Equal(got, want) }) {
		select {
		case <-deadline:
			n.t.Fatalf("the plugins got %q over %s's connection, want %q", pluginInbox(server, name), name, want)
		case <-time.After(2 * time.Millisecond):
		}
	}
}

// pluginMessageCount returns the number of plugin messages with this subchannel and outcome.
func (p *Proxy) pluginMessageCount(subchannel bungee.Subchannel, outcome string) int {
	families, _ := p.metrics.Registry.Gather()
	for _, family := range families {
		if family.GetName() != "spawnery_proxy_plugin_messages_total" {
			continue
		}
		for _, metric := range family.GetMetric() {
			labels := map[string]string{}
			for _, label := range metric.GetLabel() {
				labels[label.GetName()] = label.GetValue()
			}
			if labels["subchannel"] == subchannel.String() && labels["outcome"] == outcome {
				return int(metric.GetCounter().GetValue())
			}
		}
	}
	return 0
}

func TestPluginCanSwitchPlayerFromJoinEvent(t *testing.T) {
	protocols, err := protocol.DefaultTable()
	if err != nil {
		t.Fatal(err)
	}
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{settings: mctest.Settings{JoinMessages: []protocol.PluginMessage{bungeeMessage("PlayerCount", "survival"), bungeeMessage("Connect", "survival")}}})
	survival := n.addServer("survival-0", serverOptions{})
	p := n.startProxy()
	for _, number := range protocols.Numbers() {
		name := "Ada" + strconv.Itoa(int(number))
		b := n.connect(p, name, func(s *mctest.BotSettings) { s.Protocol = number })
		n.waitForServer(b, "survival-0")
		if got := b.PluginMessages(); slices.ContainsFunc(got, func(m protocol.PluginMessage) bool { return m.Channel != protocol.BrandChannel }) {
			t.Errorf("protocol %d: the client received %q, want only brand messages", number, got)
		}
		client, err := survival.ClientInfo(name)
		if err != nil || !slices.Contains(client.Channels, "bungeecord:main") {
			t.Errorf("protocol %d: registered channels = %v, %v, want bungeecord:main among them", number, client.Channels, err)
		}
	}
	want := len(protocols.Numbers())
	n.eventually("every Connect is counted as done", func() bool { return p.pluginMessageCount(bungee.Connect, "done") == want })
	if lobby.Joins() != want {
		t.Errorf("%d joins of the lobby, want %d", lobby.Joins(), want)
	}
	n.expectNoViolations()
}

// This is the control for TestPluginCanSwitchPlayerFromJoinEvent. Without a proxy that registers
// bungeecord:main, the server drops the plugin's message.
func TestServerDropsPluginMessagesWithoutRegistration(t *testing.T) {
	n := newNetwork(t)
	standalone, err := mctest.Start(n.ctx, mctest.Settings{Name: "alone", JoinMessages: []protocol.PluginMessage{bungeeMessage("Connect", "survival")}})
	if err != nil {
		t.Fatal(err)
	}
	defer standalone.Stop()
	b, err := mctest.Join(n.ctx, mctest.BotSettings{Address: standalone.Address(), Name: "Ada"})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Leave()
	n.waitForServer(b, "alone")
	if err := b.Command("list"); err != nil {
		t.Fatal(err)
	}
	n.expectChat(b, "players online")
	if got := b.PluginMessages(); slices.ContainsFunc(got, func(m protocol.PluginMessage) bool { return m.Channel == "bungeecord:main" }) {
		t.Errorf("the client received %q, want no message on bungeecord:main", got)
	}
}

func TestChannelIsRegisteredInConfigurationAndPlay(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	b := n.join(n.startProxy(), "Ada", "lobby-a")
	registrations := func() int {
		count := 0
		client, err := lobby.ClientInfo("Ada")
		if err != nil {
			return 0
		}
		for _, m := range client.Messages {
			if m.Channel == protocol.RegisterChannel && slices.Contains(strings.Split(string(m.Data), "\x00"), "bungeecord:main") {
				count++
			}
		}
		return count
	}
	n.eventually("the server has received two registrations", func() bool { return registrations() == 2 })
	b.ClearLines()
	if err := lobby.Reconfigure("Ada"); err != nil {
		t.Fatal(err)
	}
	n.expectChat(b, "Welcome to lobby-a")
	n.eventually("both phases have repeated the registration", func() bool { return registrations() == 4 })
	n.expectNoViolations()
}

func TestClientCannotUnregisterProxyChannel(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	for _, m := range []protocol.PluginMessage{
		{Channel: "minecraft:register", Data: []byte("mod:one\x00mod:two\x00spawnery:own")},
		{Channel: "minecraft:unregister", Data: []byte("bungeecord:main")},
		{Channel: "minecraft:unregister", Data: []byte("mod:one\x00bungeecord:main\x00BungeeCord")},
		{Channel: "BungeeCord", Data: bungeeMessage("Connect", "survival").Data},
		{Channel: "mod:two", Data: []byte("done")},
	} {
		if err := b.SendPluginMessage(m); err != nil {
			t.Fatal(err)
		}
	}
	n.eventually("the last message has arrived", func() bool {
		c, err := lobby.ClientInfo("Ada")
		return err == nil && slices.ContainsFunc(c.Messages, func(m protocol.PluginMessage) bool { return m.Channel == "mod:two" })
	})
	c, err := lobby.ClientInfo("Ada")
	if err != nil || !slices.Equal(c.Channels, []string{"bungeecord:main", "mod:two"}) {
		t.Errorf("registered channels = %q, %v, want bungeecord:main and mod:two", c.Channels, err)
	}
	n.sendFromPlugin(lobby, "Ada", bungeeMessage("GetServer"))
	n.expectPluginMessage(lobby, "Ada", bungeeMessage("GetServer", "lobby-a").Data)
	n.expectNoViolations()
}

func TestEachSubchannelWorksWithSingleProxy(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	survival := n.addServer("survival-0", serverOptions{})
	n.addServer("survival-1", serverOptions{})
	p := n.startProxy()
	ada := n.join(p, "Ada", "lobby-a")
	ben := n.join(p, "Ben", "lobby-a")
	if refused := n.trySwitch(p, "Ben", "survival-0"); refused != "" {
		t.Fatal(refused)
	}
	n.waitForServer(ben, "survival-0")
	n.eventually("Ben is in the world", func() bool { via, server := p.player("Ben").ServerConn(); return server && via.InPlay() })
	n.eventually("Ben has left the lobby", func() bool { return len(lobby.Players()) == 1 })
	n.publish()
	remote := p.player("Ada").RemoteAddr()
	host, text, err := net.SplitHostPort(survival.Address())
	if err != nil || remote.Port() == 0 {
		t.Fatal(remote, err)
	}
	port, err := strconv.Atoi(text)
	if err != nil {
		t.Fatal(err)
	}
	undashed := func(name string) string {
		return strings.ReplaceAll(protocol.OfflineUUID(name).String(), "-", "")
	}
	counts := func(target string, players int32) []byte {
		return protocol.NewWriter().JavaString("PlayerCount").JavaString(target).Int32(players).Bytes()
	}
	for _, tt := range []struct {
		request protocol.PluginMessage
		want    []byte
	}{
		{bungeeMessage("IP"), protocol.NewWriter().JavaString("IP").JavaString("127.0.0.1").Int32(int32(remote.Port())).Bytes()},
		{bungeeMessage("IPOther", "ben"), protocol.NewWriter().JavaString("IPOther").JavaString("Ben").JavaString("127.0.0.1").Int32(int32(p.player("Ben").RemoteAddr().Port())).Bytes()},
		{bungeeMessage("PlayerCount", "ALL"), counts("ALL", 2)},
		{bungeeMessage("PlayerCount", "Survival-0"), counts("survival-0", 1)},
		{bungeeMessage("PlayerCount", "survival"), counts("survival", 1)},
		{bungeeMessage("PlayerCount", "survival-1"), counts("survival-1", 0)},
		{bungeeMessage("PlayerList", "ALL"), bungeeMessage("PlayerList", "ALL", "Ada, Ben").Data},
		{bungeeMessage("PlayerList", "lobby-a"), bungeeMessage("PlayerList", "lobby-a", "Ada").Data},
		{bungeeMessage("PlayerList", "survival"), bungeeMessage("PlayerList", "survival", "Ben").Data},
		{bungeeMessage("PlayerList", "survival-1"), bungeeMessage("PlayerList", "survival-1", "").Data},
		{bungeeMessage("GetServers"), bungeeMessage("GetServers", "lobby-a, survival-0, survival-1").Data},
		{bungeeMessage("GetServer"), bungeeMessage("GetServer", "lobby-a").Data},
		{bungeeMessage("GetPlayerServer", "BEN"), bungeeMessage("GetPlayerServer", "BEN", "survival-0").Data},
		{bungeeMessage("GetPlayerServer", "Zoe"), bungeeMessage("GetPlayerServer", "Zoe", "").Data},
		{bungeeMessage("UUID"), bungeeMessage("UUID", undashed("Ada")).Data},
		{bungeeMessage("UUIDOther", "BEN"), bungeeMessage("UUIDOther", "Ben", undashed("Ben")).Data},
		{bungeeMessage("ServerIP", "survival-0"), protocol.NewWriter().JavaString("ServerIP").JavaString("survival-0").JavaString(host).Uint16(uint16(port)).Bytes()},
	} {
		n.sendFromPlugin(lobby, "Ada", tt.request)
		n.expectPluginMessage(lobby, "Ada", tt.want)
	}

	n.sendFromPlugin(lobby, "Ada", bungeeMessage("Message", "ben", "§cred §x§1§2§a§b§c§done"))
	n.expectChat(ben, "red one")
	n.sendFromPlugin(lobby, "Ada", bungeeMessage("MessageRaw", "ALL", `{"text":"to ","extra":["all"]}`))
	n.expectChat(ada, "to all")
	n.expectChat(ben, "to all")

	for _, target := range []string{"survival-0", "survival", "ALL", "ONLINE"} {
		message, want := forwardMessage("Forward", target, "my:channel", "to "+target)
		n.sendFromPlugin(lobby, "Ada", message)
		n.expectPluginMessage(survival, "Ben", want)
	}
	message, want := forwardMessage("ForwardToPlayer", "Ben", "my:channel", "to Ben")
	n.sendFromPlugin(lobby, "Ada", message)
	n.expectPluginMessage(survival, "Ben", want)

	n.sendFromPlugin(lobby, "Ada", bungeeMessage("ConnectOther", "Ben", "lobby"))
	n.waitForServer(ben, "lobby-a")
	n.sendFromPlugin(lobby, "Ada", bungeeMessage("Connect", "survival-1"))
	n.waitForServer(ada, "survival-1")
	n.sendFromPlugin(lobby, "Ben", bungeeMessage("Connect", "survival-9"))
	n.expectChat(ben, "There is no server or group named survival-9.")
	n.sendFromPlugin(lobby, "Ben", bungeeMessage("KickPlayer", "Ada", "§4out"))
	n.expectDisconnect(ada, "out")
	n.sendFromPlugin(lobby, "Ben", bungeeMessage("KickPlayerRaw", "Ben", `"you too"`))
	n.expectDisconnect(ben, "you too")
	n.expectNoViolations()
	for _, subchannel := range bungee.Subchannels() {
		n.eventually(subchannel.String()+" is counted", func() bool {
			return p.pluginMessageCount(subchannel, "done")+p.pluginMessageCount(subchannel, "unreachable") > 0
		})
	}
}

func TestOversizedPluginResponseIsDropped(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	n.join(p, "Ada", "lobby-a")
	n.sendFromPlugin(lobby, "Ada", bungeeMessage("GetPlayerServer", strings.Repeat("x", bungee.MaxMessage)))
	n.eventually("the request is counted", func() bool {
		return p.pluginMessageCount(bungee.GetPlayerServer, "refused")+p.pluginMessageCount(bungee.GetPlayerServer, "done") == 1
	})
	if p.pluginMessageCount(bungee.GetPlayerServer, "done") > 0 {
		t.Error("the oversized response was sent")
	}
}

func TestPluginRequestForUnknownTargetGetsNoResponse(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	m := n.startRPCManager()
	p := m.startProxy("east")
	n.join(p, "Ada", "lobby-a")
	forward, _ := forwardMessage("Forward", "survival-9", "a", "b")
	toUnknown, _ := forwardMessage("ForwardToPlayer", "Zoe", "a", "b")
	for subchannel, request := range map[bungee.Subchannel]protocol.PluginMessage{
		bungee.IPOther: bungeeMessage("IPOther", "Zoe"), bungee.UUIDOther: bungeeMessage("UUIDOther", "Zoe"),
		bungee.PlayerCount: bungeeMessage("PlayerCount", "survival-9"), bungee.PlayerList: bungeeMessage("PlayerList", "survival-9"),
		bungee.ServerIP: bungeeMessage("ServerIP", "lobby"), bungee.Forward: forward, bungee.ForwardToPlayer: toUnknown,
		bungee.ConnectOther: bungeeMessage("ConnectOther", "Zoe", "lobby"), bungee.KickPlayer: bungeeMessage("KickPlayer", "Zoe", "out"),
		bungee.Message: bungeeMessage("Message", "Zoe", "hello"),
	} {
		n.sendFromPlugin(lobby, "Ada", request)
		n.eventually(subchannel.String()+" is counted", func() bool { return p.pluginMessageCount(subchannel, "nobody") == 1 })
	}
	if got := pluginInbox(lobby, "Ada"); len(got) > 0 {
		t.Errorf("the plugins received %q, want nothing", got)
	}
	n.expectNoViolations()
}

func TestMalformedPluginMessagesAreIgnored(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	large, _ := forwardMessage("Forward", "ALL", "a", strings.Repeat("x", bungee.MaxMessage))
	for _, data := range [][]byte{
		nil,
		{0},
		{0, 9, 'F'},
		bungeeMessage("Forward").Data, bungeeMessage("Message", "Ada").Data, bungeeMessage("Nonsense", "x").Data,
		bungeeMessage("MessageRaw", "Ada", "{").Data, bungeeMessage("KickPlayerRaw", "Ada", "[[[").Data, make([]byte, 1<<20),
		append(bungeeMessage("Message", "ALL").Data, 0xff, 0xff),
		{0, 2, 0xc0, 0xed},
		large.Data,
	} {
		n.sendFromPlugin(lobby, "Ada", protocol.PluginMessage{Channel: "bungeecord:main", Data: data})
	}
	n.sendFromPlugin(lobby, "Ada", bungeeMessage("GetServer"))
	n.expectPluginMessage(lobby, "Ada", bungeeMessage("GetServer", "lobby-a").Data)
	n.eventually("the oversized message is refused", func() bool { return p.pluginMessageCount(bungee.Forward, "refused") == 1 })
	n.eventually("the other messages are counted as malformed", func() bool { return p.pluginMessageCount(bungee.Unknown, "malformed") >= 5 })
	if err := b.Err(); err != nil {
		t.Error(err)
	}
	n.expectNoViolations()
}

func TestPluginFloodIsRateLimited(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	n.join(p, "Ada", "lobby-a")
	for range 3000 {
		n.sendFromPlugin(lobby, "Ada", bungeeMessage("UUIDOther", "Zoe"))
	}
	n.eventually("the connection's message limit applies", func() bool { return p.pluginMessageCount(bungee.Unknown, "refused") > 1000 })
	n.eventually("the limit on relayed requests applies", func() bool { return p.pluginMessageCount(bungee.UUIDOther, "refused") > 100 })
	if got := p.player("Ada").Location(); got != (player.Location{Server: "lobby-a"}) {
		t.Errorf("player state = %+v, want on lobby-a", got)
	}
	n.expectNoViolations()
}

func TestBroadcastLimitIsSharedByAllConnections(t *testing.T) {
	n := newNetwork(t)
	lobby := n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	broadcasts := p.front.Players.Plugins.(*plugins.Handler).Broadcasts
	broadcasts.SetLimit(0)
	broadcasts.SetBurst(1)
	ada, ben := n.join(p, "Ada", "lobby-a"), n.join(p, "Ben", "lobby-a")
	n.sendFromPlugin(lobby, "Ada", bungeeMessage("Message", "ALL", "first"))
	n.expectChat(ben, "first")
	n.sendFromPlugin(lobby, "Ben", bungeeMessage("Message", "ALL", "second"))
	n.eventually("the second broadcast is refused", func() bool { return p.pluginMessageCount(bungee.Message, "refused") == 1 })
	n.sendFromPlugin(lobby, "Ben", bungeeMessage("Message", "Ada", "third"))
	n.expectChat(ada, "third")
	for _, line := range ada.Lines() {
		if strings.Contains(line, "second") {
			t.Errorf("chat lines = %q, want no second broadcast", ada.Lines())
		}
	}
	n.expectNoViolations()
}
