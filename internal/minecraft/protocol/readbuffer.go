// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"io"
	"sync"
)

const (
	// smallReadSize is the size of the buffer in which a connection waits for data.
	smallReadSize = 512
	// burstReadSize is large enough for a compressed chunk and the small packets around it.
	burstReadSize = 16 << 10
)

var burstPool = sync.Pool{New: func() any { return new([burstReadSize]byte) }}

// readBuffer buffers small reads. Thousands of connections wait for data at any time, so each has
// only a small buffer of its own. A read that fills its buffer shows that more data is waiting. The
// next read then borrows a large buffer, which goes back to the pool when it is empty.
type readBuffer struct {
	src    io.Reader
	unread []byte
	small  []byte
	burst  *[burstReadSize]byte // nil unless it is borrowed
	// mayBorrow is false for peers that are not trusted, because a peer that stalls can keep the
	// large buffer.
	mayBorrow bool
	filled    bool  // the last read filled its buffer
	err       error // arrived together with the unread data
}

// Buffered returns the number of bytes that can be read without waiting.
func (r *readBuffer) Buffered() int { return len(r.unread) }

// ReadByte implements io.ByteReader.
func (r *readBuffer) ReadByte() (byte, error) {
	if len(r.unread) == 0 {
		if err := r.fill(); err != nil {
			return 0, err
		}
	}
	b := r.unread[0]
	r.unread = r.unread[1:]
	return b, nil
}

// Read implements io.Reader. A large p is filled directly.
func (r *readBuffer) Read(p []byte) (int, error) {
	if len(r.unread) == 0 {
		if r.err == nil && (len(p) >= burstReadSize || !r.mayBorrow && len(p) >= smallReadSize) {
			r.filled = false
			return r.src.Read(p)
		}
		if err := r.fill(); err != nil {
			return 0, err
		}
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// fill reads until the buffer has at least one byte.
func (r *readBuffer) fill() error {
	for len(r.unread) == 0 {
		if err := r.err; err != nil {
			r.err = nil
			return err
		}
		buf := r.nextBuffer()
		var n int
		n, r.err = r.src.Read(buf)
		r.unread, r.filled = buf[:n], n == len(buf)
	}
	return nil
}

// nextBuffer borrows or returns the large buffer, and returns the buffer for the next read.
func (r *readBuffer) nextBuffer() []byte {
	if r.filled && r.mayBorrow {
		if r.burst == nil {
			r.burst = burstPool.Get().(*[burstReadSize]byte)
		}
		return r.burst[:]
	}
	if r.burst != nil {
		burstPool.Put(r.burst)
		r.burst, r.unread = nil, nil
	}
	return r.small
}
