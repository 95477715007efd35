// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
)

// recordingConn reads from in, and records what is written.
type recordingConn struct {
	net.Conn
	in  io.Reader
	out bytes.Buffer
}

func (c *recordingConn) Read(p []byte) (int, error)  { return c.in.Read(p) }
func (c *recordingConn) Write(p []byte) (int, error) { return c.out.Write(p) }

func TestClientCompressesWhenItsVersionSays(t *testing.T) {
	// The packet 7 is the first in the configuration phase, in both directions.
	for name, tc := range map[string]struct {
		version  *Version
		options  Options
		sent     string
		wantSent string
	}{
		"after Set Compression":    {builtInRow(777), 0, "\x02\x00\x07", "\x02\x00\x03" + "\x02\x00\x07"},
		"after Login Acknowledged": {version264, OptionCompression, "\x02\x00\x07", "\x01\x03" + "\x02\x00\x07"},
		"never without the option": {version264, 0, "\x01\x07", "\x01\x03" + "\x01\x07"},
	} {
		t.Run(name, func(t *testing.T) {
			wire := &recordingConn{in: strings.NewReader(tc.sent)}
			conn := NewConn(wire)
			var compressor LoginCompressor
			var frame Frame
			err := errors.Join(
				compressor.Follow(conn, tc.version, LoginCompression, []byte{64}),
				compressor.Follow(conn, tc.version, LoginSuccess, LoginSuccessPayload(tc.version, sampleProfile, uuid.Nil, tc.options)),
				conn.AcknowledgeLogin(), conn.WritePacket(7, nil), conn.ReadFrame(&frame),
			)
			if got := wire.out.String(); err != nil || frame.ID != 7 || got != tc.wantSent {
				t.Errorf("read packet %d and sent %q (%v), want packet 7 and %q", frame.ID, got, err, tc.wantSent)
			}
		})
	}
}

// viaVersionLogin is Set Compression, Apply Options and a Login Success without options. Paper does not wait for the answer.
const viaVersionLogin = "\x02\x03\x40" + "\x02\x06\x02" + "\x03\x00\x02\x00"

func TestClientCompressesAfterItsAnswerToApplyOptions(t *testing.T) {
	wire := &recordingConn{in: strings.NewReader(viaVersionLogin)}
	conn := NewConn(wire)
	var compressor LoginCompressor
	for _, want := range []int32{LoginCompression, LoginApplyOptions, LoginSuccess} {
		var frame Frame
		if err := conn.ReadFrame(&frame); err != nil || frame.ID != want {
			t.Fatalf("read packet %d (%v), want %d", frame.ID, err, want)
		}
		payload, err := frame.Payload()
		if err = errors.Join(err, compressor.Follow(conn, version264, frame.ID, payload)); err != nil {
			t.Fatal(err)
		}
	}
	const want = "\x01\x05" + "\x02\x00\x03"
	if err := errors.Join(conn.AcknowledgeLogin(), conn.Flush()); err != nil || wire.out.String() != want {
		t.Errorf("sent %q (%v), want %q", wire.out.String(), err, want)
	}
}

func TestApplyOptionsThatTheClientCannotFollowIsMalformed(t *testing.T) {
	for _, tc := range []struct {
		version *Version
		payload []byte
	}{{version264, nil}, {version264, []byte{byte(OptionEncryption)}}, {version264, []byte{2, 0}}, {builtInRow(777), []byte{2}}} {
		if err := new(LoginCompressor).Follow(connReading(nil), tc.version, LoginApplyOptions, tc.payload); !errors.Is(err, ErrMalformed) {
			t.Errorf("protocol %d: Follow(%x) = %v, want ErrMalformed", tc.version.Number, tc.payload, err)
		}
	}
}

func TestReaderWithoutRowFollowsApplyOptions(t *testing.T) {
	reader := AnyLoginReader{Conn: connReading([]byte(viaVersionLogin))}
	var got []loginPacket
	for id, _, err := reader.Read(); err == nil; id, _, err = reader.Read() {
		got = append(got, loginPacket{ID: id, Threshold: reader.Threshold()})
	}
	want := []loginPacket{{LoginCompression, nil, NoCompression}, {LoginApplyOptions, nil, NoCompression}, {LoginSuccess, nil, 64}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestLoginSuccessWithOtherOptionsIsMalformed(t *testing.T) {
	for _, payload := range [][]byte{nil, {byte(OptionEncryption)}, {0x82}} {
		if err := new(LoginCompressor).Follow(connReading(nil), version264, LoginSuccess, payload); !errors.Is(err, ErrMalformed) {
			t.Errorf("Follow(%x) = %v, want ErrMalformed", payload, err)
		}
	}
}

type loginPacket struct {
	ID        int32
	Payload   []byte
	Threshold int
}

// randomLoginPacket favors short packets, which are the easiest to take for a compression header.
func randomLoginPacket(random *rand.Rand) loginPacket {
	word := strings.Repeat("a", []int{0, 1, 2, 3, 4, 120, 130, 400}[random.IntN(8)])
	profile := Profile{ID: OfflineUUID(fmt.Sprint("player", random.Uint64())), Name: "Ada", Properties: []Property{{Name: "textures", Value: word}}}
	packets := []loginPacket{
		{ID: LoginDisconnect, Payload: NewWriter().String(`"` + word + `"`).Bytes()},
		{ID: LoginDisconnect, Payload: DisconnectPayload(StateLogin, 777, Plain(word))},
		{ID: LoginSuccess, Payload: LoginSuccessPayload(version264, profile, uuid.Nil, OptionCompression)},
		{ID: LoginPluginRequest, Payload: PluginRequest{ID: random.Int32N(200), Channel: word + ":b"}.Payload()},
		{ID: LoginCookieRequest, Payload: NewWriter().String(word + ":b").Bytes()},
	}
	return packets[random.IntN(len(packets))]
}

func TestReaderWithoutRowFollowsEarlyAndLateCompression(t *testing.T) {
	const seed = 264
	random := rand.New(rand.NewPCG(seed, 0))
	for round := range 2000 {
		announced, threshold := []int{NoCompression, 0, 1, 5, 64, 256}[random.IntN(6)], NoCompression
		if early := random.IntN(2) == 0; early {
			threshold = announced
		}
		want := []loginPacket{{LoginCompression, AppendVarInt(nil, int32(announced)), NoCompression}, randomLoginPacket(random), randomLoginPacket(random)}
		want[1].Threshold, want[2].Threshold = threshold, threshold
		var wire []byte
		for _, packet := range want {
			wire, _ = AppendFrame(wire, packet.Threshold, packet.ID, packet.Payload)
		}
		reader := AnyLoginReader{Conn: connReading(wire)}
		var got []loginPacket
		for id, payload, err := reader.Read(); err == nil; id, payload, err = reader.Read() {
			got = append(got, loginPacket{id, bytes.Clone(payload), reader.Threshold()})
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("seed %d, round %d (-want +got):\n%s", seed, round, diff)
		}
	}
}

func TestReaderWithoutRowFollowsASecondThreshold(t *testing.T) {
	reader := AnyLoginReader{Conn: connReading([]byte("\x02\x03\x40" + "\x03\x00\x03\x10" + "\x02\x00\x02"))}
	var got []int
	for _, _, err := reader.Read(); err == nil; _, _, err = reader.Read() {
		got = append(got, reader.Threshold())
	}
	if diff := cmp.Diff([]int{NoCompression, 64, 16}, got); diff != "" {
		t.Errorf("thresholds (-want +got):\n%s", diff)
	}
}

func FuzzAnyLoginReader(f *testing.F) {
	f.Add([]byte("\x02\x03\x40" + "\x02\x00\x02"))
	f.Add([]byte(viaVersionLogin))
	f.Add([]byte("\x02\x03\x00" + "\x04\x00\x02\"\"" + "\x02\x02\x02"))
	f.Fuzz(func(t *testing.T, wire []byte) {
		reader := AnyLoginReader{Conn: connReading(wire)}
		var err error
		for err == nil {
			_, _, err = reader.Read()
		}
		if !errors.Is(err, ErrMalformed) && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Fatalf("Read() = %v, want ErrMalformed or the end of the input", err)
		}
	})
}
