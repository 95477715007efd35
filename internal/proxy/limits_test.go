// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

func TestFullNetworkAdmitsOnlyPlayersWithPermission(t *testing.T) {
	n := newNetwork(t)
	n.settings.PlayerLimit, n.settings.EnforcePlayerLimit = 2, true
	n.settings.Permissions = []*agentv1alpha1.PermissionGroup{{
		Name: "staff", TrustOfflineNames: true, Players: []string{"Eve"}, Permissions: []string{"spawnery.join.limit"},
	}}
	n.addServer("lobby-a", serverOptions{})
	p := n.startProxy()
	n.join(p, "Ada", "lobby-a")
	n.join(p, "Bob", "lobby-a")
	const wantReason = "The network is full: 2 players are online. Please try again later."
	n.expectDisconnect(n.connect(p, "Cid"), wantReason)
	n.join(p, "Eve", "lobby-a")
	other := n.startProxy() // startProxy also publishes the current player count
	other.peer().OnConnection(channel.Connected)
	n.expectDisconnect(n.connect(other, "Dan"), wantReason)
	other.peer().OnConnection(channel.Disconnected)
	n.join(other, "Dan", "lobby-a") // a disconnected proxy ignores the manager's last player count
	n.configure(func(s *agentv1alpha1.ProxySettings) { s.EnforcePlayerLimit = false })
	n.join(p, "Cid", "lobby-a")
}

func TestPlayersAboveMaxHeldAreRefused(t *testing.T) {
	n := newNetwork(t)
	n.settings.MaxHeld = new(int32(2))
	p := n.startProxy()
	waiting := func() int {
		held := 0
		for _, session := range p.roster.All() {
			if session.Location().WaitingFor != "" {
				held++
			}
		}
		return held
	}
	bots := []*mctest.Bot{n.connect(p, "Ada"), n.connect(p, "Bob")}
	n.eventually("two players are held", func() bool { return waiting() == 2 })
	want := "The queue for lobby is full. Please try again in a moment."
	n.expectDisconnect(n.connect(p, "Cid"), want)
	bots[0].Leave()
	n.eventually("a held player has left", func() bool { return waiting() == 1 })
	n.connect(p, "Dan")
	n.eventually("a new player is held", func() bool { return waiting() == 2 })
	n.addServer("lobby-a", serverOptions{})
	n.waitForServer(bots[1], "lobby-a")
	n.eventually("no player is counted as held", func() bool { return p.front.Players.Held.Count() == 0 })
}
