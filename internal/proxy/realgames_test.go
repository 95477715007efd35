// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

func (f *passFixture) startLoginAs(t *testing.T, version int32, host string) *protocol.Conn {
	t.Helper()
	conn := dial(t, f.proxy)
	_ = conn.QueuePacket(0, protocol.Handshake{Protocol: version, RawHost: host, Port: 25565, Intent: protocol.IntentLogin}.Payload())
	_ = conn.WritePacket(protocol.LoginStart, protocol.AnyLoginStartPayload(version, ada))
	return conn
}

// A client of 26.4 adds a query to the host when it has followed an SRV record.
func TestForcedHostMatchesBothNamesOfAnSRVRecord(t *testing.T) {
	for name, host := range map[string]string{
		"plain":           survivalHost,
		"dot":             survivalHost + ".",
		"target":          survivalHost + "?_o=example.com%3A25565",
		"target with dot": survivalHost + ".?_o=example.com%3A25565",
		"Cloudflare":      cloudflarePrefix + survivalHost + ".?_o=example.com%3A25565",
		"typed name":      "node.example.net.?_id=%&_o=" + survivalHost + ":25565\x00FORGE",
	} {
		t.Run(name, func(t *testing.T) {
			f := newPassFixture(newNetwork(t))
			accept := f.listenAsWorld()
			conn := f.startLoginAs(t, unknownProtocol, host)
			_, _ = accept().Write(framed(protocol.LoginEncryptionRequest, nil))
			var answer protocol.Frame
			if err := conn.ReadFrame(&answer); err != nil || answer.ID != protocol.LoginEncryptionRequest {
				t.Errorf("the client got packet %d, %v, want the game's answer", answer.ID, err)
			}
		})
	}
}

func TestOldClientIsToldToRetryBeforeItGivesUp(t *testing.T) {
	n := newNetwork(t)
	fake := clocktesting.NewFakeClock(time.Now())
	n.clock, n.drainTimeout = fake, 0
	f := newPassFixture(n)
	conn := f.startLoginAs(t, 5, survivalHost)
	f.eventually("Ada waits", func() bool { return len(f.proxy.namedWorlds()) == 1 })
	fake.Step(19 * time.Second)
	var answer protocol.Frame
	if err := conn.ReadFrame(&answer); err != nil || answer.ID != protocol.LoginDisconnect {
		t.Errorf("the client got packet %d, %v, want a refusal", answer.ID, err)
	}
}
