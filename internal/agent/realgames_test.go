// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// serveAsPaper plays Paper 1.21.4 in online mode, with a plugin that has chosen the status.
func serveAsPaper(t *testing.T, ip, status, query string) {
	t.Helper()
	listener, err := net.Listen("tcp", net.JoinHostPort(ip, "25565"))
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	t.Cleanup(func() { _ = listener.Close(); <-done })
	go func() {
		defer close(done)
		for nc, err := listener.Accept(); err == nil; nc, err = listener.Accept() {
			conn := protocol.NewConn(nc)
			var frame protocol.Frame
			_ = conn.ReadFrame(&frame)
			payload, _ := frame.Payload()
			hello, _ := protocol.ParseHandshake(payload)
			_ = conn.ReadFrame(&frame)
			switch {
			case !strings.HasSuffix(hello.RawHost, query):
			case hello.Intent == protocol.IntentStatus:
				_ = conn.WritePacket(protocol.StatusResponse, protocol.NewWriter().String(status).Bytes())
			case hello.Protocol != 769:
				_ = conn.WritePacket(protocol.LoginDisconnect, protocol.NewWriter().String(`"Outdated client"`).Bytes())
			default:
				_ = conn.WritePacket(protocol.LoginEncryptionRequest, protocol.NewWriter().String("").String("key").String("salt").Bool(true).Bytes())
			}
			_ = nc.Close()
		}
	}()
}

func writeGameFile(t *testing.T, dir, name, content string) {
	t.Helper()
	name = filepath.Join(dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(content), 0o644)); err != nil {
		t.Fatal(err)
	}
}

func TestGameWithAServerListPluginBecomesReady(t *testing.T) {
	const plain = `{"version":{"name":"Paper 1.21.4","protocol":769},"players":{"online":0,"max":20}}`
	for name, tt := range map[string]struct{ status, ids, query string }{
		"no plugin":      {status: plain},
		"maintenance":    {status: `{"version":{"name":"Maintenance","protocol":-1},"players":{"online":0,"max":20}}`},
		"hidden count":   {status: `{"version":{"name":"Paper 1.21.4","protocol":769}}`},
		"connection IDs": {status: plain, ids: "a&b,c", query: "?_id=a%26b"},
	} {
		t.Run(name, func(t *testing.T) {
			p, _ := newOnlinePod(t)
			// Here a hidden count includes the connections of other tests.
			p.spec.DataDir, p.spec.MaxPlayers = t.TempDir(), 10000
			writeGameFile(t, p.spec.DataDir, "server.properties", "allowed-connection-ids="+tt.ids)
			serveAsPaper(t, p.ip, tt.status, tt.query)
			p.startAgent()
			p.waitForReady()
			if err := p.reservePassed(seatrequest.PassedOnline); err != nil || !p.passesStartupProbe() {
				t.Errorf("seat request = %v, want a seat and a passed startup probe", err)
			}
		})
	}
}
