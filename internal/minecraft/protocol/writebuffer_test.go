// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
	"errors"
	"testing"

	"pgregory.net/rapid"
)

func TestWriteBufferWritesAllDataInOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var got, want bytes.Buffer
		buffer := writeBuffer{dst: &got}
		for _, size := range rapid.SliceOfN(rapid.IntRange(0, 3*writeBufferSize), 0, 20).Draw(t, "sizes") {
			p := bytes.Repeat([]byte{byte(size)}, size)
			want.Write(p)
			if n, err := buffer.Write(p); n != size || err != nil {
				t.Fatalf("wrote %d of %d, %v", n, size, err)
			}
			if rapid.Bool().Draw(t, "flush") {
				if err := buffer.Flush(); err != nil {
					t.Fatal(err)
				}
				if buffer.buf != nil || !bytes.Equal(got.Bytes(), want.Bytes()) {
					t.Fatal("Flush() did not write all data and release the buffer")
				}
			}
		}
		if err := buffer.Flush(); err != nil || !bytes.Equal(got.Bytes(), want.Bytes()) {
			t.Fatalf("%d bytes of %d arrived, %v", got.Len(), want.Len(), err)
		}
	})
}

// failingWriter fails every write.
type failingWriter struct{ writes int }

var errWrite = errors.New("broken")

func (b *failingWriter) Write([]byte) (int, error) { b.writes++; return 0, errWrite }

func TestWriteBufferKeepsFailingAfterError(t *testing.T) {
	dst := &failingWriter{}
	buffer := writeBuffer{dst: dst}
	if _, err := buffer.Write([]byte("small")); err != nil {
		t.Fatal(err)
	}
	if err := buffer.Flush(); !errors.Is(err, errWrite) || buffer.buf != nil {
		t.Errorf("Flush() = %v, want the write error and a released buffer", err)
	}
	for _, p := range [][]byte{[]byte("small"), make([]byte, 2*writeBufferSize)} {
		if _, err := buffer.Write(p); !errors.Is(err, errWrite) {
			t.Errorf("Write() = %v, want the earlier write error", err)
		}
	}
	if err := buffer.Flush(); !errors.Is(err, errWrite) || dst.writes != 1 {
		t.Errorf("Flush() = %v after %d writes, want the earlier write error after 1 write", err, dst.writes)
	}
}
