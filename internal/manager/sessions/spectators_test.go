// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"testing"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

func spectating(name, server string) *agentv1alpha1.RosterEntry {
	return &agentv1alpha1.RosterEntry{Player: &agentv1alpha1.Player{Name: name}, Server: server, Watches: true}
}

func roster(entries ...*agentv1alpha1.RosterEntry) *agentv1alpha1.ProxyReport {
	return &agentv1alpha1.ProxyReport{Roster: entries}
}

func spectators(names ...string) *agentv1alpha1.ServerOrder {
	list := &agentv1alpha1.Spectators{}
	for _, name := range names {
		list.Players = append(list.Players, &agentv1alpha1.Player{Name: name})
	}
	return &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Spectators{Spectators: list}}
}

// openLobby opens a session for lobby-a's agent and reads the welcome.
func (f *fixture) openLobby(hello *agentv1alpha1.Hello) *ServerSession {
	f.Helper()
	session := f.OpenServer(serverPod("u"), hello)
	f.wantOrder(session, &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Welcome{Welcome: newWelcome(f.version)}})
	return session
}

func TestAgentReceivesSpectatorsOfAllProxies(t *testing.T) {
	f := newFixture(t)
	session := f.openLobby(&agentv1alpha1.Hello{})
	f.wantIdle(anyOrder(session.pick))
	first, second := f.OpenProxy(proxyPod("1"), currentProxy), f.OpenProxy(proxyPod("2"), currentProxy)
	f.proxyReport(first, roster(spectating("Zoe", "lobby-a"), spectating("Eve", "game-a"), steveOn("lobby-a", "")))
	f.wantOrder(session, spectators("Zoe"))
	f.proxyReport(second, roster(spectating("Ada", "lobby-a")))
	f.wantOrder(session, spectators("Ada", "Zoe"))
	f.wantIdle(anyOrder(session.pick))
	f.proxyReport(first, roster())
	f.wantOrder(session, spectators("Ada"))
	f.Forget("2")
	f.wantOrder(session, spectators())
}

func TestSpectatorsAreResentOnResyncAndRenewal(t *testing.T) {
	f := newFixture(t)
	proxy := f.OpenProxy(proxyPod("1"), currentProxy)
	f.proxyReport(proxy, roster(spectating("Ada", "lobby-a")))
	first := f.openLobby(&agentv1alpha1.Hello{})
	f.wantOrder(first, spectators("Ada"))
	f.clock.Step(ResyncInterval - time.Second)
	f.wantIdle(anyOrder(first.pick))
	f.clock.Step(time.Second)
	f.wantOrder(first, &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Welcome{Welcome: newWelcome(f.version)}})
	f.wantOrder(first, spectators("Ada"))
	f.wantOrder(f.openLobby(&agentv1alpha1.Hello{}), spectators("Ada"))
}

func TestSpectatorsOfOtherNetworksAreIgnored(t *testing.T) {
	f := newFixture(t)
	session := f.openLobby(&agentv1alpha1.Hello{})
	other := proxyPod("1")
	other.Network = "staging"
	f.proxyReport(f.OpenProxy(other, currentProxy), roster(spectating("Ada", "lobby-a")))
	f.wantIdle(anyOrder(session.pick))
}
