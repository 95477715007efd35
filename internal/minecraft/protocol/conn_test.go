// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"testing"
	"time"
)

// memConn is a connection that reads from and writes to memory.
type memConn struct {
	net.Conn
	in  io.Reader
	out bytes.Buffer
}

func (m *memConn) Read(p []byte) (int, error)  { return m.in.Read(p) }
func (m *memConn) Write(p []byte) (int, error) { return m.out.Write(p) }

func connReading(wire []byte) *Conn { return NewConn(&memConn{in: bytes.NewReader(wire)}) }

func mustFrame(t testing.TB, threshold int, id int32, payload []byte) []byte {
	t.Helper()
	wire, err := AppendFrame(nil, threshold, id, payload)
	if err != nil {
		t.Fatal(err)
	}
	return wire
}

func TestFrameRoundTrip(t *testing.T) {
	noise := make([]byte, 100_000)
	random := rand.New(rand.NewPCG(1, 2))
	for i := range noise {
		noise[i] = byte(random.Uint32())
	}
	for name, tc := range map[string]struct {
		threshold int
		payload   []byte
	}{
		"empty, compression off":       {NoCompression, nil},
		"small, compression off":       {NoCompression, []byte("hello")},
		"large, compression off":       {NoCompression, noise},
		"below the threshold":          {256, noise[:100]},
		"one byte below the threshold": {256, noise[:254]},
		"at the threshold":             {256, noise[:255]},
		"large, compressed":            {256, noise},
		"everything is compressed":     {0, []byte{1}},
		"compressible":                 {64, bytes.Repeat([]byte("spawn"), 50_000)},
	} {
		t.Run(name, func(t *testing.T) {
			c := connReading(append(mustFrame(t, tc.threshold, 0x45, tc.payload), mustFrame(t, tc.threshold, 0x7f, nil)...))
			c.SetCompression(tc.threshold, RejectBelowThreshold)
			var f Frame
			if err := c.ReadFrame(&f); err != nil {
				t.Fatal(err)
			}
			payload, err := f.Payload()
			if err != nil || f.ID != 0x45 || !bytes.Equal(payload, tc.payload) || f.Size() != len(tc.payload)+1 {
				t.Fatalf("frame = ID %#x, payload %d bytes, size %d, %v, want ID 0x45 and the original %d bytes", f.ID, len(payload), f.Size(), err, len(tc.payload))
			}
			if err := c.ReadFrame(&f); err != nil || f.ID != 0x7f {
				t.Fatalf("second frame = ID %#x, %v, want ID 0x7f", f.ID, err)
			}
			if err := c.ReadFrame(&f); !errors.Is(err, io.EOF) {
				t.Fatalf("ReadFrame() after the last frame = %v, want EOF", err)
			}
		})
	}
}

func TestReadFrameRejectsInvalidFrames(t *testing.T) {
	compressed := mustFrame(t, 0, 1, bytes.Repeat([]byte{7}, 100))
	for name, tc := range map[string]struct {
		wire      []byte
		threshold int
		want      error
	}{
		"length of zero":                 {[]byte{0}, NoCompression, ErrMalformed},
		"four-byte length prefix":        {[]byte{0x80, 0x80, 0x80, 1}, NoCompression, ErrMalformed},
		"truncated length":               {[]byte{0x80}, NoCompression, io.ErrUnexpectedEOF},
		"truncated body":                 {[]byte{5, 1, 2}, NoCompression, io.ErrUnexpectedEOF},
		"id too long":                    {[]byte{5, 0x80, 0x80, 0x80, 0x80, 0x80}, NoCompression, ErrMalformed},
		"no id":                          {[]byte{1, 0}, 256, ErrMalformed},
		"inflated size above 8 MiB":      {append([]byte{4}, AppendVarInt(nil, MaxInflated+1)...), 256, ErrMalformed},
		"inflated size negative":         {append([]byte{7}, append(AppendVarInt(nil, -1), 0, 0)...), 256, ErrMalformed},
		"not zlib":                       {append([]byte{12}, append(AppendVarInt(nil, 300), bytes.Repeat([]byte{9}, 10)...)...), 256, ErrMalformed},
		"compressed below the threshold": {compressed, 256, ErrMalformed},
	} {
		t.Run(name, func(t *testing.T) {
			c := connReading(tc.wire)
			c.SetCompression(tc.threshold, RejectBelowThreshold)
			var f Frame
			if err := c.ReadFrame(&f); !errors.Is(err, tc.want) {
				t.Fatalf("ReadFrame() = %v, want %v", err, tc.want)
			}
		})
	}
}

func TestClientAcceptsCompressionBelowThreshold(t *testing.T) {
	c := connReading(mustFrame(t, 0, 1, []byte("x")))
	c.SetCompression(256, AcceptBelowThreshold)
	var f Frame
	if err := c.ReadFrame(&f); err != nil {
		t.Fatal(err)
	}
}

func TestInflatedSizeMustMatchDeclaredSize(t *testing.T) {
	for name, declared := range map[string]int32{"smaller": 299, "larger": 302} {
		t.Run(name, func(t *testing.T) {
			body := appendDeflated(AppendVarInt(nil, declared), []byte{1}, make([]byte, 300))
			c := connReading(append(AppendVarInt(nil, int32(len(body))), body...))
			c.SetCompression(256, RejectBelowThreshold)
			var f Frame
			if err := c.ReadFrame(&f); err != nil {
				t.Fatal(err)
			}
			if _, err := f.Payload(); !errors.Is(err, ErrMalformed) {
				t.Fatalf("Payload() = %v, want ErrMalformed", err)
			}
		})
	}
}

func TestSetMaxFrameRejectsLargerFrames(t *testing.T) {
	c := connReading(mustFrame(t, NoCompression, 0, make([]byte, 1000)))
	c.SetMaxFrame(512)
	var f Frame
	if err := c.ReadFrame(&f); !errors.Is(err, ErrMalformed) {
		t.Fatalf("ReadFrame() = %v, want ErrMalformed", err)
	}
}

func TestAppendFrameRejectsOversizedPacket(t *testing.T) {
	for name, tc := range map[string]struct{ threshold, size int }{
		"compression off":     {NoCompression, MaxFrame},
		"below the threshold": {4 << 20, MaxFrame},
		"above 8 MiB":         {256, MaxInflated},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := AppendFrame(nil, tc.threshold, 0, make([]byte, tc.size)); err == nil {
				t.Fatal("AppendFrame() succeeded, want an error")
			}
		})
	}
}

// The payload sizes are derived from the limits of Varint21FrameDecoder and CompressionEncoder in
// Minecraft 1.21.4, minus one byte for the packet ID.
func TestRelaySupportsLargestPackets(t *testing.T) {
	noise := make([]byte, 2097151)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
	for name, tc := range map[string]struct {
		from, to int
		payload  []byte
	}{
		"a full frame":                          {NoCompression, NoCompression, noise[1:]},
		"8 MiB once decompressed":               {256, 256, make([]byte, 8388608-1)},
		"random data too large when compressed": {NoCompression, 256, noise[2:]},
	} {
		t.Run(name, func(t *testing.T) {
			var f Frame
			wire := &memConn{}
			in, out, receiver := connReading(mustFrame(t, tc.from, 1, tc.payload)), NewConn(wire), NewConn(&memConn{in: &wire.out})
			in.SetCompression(tc.from, AcceptBelowThreshold)
			out.SetCompression(tc.to, AcceptBelowThreshold)
			receiver.SetCompression(tc.to, RejectBelowThreshold)
			if err := errors.Join(in.ReadFrame(&f), out.Relay(&f), out.Flush(), receiver.ReadFrame(&f)); err != nil {
				t.Fatal(err)
			}
			if got, err := f.Payload(); err != nil || !bytes.Equal(got, tc.payload) {
				t.Fatalf("%d of %d bytes arrived: %v", len(got), len(tc.payload), err)
			}
		})
	}
}

func TestHeadReturnsStartOfPayload(t *testing.T) {
	for _, threshold := range []int{NoCompression, 0, 256} {
		for payload, want := range map[string]string{"": "", "ab": "ab", "abcdefghijklmnop": "abcd"} {
			c := connReading(mustFrame(t, threshold, 200, []byte(payload)))
			c.SetCompression(threshold, AcceptBelowThreshold)
			var f Frame
			if err := c.ReadFrame(&f); err != nil {
				t.Fatal(err)
			}
			if got, err := f.Head(4); string(got) != want || err != nil {
				t.Errorf("Head(4) of %q at threshold %d = %q, %v, want %q", payload, threshold, got, err, want)
			}
		}
	}
}

func TestRelayMatchesReceiverThreshold(t *testing.T) {
	for _, from := range []int{NoCompression, 0, 64, 256, 1024} {
		for _, to := range []int{NoCompression, 0, 64, 256, 1024} {
			for _, size := range []int{0, 1, 63, 64, 255, 256, 1023, 1024, 5000} {
				payload := bytes.Repeat([]byte{3}, size)
				src := connReading(mustFrame(t, from, 9, payload))
				src.SetCompression(from, RejectBelowThreshold)
				dst := &memConn{}
				out := NewConn(dst)
				out.SetCompression(to, RejectBelowThreshold)
				var f Frame
				if err := errors.Join(src.ReadFrame(&f), out.Relay(&f), out.Flush()); err != nil {
					t.Fatalf("relaying from threshold %d to %d with %d bytes: %v", from, to, size, err)
				}
				assertStrictFrame(t, dst.out.Bytes(), to, payload)
			}
		}
	}
}

// assertStrictFrame checks that the frame in wire has the payload want. Like the strictest clients
// and servers, it requires compression if and only if the size reaches the threshold.
func assertStrictFrame(t *testing.T, wire []byte, threshold int, want []byte) {
	t.Helper()
	in := connReading(wire)
	in.SetCompression(threshold, RejectBelowThreshold)
	var f Frame
	if err := in.ReadFrame(&f); err != nil {
		t.Fatalf("threshold %d: %v", threshold, err)
	}
	payload, err := f.Payload()
	if err != nil || !bytes.Equal(payload, want) {
		t.Fatalf("threshold %d: Payload() = %d bytes, %v, want the original %d bytes", threshold, len(payload), err, len(want))
	}
	if compressed := f.format == formatCompressed; compressed != (threshold >= 0 && f.size >= threshold) {
		t.Fatalf("threshold %d, size %d: compressed = %v, want the opposite", threshold, f.size, compressed)
	}
}

func TestEncryptionStartsMidStream(t *testing.T) {
	a, b := net.Pipe()
	defer func() { _ = errors.Join(a.Close(), b.Close()) }()
	deadline := time.Now().Add(time.Minute)
	_ = errors.Join(a.SetDeadline(deadline), b.SetDeadline(deadline))
	secret := []byte("0123456789abcdef")
	client, server := NewConn(a), NewConn(b)
	failed := make(chan error, 1)
	go func() {
		err := errors.Join(client.WritePacket(1, []byte("plain")), client.EnableEncryption(secret))
		for i := range 100 {
			err = errors.Join(err, client.WritePacket(int32(i), bytes.Repeat([]byte{byte(i)}, i*10)))
		}
		failed <- err
	}()
	var f Frame
	if err := server.ReadFrame(&f); err != nil {
		t.Fatal(err)
	}
	if err := server.EnableEncryption(secret); err != nil {
		t.Fatal(err)
	}
	for i := range 100 {
		if err := server.ReadFrame(&f); err != nil || f.ID != int32(i) {
			t.Fatalf("frame %d: id %d, %v", i, f.ID, err)
		}
		if payload, err := f.Payload(); err != nil || !bytes.Equal(payload, bytes.Repeat([]byte{byte(i)}, i*10)) {
			t.Fatalf("frame %d: %v %v", i, payload, err)
		}
	}
	if err := <-failed; err != nil {
		t.Fatal(err)
	}
}

func TestBufferedBytesAreDecrypted(t *testing.T) {
	secret := []byte("0123456789abcdef")
	encrypted := &memConn{}
	out := NewConn(encrypted)
	if err := errors.Join(out.EnableEncryption(secret), out.WritePacket(7, []byte("secret"))); err != nil {
		t.Fatal(err)
	}
	in := connReading(append(mustFrame(t, NoCompression, 1, nil), encrypted.out.Bytes()...))
	var f Frame
	if err := errors.Join(in.ReadFrame(&f), in.EnableEncryption(secret), in.ReadFrame(&f)); err != nil || f.ID != 7 {
		t.Fatalf("second frame = ID %d, %v, want ID 7", f.ID, err)
	}
}

func TestEncryptionRejectsWrongSecretLength(t *testing.T) {
	if err := connReading(nil).EnableEncryption(make([]byte, 32)); err == nil {
		t.Fatal("EnableEncryption() accepted a 32-byte secret, want an error")
	}
}

// loopConn is a connection that returns the same bytes forever and discards writes.
type loopConn struct {
	net.Conn
	wire   []byte
	offset int
}

func (l *loopConn) Read(p []byte) (int, error) {
	n := copy(p, l.wire[l.offset:])
	l.offset = (l.offset + n) % len(l.wire)
	return n, nil
}

func (l *loopConn) Write(p []byte) (int, error) { return len(p), nil }

func relayPair(tb testing.TB, size int) func() {
	tb.Helper()
	src := NewConn(&loopConn{wire: mustFrame(tb, 256, 0x2e, make([]byte, size))})
	dst := NewConn(&loopConn{})
	src.SetCompression(256, AcceptBelowThreshold)
	dst.SetCompression(256, AcceptBelowThreshold)
	var f Frame
	return func() {
		if err := errors.Join(src.ReadFrame(&f), dst.Relay(&f)); err != nil {
			tb.Fatal(err)
		}
	}
}

func TestRelayOfSmallPacketDoesNotAllocate(t *testing.T) {
	relay := relayPair(t, 20)
	relay()
	if n := testing.AllocsPerRun(1000, relay); n != 0 {
		t.Fatalf("allocations per packet = %v, want 0", n)
	}
}

func BenchmarkRelaySmall(b *testing.B) {
	relay := relayPair(b, 20)
	b.ReportAllocs()
	for b.Loop() {
		relay()
	}
}

func BenchmarkRelayCompressed8K(b *testing.B) {
	relay := relayPair(b, 8<<10)
	b.ReportAllocs()
	for b.Loop() {
		relay()
	}
}

func FuzzReadFrame(f *testing.F) {
	f.Add(mustFrame(f, 256, 3, bytes.Repeat([]byte{7}, 600)), 256)
	f.Add(mustFrame(f, 256, 3, []byte("short")), 256)
	f.Add(mustFrame(f, NoCompression, 0, []byte{1, 2, 3}), NoCompression)
	f.Add([]byte{0xff, 0xff, 0x7f, 0}, 0)
	f.Fuzz(func(t *testing.T, wire []byte, threshold int) {
		in := connReading(wire)
		in.SetCompression(threshold, RejectBelowThreshold)
		out := NewConn(&memConn{})
		out.SetCompression(256, RejectBelowThreshold)
		var frame Frame
		for in.ReadFrame(&frame) == nil {
			payload, err := frame.Payload()
			if err != nil {
				continue
			}
			if len(payload) >= frame.Size() {
				t.Fatalf("payload size = %d, want less than the packet size %d", len(payload), frame.Size())
			}
			if err := out.Relay(&frame); err != nil {
				t.Fatal(err)
			}
		}
	})
}
