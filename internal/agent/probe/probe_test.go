// SPDX-License-Identifier: Apache-2.0

package probe_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/probe"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
)

// script sends a fake game's responses to one login.
type script func(t *testing.T, conn *protocol.Conn)

// startGame serves one login with a script. It keeps the connection open until the client closes
// it.
func startGame(t *testing.T, s script) probe.Game {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	t.Cleanup(func() {
		_ = listener.Close()
		<-done
	})
	go func() {
		defer close(done)
		nc, err := listener.Accept()
		if err != nil {
			return
		}
		defer func() { _ = nc.Close() }()
		conn := protocol.NewConn(nc)
		expectLogin(t, conn)
		s(t, conn)
		var frame protocol.Frame
		for conn.ReadFrame(&frame) == nil {
			t.Errorf("unexpected packet %d", frame.ID)
		}
	}()
	address := listener.Addr().(*net.TCPAddr)
	return probe.Game{Host: "127.0.0.1", Port: int32(address.Port), Protocol: 775}
}

func read(t *testing.T, conn *protocol.Conn, id int32) []byte {
	t.Helper()
	var frame protocol.Frame
	if err := conn.ReadFrame(&frame); err != nil {
		t.Error(err)
		return nil
	}
	payload, err := frame.Payload()
	if err != nil || frame.ID != id {
		t.Errorf("read packet %d (%v), want %d", frame.ID, err, id)
	}
	return payload
}

func write(t *testing.T, conn *protocol.Conn, id int32, payload []byte) {
	t.Helper()
	if err := conn.WritePacket(id, payload); err != nil {
		t.Error(err)
	}
}

func expectLogin(t *testing.T, conn *protocol.Conn) {
	t.Helper()
	handshake, err := protocol.ParseHandshake(read(t, conn, protocol.HandshakeIntention))
	if err != nil || handshake.Intent != protocol.IntentLogin || handshake.Protocol != 775 {
		t.Errorf("handshake %+v (%v)", handshake, err)
	}
	profile, err := protocol.ParseLoginStart(read(t, conn, protocol.LoginStart))
	if err != nil || profile.Name != probe.Name || !protocol.ValidName(profile.Name) {
		t.Errorf("login of %+v (%v)", profile, err)
	}
}

func sendSuccess(t *testing.T, conn *protocol.Conn) {
	t.Helper()
	table, err := protocol.DefaultTable()
	if err != nil {
		t.Error(err)
		return
	}
	write(t, conn, protocol.LoginSuccess, protocol.LoginSuccessPayload(table.Newest(), protocol.Profile{Name: probe.Name}, [16]byte{1}, 0))
}

func sendPluginRequest(t *testing.T, conn *protocol.Conn, channel string) {
	t.Helper()
	write(t, conn, protocol.LoginPluginRequest, protocol.PluginRequest{ID: 7, Channel: channel, Data: []byte{4}}.Payload())
}

func TestLoginDetectsForwardingState(t *testing.T) {
	tests := map[string]struct {
		script script
		want   agentv1alpha1.ForwardingState
	}{
		"requests forwarding": {
			func(t *testing.T, conn *protocol.Conn) { sendPluginRequest(t, conn, protocol.ForwardingChannel) },
			agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE,
		},
		"requests forwarding after another channel and a cookie": {
			func(t *testing.T, conn *protocol.Conn) {
				sendPluginRequest(t, conn, "luckperms:hello")
				response, err := protocol.ParsePluginResponse(read(t, conn, protocol.LoginPluginResponse))
				if err != nil || response.ID != 7 || response.Data != nil {
					t.Errorf("response = %+v (%v), want ID 7 and no data", response, err)
				}
				write(t, conn, protocol.LoginCookieRequest, protocol.NewWriter().String("a:b").Bytes())
				cookie, err := protocol.ParseCookieResponse(read(t, conn, protocol.LoginCookieResponse))
				if err != nil || cookie.Key != "a:b" || cookie.Value != nil {
					t.Errorf("cookie %+v (%v), want none", cookie, err)
				}
				sendPluginRequest(t, conn, protocol.ForwardingChannel)
			},
			agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE,
		},
		"turns compression on with Apply Options": {
			func(t *testing.T, conn *protocol.Conn) {
				write(t, conn, protocol.LoginCompression, []byte{64})
				write(t, conn, protocol.LoginApplyOptions, []byte{byte(protocol.OptionCompression)})
				read(t, conn, protocol.LoginOptionsApplied)
				conn.SetCompression(64, protocol.AcceptBelowThreshold)
				sendSuccess(t, conn)
			},
			agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE,
		},
		"requests encryption": {
			func(t *testing.T, conn *protocol.Conn) {
				write(t, conn, protocol.LoginEncryptionRequest, protocol.EncryptionRequest{PublicKey: []byte{1}, VerifyToken: []byte{2}, Authenticate: true}.Payload())
			},
			agentv1alpha1.ForwardingState_FORWARDING_STATE_ONLINE_MODE,
		},
		"accepts without authentication": {sendSuccess, agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE},
		"accepts without authentication, and compresses after the login": {
			func(t *testing.T, conn *protocol.Conn) {
				write(t, conn, protocol.LoginCompression, protocol.NewWriter().VarInt(256).Bytes())
				sendSuccess(t, conn)
			},
			agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE,
		},
		"requests forwarding after it has only announced compression": {
			func(t *testing.T, conn *protocol.Conn) {
				write(t, conn, protocol.LoginCompression, protocol.NewWriter().VarInt(256).Bytes())
				sendPluginRequest(t, conn, "fabric:hello")
				read(t, conn, protocol.LoginPluginResponse)
				sendPluginRequest(t, conn, protocol.ForwardingChannel)
			},
			agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE,
		},
		"accepts without authentication, with compression": {
			func(t *testing.T, conn *protocol.Conn) {
				write(t, conn, protocol.LoginCompression, protocol.NewWriter().VarInt(0).Bytes())
				conn.SetCompression(0, protocol.RejectBelowThreshold)
				sendSuccess(t, conn)
			},
			agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			got, err := probe.Login(ctx, startGame(t, test.script))
			if err != nil || got != test.want {
				t.Errorf("Login() = %v, %v, want %v", got, err, test.want)
			}
		})
	}
}

func TestInconclusiveLoginIsAnError(t *testing.T) {
	tests := map[string]struct {
		script script
		want   string
	}{
		"refused": {
			func(t *testing.T, conn *protocol.Conn) {
				write(t, conn, protocol.LoginDisconnect, protocol.DisconnectPayload(protocol.StateLogin, 775, protocol.Plain("Server is still starting")))
			},
			`the game refused a login: "Server is still starting"`,
		},
		"closed": {
			func(_ *testing.T, conn *protocol.Conn) { _ = conn.Close() },
			"reading the game's login response",
		},
		"malformed": {
			func(t *testing.T, conn *protocol.Conn) { write(t, conn, protocol.LoginPluginRequest, []byte{1, 200}) },
			"malformed packet",
		},
		"too many packets": {
			func(t *testing.T, conn *protocol.Conn) {
				for range 64 {
					write(t, conn, 0x20, nil)
				}
			},
			"none of them showed whether forwarding is enabled",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			if got, err := probe.Login(ctx, startGame(t, test.script)); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("Login() = %v, %v, want an error with %q", got, err, test.want)
			}
		})
	}
}

func TestLoginEndsWithContext(t *testing.T) {
	cause := errors.New("enough")
	ctx, cancel := context.WithCancelCause(t.Context())
	game := startGame(t, func(*testing.T, *protocol.Conn) { cancel(cause) })
	if _, err := probe.Login(ctx, game); !errors.Is(err, cause) {
		t.Errorf("Login() = %v, want %v", err, cause)
	}
}

func TestUnreachableGameIsAnError(t *testing.T) {
	if _, err := probe.Login(t.Context(), probe.Game{Host: loopback.IP(), Port: 20000}); err == nil {
		t.Error("Login() succeeded on a closed port")
	}
}
