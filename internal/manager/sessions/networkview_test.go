// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// order returns the next order of a server session.
func (f *fixture) order(session *ServerSession) *agentv1alpha1.ServerOrder {
	f.Helper()
	ctx, cancel := context.WithTimeout(f.Context(), time.Minute)
	defer cancel()
	got, err := session.Next(ctx)
	if err != nil {
		f.Fatal(err)
	}
	return got
}

// subscribe sends an agent's report with NetworkWanted set to wanted. While it is true, the manager
// sends the agent the network view, which lists the groups and servers.
func (f *fixture) subscribe(session *ServerSession, wanted bool) {
	f.Helper()
	f.report(session, &agentv1alpha1.ServerReport{NetworkWanted: wanted}, 0, 0)
}

func serverWithAddresses(name string, players int32) *agentv1alpha1.DirectoryServer {
	listed := lobbyServer(name, players)
	listed.Address, listed.SeatAddress = "10.0.0.1:25565", "10.0.0.1:9357"
	return listed
}

func (f *fixture) setServers(all ...*agentv1alpha1.DirectoryServer) {
	f.SetDirectory(objectKey("production"), Directory{Servers: all, Groups: []*agentv1alpha1.DirectoryGroup{{Name: "lobby"}}, Players: 3})
}

func TestNetworkViewOmitsAddresses(t *testing.T) {
	f := newFixture(t)
	proxy := f.OpenProxy(proxyPod("p"), currentProxy)
	f.proxyReport(proxy, &agentv1alpha1.ProxyReport{Roster: []*agentv1alpha1.RosterEntry{{Player: &agentv1alpha1.Player{Name: "Ada"}}}})
	f.setServers(serverWithAddresses("a", 1), serverWithAddresses("b", 2))
	session := f.OpenServer(serverPod("1"), &agentv1alpha1.Hello{})
	if f.order(session).GetWelcome() == nil {
		t.Fatal("the first order is not a welcome")
	}
	f.subscribe(session, false)
	f.wantIdle(anyOrder(session.pick))
	f.subscribe(session, true)
	got := f.order(session).GetNetwork()
	want := &agentv1alpha1.Directory{
		Revision: got.GetRevision(), Full: true, NetworkPlayers: 3,
		Servers: []*agentv1alpha1.DirectoryServer{lobbyServer("a", 1), lobbyServer("b", 2)},
		Groups:  []*agentv1alpha1.DirectoryGroup{{Name: "lobby"}},
		Proxies: []*agentv1alpha1.DirectoryProxies{{Group: "front", Proxies: 1, Players: 1}},
	}
	if diff := cmp.Diff(want, got, protocmp.Transform()); diff != "" {
		t.Errorf("full view (-want +got):\n%s", diff)
	}
	if dir := f.proxyDirectory(proxy); dir.GetServers()[0].GetAddress() == "" || dir.GetProxies() != nil {
		t.Errorf("proxy directory = %v, want addresses and no proxies", dir)
	}
}

// proxyDirectory returns the next directory of a proxy session.
func (f *fixture) proxyDirectory(session *ProxySession) *agentv1alpha1.Directory {
	f.Helper()
	for {
		if dir := f.proxyOrder(session).GetDirectory(); dir != nil {
			return dir
		}
	}
}

func TestNetworkViewUpdatesAreRateLimited(t *testing.T) {
	f := newFixture(t)
	f.setServers(serverWithAddresses("a", 1), serverWithAddresses("b", 2))
	session := f.OpenServer(serverPod("1"), &agentv1alpha1.Hello{})
	f.order(session)
	f.subscribe(session, true)
	first := f.order(session).GetNetwork()
	f.setServers(serverWithAddresses("a", 5), serverWithAddresses("b", 2))
	f.setServers(serverWithAddresses("a", 6), serverWithAddresses("c", 0))
	f.wantIdle(anyOrder(session.pick))
	f.clock.Step(minViewInterval)
	got := f.order(session).GetNetwork()
	want := &agentv1alpha1.Directory{
		Revision: got.GetRevision(), NetworkPlayers: 3, Removed: []string{"b"},
		Servers: []*agentv1alpha1.DirectoryServer{lobbyServer("a", 6), lobbyServer("c", 0)},
		Groups:  []*agentv1alpha1.DirectoryGroup{{Name: "lobby"}},
	}
	if diff := cmp.Diff(want, got, protocmp.Transform()); diff != "" {
		t.Errorf("delta (-want +got):\n%s", diff)
	}
	if got.GetRevision() <= first.GetRevision() {
		t.Errorf("revision = %d, want more than %d", got.GetRevision(), first.GetRevision())
	}
}

func TestNewSubscriptionGetsFullView(t *testing.T) {
	f := newFixture(t)
	f.setServers(serverWithAddresses("a", 1))
	session := f.OpenServer(serverPod("1"), &agentv1alpha1.Hello{})
	f.order(session)
	f.subscribe(session, true)
	f.order(session)
	// Unsubscribe and subscribe again without reading an order in between. The session must still
	// notice the new subscription and send the full view.
	f.subscribe(session, false)
	f.subscribe(session, true)
	if again := f.order(session).GetNetwork(); !again.GetFull() {
		t.Errorf("view = %v, want the full view", again)
	}
	renewed := f.OpenServer(serverPod("1"), &agentv1alpha1.Hello{})
	f.order(renewed)
	if again := f.order(renewed).GetNetwork(); !again.GetFull() {
		t.Errorf("view in a renewed session = %v, want the full view", again)
	}
}

func TestDropDirectoryRemovesNetwork(t *testing.T) {
	f := newFixture(t)
	f.setServers(serverWithAddresses("a", 1))
	session := f.OpenProxy(proxyPod("p"), currentProxy)
	before := f.proxyDirectory(session)
	f.DropDirectory(objectKey("production"))
	if len(f.networks) != 0 {
		t.Errorf("networks = %v, want none", f.networks)
	}
	f.wantIdle(anyOrder(session.pick))
	f.clock.Step(time.Second)
	f.setServers(serverWithAddresses("b", 1))
	if again := f.proxyDirectory(session); again.GetRevision() <= before.GetRevision() || again.GetServers()[0].GetName() != "b" {
		t.Errorf("directory of the recreated network = %v, want server b and a higher revision than %v", again, before)
	}
}

func TestViewerIsWokenOnceUntilItsNextUpdate(t *testing.T) {
	f := newFixture(t)
	session := f.OpenServer(serverPod("1"), &agentv1alpha1.Hello{})
	f.order(session)
	f.subscribe(session, true)
	<-session.signal
	f.wantIdle(anyOrder(session.pick))
	woken := func(players int32) bool {
		f.setServers(serverWithAddresses("a", players))
		select {
		case <-session.signal:
			session.pick(f.clock.Now())
			return true
		default:
			return false
		}
	}
	got := []bool{woken(1), woken(1), woken(2), woken(3)}
	f.clock.Step(minViewInterval)
	f.order(session)
	if diff := cmp.Diff([]bool{true, false, true, false, true}, append(got, woken(4))); diff != "" {
		t.Errorf("woken by the first view, by no change, by two changes, and after an update (-want +got):\n%s", diff)
	}
}
