// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"fmt"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// longHold is a hold time in seconds that is longer than any test.
const longHold = 3600

// waitForHoldOrDisconnect waits until the player is held or disconnected. It returns the reason for
// the disconnect, or "" for a held player.
func (n *network) waitForHoldOrDisconnect(p *Proxy, b *mctest.Bot) string {
	n.t.Helper()
	n.eventually("the player is held or disconnected", func() bool { return b.Err() != nil || len(p.waiting()) > 0 })
	if b.Err() == nil {
		return ""
	}
	return n.waitForDisconnect(b)
}

func TestKickFromOnlyServerDisconnectsWithoutHold(t *testing.T) {
	banned := protocol.Plain("You are banned")
	for name, kicked := range map[string]func(n *network, p *Proxy, lobby *server) *mctest.Bot{
		"in play": func(n *network, p *Proxy, lobby *server) *mctest.Bot {
			b := n.join(p, "Ada", "lobby-a")
			if err := lobby.Kick("Ada", banned); err != nil {
				n.t.Fatal(err)
			}
			return b
		},
		"before the registries": func(n *network, p *Proxy, lobby *server) *mctest.Bot {
			lobby.Refuse(mctest.AtConfiguration, banned)
			return n.connect(p, "Ada")
		},
		"after the registries, which needs a transfer": func(n *network, p *Proxy, lobby *server) *mctest.Bot {
			lobby.Refuse(mctest.AfterRegistries, banned)
			b, err := n.connect(p, "Ada").Follow(n.ctx)
			if err != nil {
				n.t.Fatal(err)
			}
			n.t.Cleanup(b.Leave)
			return b
		},
		"at the end of the configuration": func(n *network, p *Proxy, lobby *server) *mctest.Bot {
			lobby.Refuse(mctest.AtConfigurationEnd, banned)
			return n.connect(p, "Ada")
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.settings.HoldSeconds = longHold
			lobby, p := n.addServer("lobby-a", serverOptions{}), n.startProxy()
			if got := n.waitForHoldOrDisconnect(p, kicked(n, p, lobby)); got != "You were disconnected from lobby-a: You are banned" {
				t.Errorf("disconnect reason = %q, want the server's kick message", got)
			}
			if lobby.Joins() > 1 {
				t.Errorf("joins = %d, want at most 1", lobby.Joins())
			}
		})
	}
}

func TestPlayerIsHeldIfServerMayBecomeAvailable(t *testing.T) {
	kick := func(s *server) error { return s.Kick("Ada", protocol.Plain("Goodbye")) }
	for name, lose := range map[string]func(n *network, lobby *server) error{
		"the server crashes":    func(_ *network, lobby *server) error { return lobby.DropConnection("Ada") },
		"the server shuts down": func(_ *network, lobby *server) error { lobby.Stop(); return nil },
		"the server is full": func(_ *network, lobby *server) error {
			return lobby.Kick("Ada", protocol.Text{Translate: "multiplayer.disconnect.server_full"})
		},
		"the server has closed its door": func(n *network, lobby *server) error {
			n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_BY_NAME)
			return kick(lobby)
		},
		"the server is not in a fallback group": func(n *network, lobby *server) error {
			n.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"limbo"} })
			return kick(lobby)
		},
		"the other server is full": func(n *network, lobby *server) error {
			n.addServer("lobby-b", serverOptions{}).agent.SetRefusal(refusalFull)
			return kick(lobby)
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.settings.HoldSeconds = longHold
			lobby, p := n.addServer("lobby-a", serverOptions{}), n.startProxy()
			b := n.join(p, "Ada", "lobby-a")
			if err := lose(n, lobby); err != nil {
				t.Fatal(err)
			}
			if got := n.waitForHoldOrDisconnect(p, b); got != "" {
				t.Errorf("disconnect reason = %q, want a held player", got)
			}
		})
	}
}

func TestHoldDialogDoesNotHideDisconnectReason(t *testing.T) {
	for _, version := range []int32{771, 777} {
		t.Run(fmt.Sprint("protocol ", version), func(t *testing.T) {
			n := newNetwork(t)
			n.settings.HoldSeconds = longHold
			p := n.startProxy()
			b := n.connect(p, "Ada", withProtocol(version))
			n.eventually("the dialog is shown", b.ShowsDialog)
			p.player("Ada").Disconnect(protocol.Plain("Goodbye"))
			n.expectDisconnect(b, "Goodbye")
		})
	}
}

func TestOpenBundleDoesNotHideDisconnectReason(t *testing.T) {
	n := newNetwork(t)
	lobby, p := n.addServer("lobby-a", serverOptions{}), n.startProxy()
	b := n.join(p, "Ada", "lobby-a")
	if err := lobby.OpenBundle("Ada"); err != nil {
		t.Fatal(err)
	}
	lobby.Broadcast("in the bundle")
	n.expectChat(b, "in the bundle")
	p.player("Ada").Disconnect(protocol.Plain("Goodbye"))
	n.expectDisconnect(b, "Goodbye")
}
