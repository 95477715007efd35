// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/klauspost/compress/zlib"
)

// inflater decompresses one frame at a time. Inflaters are pooled because each has a 32 KiB window
// and most connections are idle.
type inflater struct {
	src  bytes.Reader
	zr   io.ReadCloser
	head [maxVarInt]byte
}

var inflaters = sync.Pool{New: func() any { return new(inflater) }}

func (z *inflater) open(compressed []byte) error {
	z.src.Reset(compressed)
	if z.zr == nil {
		zr, err := zlib.NewReader(&z.src)
		if err != nil {
			return malformed("inflate", err)
		}
		z.zr = zr
		return nil
	}
	if err := z.zr.(zlib.Resetter).Reset(&z.src, nil); err != nil {
		return malformed("inflate", err)
	}
	return nil
}

// firstPrefix is the number of compressed bytes that readHead tries first. It covers the Huffman
// codes at the start of a typical stream and a few symbols after them.
const firstPrefix = 256

// readHead fills head with the start of a compressed packet.
//
// The zlib reader returns nothing until it has filled its 32 KiB window or its input ends
// (klauspost/compress v1.20.4, flate/inflate.go). So it gets only a prefix of the input, and a
// longer one if that was not enough.
func (z *inflater) readHead(head, compressed []byte) error {
	for prefix := firstPrefix; ; prefix *= 4 {
		if err := z.open(compressed[:min(prefix, len(compressed))]); err != nil {
			return err
		}
		_, err := io.ReadFull(z.zr, head)
		if err == nil {
			return nil
		}
		if prefix >= len(compressed) {
			return malformed("inflate", err)
		}
	}
}

// inflateID returns the ID of a compressed packet. It does not validate the rest of the packet.
func inflateID(compressed []byte, size int) (int32, error) {
	if id, ok := peekID(compressed); ok {
		return id, nil
	}
	z := inflaters.Get().(*inflater)
	defer inflaters.Put(z)
	head := z.head[:min(len(z.head), size)]
	if err := z.readHead(head, compressed); err != nil {
		return 0, err
	}
	return packetID(head)
}

// inflateHead fills head with the start of a compressed packet.
func inflateHead(head, compressed []byte) error {
	z := inflaters.Get().(*inflater)
	defer inflaters.Put(z)
	return z.readHead(head, compressed)
}

// inflateInto decompresses a packet, reusing dst if it is large enough. Like the game, it rejects a
// packet that does not have the declared size.
func inflateInto(dst, compressed []byte, size int) ([]byte, error) {
	z := inflaters.Get().(*inflater)
	defer inflaters.Put(z)
	if err := z.open(compressed); err != nil {
		return dst, err
	}
	dst = dst[:0]
	for len(dst) < size {
		from := len(dst)
		dst = grow(dst, min(size-from, growStep))
		if _, err := io.ReadFull(z.zr, dst[from:]); err != nil {
			return dst, malformed("inflate", err)
		}
	}
	if n, err := z.zr.Read(z.head[:1]); n != 0 || !errors.Is(err, io.EOF) {
		return dst, fmt.Errorf("%w: packet is larger than its declared size of %d bytes", ErrMalformed, size)
	}
	return dst, nil
}

// growStep limits how much memory is allocated for data that has not arrived yet.
const growStep = 64 << 10

// grow extends b by n bytes with undefined content.
func grow(b []byte, n int) []byte {
	if free := cap(b) - len(b); free < n {
		bigger := make([]byte, len(b), max(len(b)+n, 2*cap(b)))
		copy(bigger, b)
		b = bigger
	}
	return b[:len(b)+n]
}

// deflater compresses packets at the fastest level. The proxy compresses only the packets that it
// changes.
type deflater struct {
	out sliceWriter
	zw  *zlib.Writer
}

type sliceWriter struct{ b []byte }

func (w *sliceWriter) Write(p []byte) (int, error) {
	w.b = append(w.b, p...)
	return len(p), nil
}

var deflaters = sync.Pool{New: func() any {
	d := new(deflater)
	// The level is valid, so NewWriterLevel cannot fail.
	d.zw, _ = zlib.NewWriterLevel(&d.out, zlib.BestSpeed)
	return d
}}

// appendDeflated compresses head followed by body and appends the result to dst. It ignores errors
// because writing to memory cannot fail.
func appendDeflated(dst, head, body []byte) []byte {
	d := deflaters.Get().(*deflater)
	defer deflaters.Put(d)
	d.out.b = dst
	d.zw.Reset(&d.out)
	_, _ = d.zw.Write(head)
	_, _ = d.zw.Write(body)
	_ = d.zw.Close()
	dst, d.out.b = d.out.b, nil
	return dst
}

func malformed(action string, cause error) error {
	return fmt.Errorf("%w: %s: %w", ErrMalformed, action, cause)
}
