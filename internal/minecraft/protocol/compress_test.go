// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
	"compress/zlib"
	"errors"
	"io"
	"math/rand/v2"
	"testing"
)

const (
	terrainID   = 0x28
	terrainSize = 28 << 10
)

// terrainPacket returns a packet that compresses like a chunk, about 3.5 to 1. It consists of
// random runs of 4-bit palette indexes, of which a few are common.
func terrainPacket(id int32, seed uint64) []byte {
	random := rand.New(rand.NewPCG(seed, 1))
	packet := AppendVarInt(nil, id)
	var block byte
	next := func() byte {
		if random.IntN(100) < 12 {
			block = byte(random.ExpFloat64()*3) & 0xf
		}
		return block
	}
	for len(packet) < terrainSize {
		packet = append(packet, next()<<4|next())
	}
	return packet
}

// deflateParts compresses with the standard library, and flushes between the parts.
func deflateParts(tb testing.TB, level int, parts ...[]byte) []byte {
	tb.Helper()
	var out bytes.Buffer
	zw, err := zlib.NewWriterLevel(&out, level)
	if err != nil {
		tb.Fatal(err)
	}
	for i, part := range parts {
		if i > 0 {
			err = errors.Join(err, zw.Flush())
		}
		_, writeErr := zw.Write(part)
		err = errors.Join(err, writeErr)
	}
	if err := errors.Join(err, zw.Close()); err != nil {
		tb.Fatal(err)
	}
	return out.Bytes()
}

// afterEmptyBlocks compresses a packet behind n empty blocks of five bytes each.
func afterEmptyBlocks(tb testing.TB, n int, packet []byte) []byte {
	tb.Helper()
	return deflateParts(tb, zlib.DefaultCompression, append(make([][]byte, n), packet)...)
}

// assertHeadsMatch compares inflateID and inflateHead with the whole packet.
func assertHeadsMatch(t *testing.T, compressed, packet []byte) {
	t.Helper()
	wantID, wantErr := packetID(packet)
	if id, err := inflateID(compressed, len(packet)); id != wantID || (err == nil) != (wantErr == nil) {
		t.Fatalf("inflateID() = %#x, %v, want %#x, %v", id, err, wantID, wantErr)
	}
	for _, n := range []int{min(len(packet), 64), len(packet)} {
		head := make([]byte, n)
		if err := inflateHead(head, compressed); err != nil || !bytes.Equal(head, packet[:n]) {
			t.Fatalf("inflateHead() of %d bytes differs from the packet, error %v", n, err)
		}
	}
}

func TestInflatedHeadMatchesPacket(t *testing.T) {
	for name, packet := range map[string][]byte{
		"only an ID":   {7},
		"terrain":      terrainPacket(terrainID, 1),
		"two-byte ID":  terrainPacket(0x85, 2),
		"five-byte ID": terrainPacket(-1, 3),
		"random bytes": append([]byte{1}, randomBytes(1, 40_000)...),
		"zeros":        make([]byte, 100_000),
	} {
		t.Run(name, func(t *testing.T) {
			for _, level := range []int{zlib.HuffmanOnly, zlib.NoCompression, zlib.BestSpeed, zlib.DefaultCompression} {
				assertHeadsMatch(t, deflateParts(t, level, packet), packet)
				assertHeadsMatch(t, deflateParts(t, level, packet[:1], packet[1:]), packet)
			}
			assertHeadsMatch(t, appendDeflated(nil, nil, packet), packet)
		})
	}
}

func TestIDIsFoundBeyondFirstPrefix(t *testing.T) {
	packet := terrainPacket(0x85, 1)[:2000]
	for n := range firstPrefix/5 + 2 {
		assertHeadsMatch(t, afterEmptyBlocks(t, n, packet), packet)
	}
	assertHeadsMatch(t, afterEmptyBlocks(t, 1000, packet), packet)
}

func TestInflateIDRejectsStreamsWithoutID(t *testing.T) {
	for name, compressed := range map[string][]byte{
		"nothing":           nil,
		"only empty blocks": afterEmptyBlocks(t, 1000, nil),
		"truncated codes":   deflateParts(t, zlib.DefaultCompression, terrainPacket(terrainID, 1))[:20],
		"wrong header":      append([]byte{0x78, 0x9d}, deflateParts(t, zlib.DefaultCompression, terrainPacket(terrainID, 1))[2:]...),
		"reserved block":    append([]byte{0x78, 0x9c}, bytes.Repeat([]byte{0xff}, 1000)...),
	} {
		if _, err := inflateID(compressed, terrainSize); !errors.Is(err, ErrMalformed) {
			t.Errorf("inflateID() of %s = %v, want ErrMalformed", name, err)
		}
	}
}

// Short packets get fixed codes, and longer ones dynamic codes of different shapes.
func TestPeekIDFindsEveryOneByteID(t *testing.T) {
	for id := range int32(0x100) {
		packet := terrainPacket(id, uint64(id))
		for _, size := range []int{60, 300, 3000} {
			compressed := deflateParts(t, zlib.DefaultCompression, append(packet[:size:size], make([]byte, 100)...))
			if got, ok := peekID(compressed); ok != (id < 0x80) || ok && got != id {
				t.Fatalf("peekID() of packet %#x with %d bytes = %#x, %v", id, size, got, ok)
			}
		}
	}
}

func TestPeekIDDoesNotGuessTruncatedID(t *testing.T) {
	for _, packet := range [][]byte{{0x7f, 0, 0, 0, 0, 0, 0, 0}, terrainPacket(terrainID, 1)} {
		compressed := deflateParts(t, zlib.DefaultCompression, packet)
		for n := range min(len(compressed), firstPrefix) {
			if id, ok := peekID(compressed[:n]); ok && id != int32(packet[0]) {
				t.Fatalf("peekID() of %d bytes = %#x, want %#x or nothing", n, id, packet[0])
			}
		}
	}
}

func TestIDOfChunkDoesNotAllocate(t *testing.T) {
	compressed := deflateParts(t, zlib.DefaultCompression, terrainPacket(terrainID, 1))
	if n := testing.AllocsPerRun(100, func() { _, _ = inflateID(compressed, terrainSize) }); n != 0 {
		t.Fatalf("allocations per chunk = %v, want 0", n)
	}
}

// The test has its own inflater, because the race detector makes a sync.Pool drop items.
func TestReadHeadReadsOnlyPrefixAndDoesNotAllocate(t *testing.T) {
	packet := terrainPacket(terrainID, 1)
	for name, tc := range map[string]struct {
		compressed []byte
		wantInput  int64
	}{
		"a chunk":                    {deflateParts(t, zlib.DefaultCompression, packet), 256},
		"a chunk after empty blocks": {afterEmptyBlocks(t, 60, packet), 1024},
	} {
		t.Run(name, func(t *testing.T) {
			z := new(inflater)
			allocations := testing.AllocsPerRun(100, func() {
				if err := z.readHead(z.head[:], tc.compressed); err != nil {
					t.Fatal(err)
				}
			})
			if allocations != 0 || z.src.Size() > tc.wantInput {
				t.Fatalf("%v allocations and %d bytes of input, want 0 and at most %d", allocations, z.src.Size(), tc.wantInput)
			}
		})
	}
}

// FuzzInflateHead compares the start of a stream with what the standard library inflates. It
// ignores the checksum, which few mutations keep valid.
func FuzzInflateHead(f *testing.F) {
	packet := terrainPacket(terrainID, 1)[:1000]
	f.Add(deflateParts(f, zlib.DefaultCompression, terrainPacket(0x85, 1)[:1000]))
	for _, level := range []int{zlib.HuffmanOnly, zlib.NoCompression, zlib.DefaultCompression} {
		f.Add(deflateParts(f, level, packet))
		f.Add(deflateParts(f, level, packet[:1], packet[1:20]))
	}
	f.Add(afterEmptyBlocks(f, 48, packet))
	f.Fuzz(func(t *testing.T, compressed []byte) {
		if _, err := inflateID(compressed, maxVarInt); err != nil && !errors.Is(err, ErrMalformed) {
			t.Fatal(err)
		}
		zr, err := zlib.NewReader(bytes.NewReader(compressed))
		if err != nil {
			return
		}
		packet, err := io.ReadAll(zr)
		if id, ok := peekID(compressed); ok && len(packet) > 0 && id != int32(packet[0]) {
			t.Fatalf("peekID() = %#x, want %#x", id, packet[0])
		}
		if err == nil || errors.Is(err, zlib.ErrChecksum) {
			assertHeadsMatch(t, compressed, packet)
		}
	})
}

// BenchmarkInflateChunk cycles through different chunks, so that the processor cannot learn the
// branches of one.
func BenchmarkInflateChunk(b *testing.B) {
	chunks, total := make([][]byte, 256), 0
	for i := range chunks {
		chunks[i] = deflateParts(b, zlib.DefaultCompression, terrainPacket(terrainID, uint64(i)))
		total += len(chunks[i])
	}
	run := func(name string, inflate func(compressed []byte) error) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if err := inflate(chunks[i%len(chunks)]); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(len(chunks)*terrainSize)/float64(total), "ratio")
		})
	}
	run("id", func(compressed []byte) error {
		_, err := inflateID(compressed, terrainSize)
		return err
	})
	packet := make([]byte, terrainSize)
	run("head", func(compressed []byte) error { return inflateHead(packet[:maxVarInt], compressed) })
	run("whole", func(compressed []byte) error {
		_, err := inflateInto(packet, compressed, terrainSize)
		return err
	})
}
