// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bungee"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// twoProxyFixture has two proxies, east and west, that communicate only through the manager. Ada is
// on lobby-a through east. Ben is on survival-0 and Cleo on survival-1, both through west.
type twoProxyFixture struct {
	*network
	manager        *rpcManager
	east, west     *Proxy
	lobby          *server
	ada, ben, cleo *mctest.Bot
}

func newTwoProxyFixture(t *testing.T) *twoProxyFixture {
	n := newNetwork(t)
	a := &twoProxyFixture{network: n, lobby: n.addServer("lobby-a", serverOptions{})}
	n.addServer("survival-0", serverOptions{})
	n.addServer("survival-1", serverOptions{})
	a.manager = n.startRPCManager()
	a.east, a.west = a.manager.startProxy("east"), a.manager.startProxy("west")
	a.ada = n.join(a.east, "Ada", "lobby-a")
	a.ben, a.cleo = n.join(a.west, "Ben", "lobby-a"), n.join(a.west, "Cleo", "lobby-a")
	a.movePlayer("Ben", a.ben, "survival-0")
	a.movePlayer("Cleo", a.cleo, "survival-1")
	a.manager.waitForPlayers("lobby-a", 1)
	n.eventually("the lobby has only Ada", func() bool { return len(a.lobby.Players()) == 1 })
	a.manager.publish()
	n.eventually("the proxies know the counts", func() bool { return a.east.store.View().NetworkPlayers == 3 })
	return a
}

// movePlayer moves a player of the west proxy and waits for the play phase.
func (a *twoProxyFixture) movePlayer(name string, b *mctest.Bot, to string) {
	a.t.Helper()
	if refused := a.trySwitch(a.west, name, to); refused != "" {
		a.t.Fatal(refused)
	}
	a.waitForServer(b, to)
	a.eventually(name+" is in the world", func() bool { via, on := a.west.player(name).ServerConn(); return on && via.InPlay() })
	a.manager.waitForPlayers(to, 1)
}

func TestEachSubchannelReachesPlayersOfOtherProxies(t *testing.T) {
	a := newTwoProxyFixture(t)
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
		{bungeeMessage("IPOther", "ben"), protocol.NewWriter().JavaString("IPOther").JavaString("Ben").JavaString("127.0.0.1").Int32(int32(a.west.player("Ben").RemoteAddr().Port())).Bytes()},
		{bungeeMessage("PlayerCount", "ALL"), counts("ALL", 3)},
		{bungeeMessage("PlayerCount", "survival-0"), counts("survival-0", 1)},
		{bungeeMessage("PlayerCount", "survival"), counts("survival", 2)},
		{bungeeMessage("PlayerList", "ALL"), bungeeMessage("PlayerList", "ALL", "Ada, Ben, Cleo").Data},
		{bungeeMessage("PlayerList", "survival-0"), bungeeMessage("PlayerList", "survival-0", "Ben").Data},
		{bungeeMessage("PlayerList", "survival"), bungeeMessage("PlayerList", "survival", "Ben, Cleo").Data},
		{bungeeMessage("GetPlayerServer", "cleo"), bungeeMessage("GetPlayerServer", "cleo", "survival-1").Data},
		{bungeeMessage("GetPlayerServer", "Zoe"), bungeeMessage("GetPlayerServer", "Zoe", "").Data},
		{bungeeMessage("UUIDOther", "cleo"), bungeeMessage("UUIDOther", "Cleo", undashed("Cleo")).Data},
	} {
		a.sendFromPlugin(a.lobby, "Ada", tt.request)
		a.expectPluginMessage(a.lobby, "Ada", tt.want)
	}

	a.sendFromPlugin(a.lobby, "Ada", bungeeMessage("Message", "BEN", "§chello Ben"))
	a.expectChat(a.ben, "hello Ben")
	a.sendFromPlugin(a.lobby, "Ada", bungeeMessage("MessageRaw", "ALL", `{"text":"to ","extra":[{"text":"all","color":"red"}]}`))
	for _, b := range []*mctest.Bot{a.ada, a.ben, a.cleo} {
		a.expectChat(b, "to all")
	}

	survival0, survival1 := a.servers["survival-0"], a.servers["survival-1"]
	message, want := forwardMessage("Forward", "survival-1", "my:channel", "to one")
	a.sendFromPlugin(a.lobby, "Ada", message)
	a.expectPluginMessage(survival1, "Cleo", want)
	for _, target := range []string{"survival", "ALL", "ONLINE"} {
		message, want := forwardMessage("Forward", target, "my:channel", "to "+target)
		a.sendFromPlugin(a.lobby, "Ada", message)
		a.expectPluginMessage(survival0, "Ben", want)
		a.expectPluginMessage(survival1, "Cleo", want)
	}
	message, want = forwardMessage("ForwardToPlayer", "Ben", "my:channel", "to Ben")
	a.sendFromPlugin(a.lobby, "Ada", message)
	a.expectPluginMessage(survival0, "Ben", want)
	if got := pluginInbox(survival1, "Cleo"); slices.ContainsFunc(got, func(m []byte) bool { return bytes.Equal(m, want) }) {
		t.Error("Cleo's server received the message for Ben")
	}

	a.sendFromPlugin(a.lobby, "Ada", bungeeMessage("ConnectOther", "ben", "LOBBY"))
	a.waitForServer(a.ben, "lobby-a")
	a.sendFromPlugin(a.lobby, "Ada", bungeeMessage("ConnectOther", "Cleo", "survival-9"))
	a.expectChat(a.cleo, "There is no server or group named survival-9.")
	a.sendFromPlugin(a.lobby, "Ada", bungeeMessage("KickPlayer", "ben", "§4out"))
	a.expectDisconnect(a.ben, "out")
	a.sendFromPlugin(a.lobby, "Ada", bungeeMessage("KickPlayerRaw", "Cleo", `{"text":"you too"}`))
	a.expectDisconnect(a.cleo, "you too")
	for _, subchannel := range []bungee.Subchannel{bungee.Forward, bungee.ForwardToPlayer, bungee.IPOther, bungee.PlayerList, bungee.Message, bungee.MessageRaw, bungee.ConnectOther, bungee.KickPlayer, bungee.KickPlayerRaw, bungee.UUIDOther} {
		a.eventually(subchannel.String()+" is counted as done", func() bool { return a.east.pluginMessageCount(subchannel, "done") > 0 })
	}
	for _, b := range []*mctest.Bot{a.ada, a.ben, a.cleo} {
		for _, m := range b.PluginMessages() {
			if m.Channel != protocol.BrandChannel {
				t.Errorf("%s's client received %q, want only brand messages", b.Name(), m)
			}
		}
	}
	a.expectNoViolations()
}

func TestForwardsArriveCompleteAndInOrder(t *testing.T) {
	a := newTwoProxyFixture(t)
	var want [][]byte
	for i := range 40 {
		message, inner := forwardMessage("Forward", "survival-0", "my:channel", strings.Repeat(string(rune('a'+i%26)), 1+i*800))
		want = append(want, inner)
		a.sendFromPlugin(a.lobby, "Ada", message)
	}
	got := func() [][]byte { return pluginInbox(a.servers["survival-0"], "Ben") }
	a.eventually("all messages have arrived", func() bool { return len(got()) == len(want) })
	if !slices.EqualFunc(got(), want, bytes.Equal) {
		t.Error("the messages were reordered or changed")
	}
	a.expectNoViolations()
}

func TestPluginRequestsUseLocalPlayersWithoutManager(t *testing.T) {
	a := newTwoProxyFixture(t)
	a.manager.stop()
	a.eventually("the manager is disconnected", func() bool { return !a.east.manager.Connected() })
	a.sendFromPlugin(a.lobby, "Ada", bungeeMessage("PlayerList", "ALL"))
	a.expectPluginMessage(a.lobby, "Ada", bungeeMessage("PlayerList", "ALL", "Ada").Data)
	message, _ := forwardMessage("Forward", "survival-0", "my:channel", "lost")
	a.sendFromPlugin(a.lobby, "Ada", message)
	a.eventually("the message is counted as unreachable", func() bool { return a.east.pluginMessageCount(bungee.Forward, "unreachable") == 1 })
	a.expectNoViolations()
}
