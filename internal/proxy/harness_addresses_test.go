// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"io"
	"net"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/testing/managertest"
)

// A proxy keeps dialing a manager or an agent that has stopped. On a shared IP address, the port may
// by then belong to another test.
func TestNoListenerOfTheFixtureUsesLocalhost(t *testing.T) {
	f := newEntryNetwork(newNetwork(t))
	addresses := map[string]string{
		"the manager":    f.manager.endpoint,
		"a fake manager": managertest.StartFor(t, t.TempDir(), managertest.Hooks{}).Address,
		"the Service":    f.service.Addr().String(),
		"an entry":       f.servers["hub"],
		"a proxy":        f.startProxy().address(),
		"a game":         f.lobby.Address(),
		"an agent":       f.lobby.agent.Address(),
	}
	for name, address := range addresses {
		if host, _, _ := net.SplitHostPort(address); host == localhost.String() {
			t.Errorf("address of %s = %s, want one that no other test uses", name, address)
		}
	}
}

func TestServiceWithoutProxyClosesConnections(t *testing.T) {
	f := &entryNetwork{upstreamNetwork: behindVelocity(newNetwork(t)), ports: map[string]*entryPort{}, servers: map[string]string{}}
	f.addEntry("hub", "lobby")
	for _, address := range []string{f.service.Addr().String(), f.servers["hub"]} {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(conn); len(got) > 0 || err != nil {
			t.Errorf("reading from %s = %q, %v, want a closed connection", address, got, err)
		}
		conn.Close()
	}
}
