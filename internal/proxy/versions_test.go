// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

func TestPlayersReadTheVersionsThatTheServersAccept(t *testing.T) {
	t.Parallel()
	rows, err := protocol.ParseTable([]byte("[" + string(protocolRow(t)) + "]"))
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		protocols   []int32
		fallback    []string
		wantListed  int32
		wantRefusal string
	}{
		"one version":                       {[]int32{775}, []string{"survival", "missing"}, 775, "Please join with Minecraft 26.1 - 26.1.2."},
		"ViaVersion":                        {[]int32{763, 769, 775, 776, 777}, []string{"survival"}, 777, "Please join with Minecraft 1.21.4, 26.1 - 26.3."},
		"a later group that may accept all": {[]int32{775}, []string{"survival", "lobby"}, 777, "This network supports Minecraft 1.20.5 to " + newestRelease + "."},
		"an unsupported game":               {[]int32{unknownProtocol}, []string{"survival"}, 0, "The servers run Minecraft 99.1, which this network does not support. Please tell the network's owner."},
	} {
		t.Run(name, func(t *testing.T) {
			f := newWorldFixture(t, tt.fallback...)
			f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) {
				g.Game = &agentv1alpha1.GameVersion{Version: "99.1", Protocols: tt.protocols}
			})
			if status, err := ping.Ping(f.ctx, f.proxy.address(), 777); err != nil || status.Protocol != tt.wantListed {
				t.Errorf("Ping() = %+v, %v, want protocol %d", status, err, tt.wantListed)
			}
			f.expectDisconnect(f.connect(f.proxy, "Ada", func(s *mctest.BotSettings) { s.Protocol, s.ExtraVersions = unknownProtocol, rows }), tt.wantRefusal)
		})
	}
}

func TestClientOfAnotherVersionWakesNoWorld(t *testing.T) {
	t.Parallel()
	const advice = " runs Minecraft 26.1.2. Please join with that version."
	for name, queueLength := range map[string]int32{"without a queue": 0, "with a queue": 10} {
		t.Run(name, func(t *testing.T) {
			f := newWorldFixture(t, "survival")
			f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) {
				g.Game, g.WorldProtocols, g.MaxQueueLength = &agentv1alpha1.GameVersion{Version: "26.1.2"}, []int32{775, 775, 0}, queueLength
				g.StoppedOrdinals = []int32{2}
			})
			f.expectDisconnect(f.connect(f.proxy, "Ada", withProtocol(777)), "survival"+advice)

			f.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"lobby"} })
			ben := f.connect(f.proxy, "Ben", withHost(survivalHost), withProtocol(777))
			f.waitForServer(ben, "lobby-a")
			f.expectChat(ben, "survival"+advice)
			f.runCommand(ben, "server survival-1")
			f.expectChat(ben, "survival-1"+advice)
			f.expectNamed()
			if queueLength > 0 {
				return // A queue gives no turn without a manager.
			}
			f.expectWake(f.connect(f.proxy, "Cleo", withHost(survivalHost), withProtocol(775)), "survival-0")
			f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.StoppedOrdinals = nil })
			f.runCommand(ben, "server survival-2")
			f.expectWake(ben, "survival-2")
		})
	}
}

func TestWorldOfAnotherVersionIsSkipped(t *testing.T) {
	t.Parallel()
	for name, queueLength := range map[string]int32{"without a queue": 0, "with a queue": 10} {
		t.Run(name, func(t *testing.T) {
			f := newWorldFixture(t, "survival")
			f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) {
				g.WorldProtocols, g.MaxQueueLength = []int32{775, 777, 775}, queueLength
			})
			f.connect(f.proxy, "Ada", withProtocol(777))
			f.expectNamed("survival-1")
		})
	}
}

// The README's servers run an older Paper with ViaVersion, whose login differs from the game's.
func TestNewestClientJoinsAndSwitchesBetweenServersWithViaVersion(t *testing.T) {
	n := newNetwork(t)
	sessions, online := n.startSessionServer()
	for _, name := range []string{"lobby-a", "survival-0"} {
		n.addServer(name, serverOptions{settings: mctest.Settings{ViaVersion: true, World: mctest.World{Bytes: 64 << 10}}})
	}
	n.addExternal(2, func(s *mctest.Settings) { s.ViaVersion = true })
	b := n.connect(n.startProxy(online), "", withAccount(sessions, ada), withProtocol(newestProtocol))
	n.waitForServer(b, "lobby-a")
	for _, next := range [][2]string{{"survival-0", "survival-0"}, {"modded", moddedServer}} {
		n.runCommand(b, "server "+next[0])
		n.waitForServer(b, next[1])
	}
	n.expectNoViolations()
}
