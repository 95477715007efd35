// SPDX-License-Identifier: Apache-2.0

package serverlist

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
)

// wide encodes Latin-1 text as UTF-16, after its length.
func wide(text string) string {
	encoded := []byte{0, byte(len([]rune(text)))}
	for _, char := range text {
		encoded = append(encoded, 0, byte(char))
	}
	return string(encoded)
}

// deliveries returns connections that receive the same bytes at once, and one by one.
func deliveries(t *testing.T, sent string) []*protocol.Conn {
	t.Helper()
	var conns []*protocol.Conn
	for _, in := range []io.Reader{strings.NewReader(sent), iotest.OneByteReader(strings.NewReader(sent))} {
		conn := protocol.NewClientConn(&fakeConn{in: in})
		if err := conn.AwaitInput(); err != nil {
			t.Fatal(err)
		}
		conns = append(conns, conn)
	}
	return conns
}

func TestLegacyPingIsAnsweredInItsFormat(t *testing.T) {
	info := Info{
		MOTD: "<#ffab00>Fri\x00day §lGames<br>second line", Online: 3, Limit: 20,
		Clients: directory.Clients{Protocols: []int32{769, 770}, Versions: "1.21"},
	}
	const full = "§1\x00770\x001.21\x00§6Friday §6§lGames\x003\x0020"
	withHost := func(host string) string {
		return "\xfe\x01\xfa" + wide("MC|PingHost") + "\x00\x1b\x4e" + wide(host) + "\x00\x00\x63\xdd"
	}
	long := strings.Repeat("h", 255)
	for name, tc := range map[string]struct{ sent, wantHost, want string }{
		"1.3":                  {"\xfe", "", "Friday Games§3§20"},
		"1.4":                  {"\xfe\x01", "", full},
		"1.6":                  {withHost("mc.example"), "mc.example", full},
		"the longest host":     {withHost(long), long, full},
		"1.6 without its data": {"\xfe\x01\xfa", "", full},
		"endless data":         {"\xfe\x01\xfa" + strings.Repeat("\xff", 1<<16), "", full},
	} {
		for _, conn := range deliveries(t, tc.sent) {
			ping, ok := ReadLegacyPing(conn)
			if host := ping.Handshake().RawHost; !ok || host != tc.wantHost || conn.Buffered() > 2*maxLegacyPing {
				t.Errorf("%s: got the host %q, %t after %d bytes, want %q", name, host, ok, conn.Buffered(), tc.wantHost)
			}
			var answer bytes.Buffer
			if err := ping.Answer(&answer, info); err != nil || answer.String() != "\xff"+wide(tc.want) {
				t.Errorf("%s: got %q, %v, want %q", name, answer.String(), err, tc.want)
			}
		}
	}
}

// The lengths 254 and 382 are encoded as FE 01 and FE 02.
func TestHandshakeIsNotMistakenForLegacyPing(t *testing.T) {
	for _, length := range []int{254, 382} {
		payload := bytes.Repeat([]byte{1}, length-1)
		sent, err := protocol.AppendFrame(nil, protocol.NoCompression, protocol.HandshakeIntention, payload)
		if err != nil || sent[0] != 0xfe {
			t.Fatalf("the frame is %q, %v", sent, err)
		}
		for _, conn := range deliveries(t, string(sent)) {
			var frame protocol.Frame
			if _, isLegacy := ReadLegacyPing(conn); isLegacy || conn.ReadFrame(&frame) != nil {
				t.Fatalf("the handshake of %d bytes was not read", length)
			}
			if got, err := frame.Payload(); err != nil || !bytes.Equal(got, payload) {
				t.Errorf("the handshake of %d bytes became %q, %v", length, got, err)
			}
		}
	}
}
