// SPDX-License-Identifier: Apache-2.0

//go:build peers

package peers

import (
	"context"
	"fmt"
	"net"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// squidVersion is the newest version that both flying-squid and mineflayer support.
const squidVersion = "1.21.4"

// serveSquid starts a flying-squid server, which does not support forwarding.
func (f *proxyFixture) serveSquid(name string) *Peer {
	f.t.Helper()
	server, err := StartSquid(context.Background(), "SERVER_IP=127.0.0.1", "VERSION="+squidVersion)
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(server.Stop)
	listening := expectEvent(f.t, server, "listening", "")
	f.register(&agentv1alpha1.DirectoryServer{Name: name, Address: fmt.Sprintf("127.0.0.1:%d", listening.Port)})
	return server
}

// The player and the servers are all third-party code. Chunks must pass through the proxy before
// and after a server switch.
func TestMineflayerLoadsFlyingSquidWorldsThroughProxy(t *testing.T) {
	t.Parallel()
	f := startProxy(t, &agentv1alpha1.ProxySettings{Network: "production"}, "http://127.0.0.1:1")
	lobby := f.serveSquid("lobby-1")
	survival := f.serveSquid("survival-0")
	host, port, err := net.SplitHostPort(f.address)
	if err != nil {
		t.Fatal(err)
	}
	player, err := StartMineflayer(context.Background(), ClientSettings{Host: host, Port: port, Version: squidVersion, Name: "Flyer"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(player.Stop)

	world := func(n int) {
		t.Helper()
		event, err := player.WaitNth(testContext(t), n, func(e Event) bool { return e.Kind == "world" })
		if err != nil {
			t.Fatal(err)
		}
		if event.Columns < 9 || event.Text == "" || event.Text == "air" {
			t.Errorf("world %d: %d columns of chunks, and %q under the player", n, event.Columns, event.Text)
		}
	}
	world(1)
	if err := player.Send("hello"); err != nil {
		t.Fatal(err)
	}
	expectEvent(t, player, "chat", "<Flyer> hello")
	f.setDoor("lobby-1", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	expectEvent(t, survival, "join", "")
	expectEvent(t, lobby, "leave", "")
	expectEvent(t, player, "chat", "You were moved here from lobby-1: the server is shutting down")
	world(2)
	for _, e := range player.Events() {
		if e.Kind == "error" || e.Kind == "disconnect" {
			t.Errorf("the player reports %+v", e)
		}
	}
}
