// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"io"
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// legacyPingTo returns the ping of a 1.6 client.
func legacyPingTo(host string) []byte {
	ping := []byte("\xfe\x01\xfa")
	add := func(text string) {
		ping = append(ping, 0, byte(len(text)))
		for _, char := range []byte(text) {
			ping = append(ping, 0, char)
		}
	}
	add("MC|PingHost")
	ping = append(ping, 0, byte(7+2*len(host)), 78)
	add(host)
	return append(ping, 0, 0, 0x63, 0xdd)
}

// legacyAnswer returns the Latin-1 text of an answer, with | between its fields.
func legacyAnswer(packet []byte) string {
	var text []rune
	for i := 4; i < len(packet); i += 2 {
		text = append(text, rune(packet[i]))
	}
	return strings.ReplaceAll(string(text), "\x00", "|")
}

func TestLegacyPingIsAnsweredWhileTheClientWaits(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	client := dial(t, n.startProxy()).NetConn()
	if _, err := client.Write([]byte("\xfe\x01")); err != nil {
		t.Fatal(err)
	}
	packet, err := io.ReadAll(client)
	if got := legacyAnswer(packet); err != nil || !strings.HasPrefix(got, "§1|") || !strings.HasSuffix(got, "|A §agreen§r network|0|500") {
		t.Errorf("got %q, %v, want the MOTD and the counts", got, err)
	}
}

func TestLegacyPingNeedsAKnownHostAndWakesNoWorld(t *testing.T) {
	f := newHiddenFixture(t)
	f.changeWorlds(func(g *agentv1alpha1.DirectoryGroup) { g.Motd, g.MaxPlayers = "§6Game", 20 })
	if got := legacyAnswer(answerTo(t, f.proxy, legacyPingTo(survivalHost))); !strings.HasSuffix(got, "|§6Game|0|20") {
		t.Errorf("the known host got %q, want the entry of its world", got)
	}
	if got := answerTo(t, f.proxy, legacyPingTo("other.example.com")); len(got) > 0 {
		t.Errorf("the unknown host got %q", got)
	}
	if waiting := f.proxy.report().GetReport().GetWaiting(); len(waiting) > 0 {
		t.Errorf("waiting = %v, want nobody", waiting)
	}
}

func TestLegacyPingsAreRateLimited(t *testing.T) {
	n := newNetwork(t)
	n.settings.RateLimits = &agentv1alpha1.RateLimits{StatusBurst: 1}
	p := n.startProxyWithFrozenLimits()
	if first, second := answerTo(t, p, legacyPingTo("h")), answerTo(t, p, legacyPingTo("h")); len(first) == 0 || len(second) > 0 {
		t.Errorf("got %q and %q, want only a first answer", first, second)
	}
}
