// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// During a rotation, some servers have the new secret and some the old secret. The proxy signs the
// forwarding data with the secret that each server has.
func TestPlayersReachServersWithEitherSecretDuringRotation(t *testing.T) {
	for name, secrets := range map[string][]string{
		"new first": {"the next secret", secret},
		"old first": {secret, "the next secret"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			n.addServer("lobby-a", serverOptions{})
			n.addServer("survival-0", serverOptions{settings: mctest.Settings{ForwardingSecret: "the next secret"}})
			p := n.startProxy(func(c *Config) { c.Secrets = [][]byte{[]byte(secrets[0]), []byte(secrets[1])} })
			b := n.join(p, "Ada", "lobby-a")
			for _, to := range []string{"survival-0", "lobby-a"} {
				if err := p.player("Ada").Switch(n.ctx, to); err != nil {
					t.Fatal(err)
				}
				n.waitForServer(b, to)
			}
			n.removeServer("lobby-a")
			n.configure(func(s *agentv1alpha1.ProxySettings) { s.FallbackGroups = []string{"survival"} })
			n.waitForServer(n.connect(p, "Ben"), "survival-0")
			if problems := p.report().GetReport().GetForwardingProblems(); len(problems) > 0 {
				t.Errorf("forwarding problems = %v, want none", problems)
			}
		})
	}
}

func TestServerWithUnknownSecretIsNotJoined(t *testing.T) {
	n := newNetwork(t)
	n.settings.HoldSeconds = 0
	stranger := n.addServer("lobby-a", serverOptions{settings: mctest.Settings{ForwardingSecret: "of another network"}})
	p := n.startProxy()
	n.waitForDisconnect(n.connect(p, "Ada"))
	if got := len(stranger.Players()); got != 0 {
		t.Errorf("players on the server = %d, want 0", got)
	}
}

// During a rotation an agent accepts both secrets, but its game knows only the secret that it was
// started with. If the game refuses the first secret, the proxy must retry with the other.
func TestBackendLoginRetriesWithOtherSecret(t *testing.T) {
	for server, reason := range map[string]string{"Paper": "Unable to verify player details", "Minestom": "Invalid proxy response!"} {
		t.Run(server, func(t *testing.T) {
			n := newNetwork(t)
			n.settings.HoldSeconds = 0
			game := n.startServer("lobby-a", serverOptions{settings: mctest.Settings{ForwardingSecret: "the next secret", WrongSecretReason: reason}})
			n.addServer("lobby-a", serverOptions{}).entry.Address = game.Address()
			p := n.startProxy(func(c *Config) { c.Secrets = [][]byte{[]byte(secret), []byte("the next secret")} })
			n.waitForServer(n.connect(p, "Ada"), "lobby-a")
			game.Refuse(mctest.AtLogin, protocol.Plain("VIPs only"))
			n.expectDisconnect(n.connect(p, "Ben"), "Could not connect to lobby-a: VIPs only")
		})
	}
}
