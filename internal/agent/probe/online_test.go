// SPDX-License-Identifier: Apache-2.0

package probe_test

import (
	"net"
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/probe"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// startForge serves logins like a Forge server of 1.16.5, which refuses a client without its host suffix.
func startForge(t *testing.T, answer int32) probe.Game {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	t.Cleanup(func() { _ = listener.Close(); <-done })
	go func() {
		defer close(done)
		for nc, err := listener.Accept(); err == nil; nc, err = listener.Accept() {
			conn := protocol.NewConn(nc)
			hello := read(t, conn, protocol.HandshakeIntention)
			if start := protocol.NewReader(read(t, conn, protocol.LoginStart)); start.String(16) == "" || len(start.Rest()) > 0 {
				t.Error("the Login Start of this version has only a name")
			}
			if strings.Contains(string(hello), "\x00FML2\x00") {
				write(t, conn, answer, nil)
			} else {
				write(t, conn, protocol.LoginDisconnect, protocol.NewWriter().String(`"This server has mods"`).Bytes())
			}
			_ = nc.Close()
		}
	}()
	return probe.Game{Host: "127.0.0.1", Port: int32(listener.Addr().(*net.TCPAddr).Port), Protocol: 754}
}

func TestOnlineGetsPastTheRefusalOfForge(t *testing.T) {
	for answer, want := range map[int32]agentv1alpha1.ForwardingState{
		protocol.LoginEncryptionRequest: agentv1alpha1.ForwardingState_FORWARDING_STATE_ONLINE_MODE,
		protocol.LoginSuccess:           agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE,
	} {
		if got, err := probe.Online(t.Context(), startForge(t, answer)); got != want || err != nil {
			t.Errorf("after packet %#x: Online() = %v, %v, want %v", answer, got, err, want)
		}
	}
}
