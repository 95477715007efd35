// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"io"
	"sync"
)

// writeBuffer buffers small writes. It holds a pooled buffer only while it contains data, because few of
// the thousands of connections have pending data at any time. After an error, all writes fail.
type writeBuffer struct {
	dst io.Writer
	buf *[]byte // nil while empty
	err error
}

// writeBufferSize is large enough for a compressed chunk and the small packets around it, so that they
// take one system call.
const writeBufferSize = 16 << 10

var writeBufferPool = sync.Pool{New: func() any {
	b := make([]byte, 0, writeBufferSize)
	return &b
}}

// Write buffers p. A large p is written directly.
func (o *writeBuffer) Write(p []byte) (int, error) {
	if o.buf != nil && len(*o.buf)+len(p) > writeBufferSize {
		o.send()
	}
	if o.err != nil {
		return 0, o.err
	}
	if len(p) >= writeBufferSize {
		n, err := o.dst.Write(p)
		o.err = err
		return n, err
	}
	if o.buf == nil {
		o.buf = writeBufferPool.Get().(*[]byte)
	}
	*o.buf = append(*o.buf, p...)
	return len(p), nil
}

// Flush writes the buffered data.
func (o *writeBuffer) Flush() error {
	o.send()
	return o.err
}

func (o *writeBuffer) send() {
	if o.buf == nil {
		return
	}
	if o.err == nil {
		_, o.err = o.dst.Write(*o.buf)
	}
	*o.buf = (*o.buf)[:0]
	writeBufferPool.Put(o.buf)
	o.buf = nil
}
