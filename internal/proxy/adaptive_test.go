// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"fmt"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func TestAdaptiveSpreadsOverStayingServers(t *testing.T) {
	n := newNetwork(t)
	n.staying = 2
	lobbies := []string{"lobby-a", "lobby-b", "lobby-c"}
	for _, name := range lobbies {
		n.addServer(name, serverOptions{})
	}
	proxies := []*Proxy{n.startProxy(), n.startProxy()}
	n.configure(func(s *agentv1alpha1.ProxySettings) {
		s.Strategy = agentv1alpha1.RoutingStrategy_ROUTING_STRATEGY_ADAPTIVE
	})
	players, joined := 0, map[string]int{}
	expectJoins := func(servers ...string) {
		for _, want := range servers {
			players++
			bot := n.join(proxies[players%2], fmt.Sprint("player", players), lobbies...)
			if got := n.waitForServer(bot, lobbies...); got != want {
				t.Fatalf("player %d joined %s, want %s", players, got, want)
			}
			joined[want]++
			n.eventually("the server counts the player", func() bool { return len(n.servers[want].Players()) == joined[want] })
			n.publish()
		}
	}
	expectJoins("lobby-a", "lobby-b", "lobby-a", "lobby-b")

	// The manager now expects the third server to stay too.
	n.mu.Lock()
	n.staying = 3
	n.mu.Unlock()
	n.publish()
	expectJoins("lobby-c", "lobby-c", "lobby-a")
}
