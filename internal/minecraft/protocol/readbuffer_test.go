// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/iotest"
)

// arrivals is a socket on which each element arrives after the previous one has been read. It records
// the size of the buffer of each read.
type arrivals struct {
	data    [][]byte
	buffers []int
}

func (a *arrivals) Read(p []byte) (int, error) {
	a.buffers = append(a.buffers, len(p))
	if len(a.data) == 0 {
		return 0, io.EOF
	}
	n := copy(p, a.data[0])
	if a.data[0] = a.data[0][n:]; len(a.data[0]) == 0 {
		a.data = a.data[1:]
	}
	return n, nil
}

func TestOnlyABurstBorrowsALargeReadBuffer(t *testing.T) {
	const small, large = smallReadSize, burstReadSize
	for name, test := range map[string]struct {
		open func() *Conn
		want []int
	}{
		"a server": {func() *Conn { return NewConn(nil) }, []int{small, small, large, small, small}},
		"a client": {func() *Conn { return NewClientConn(nil) }, []int{small, small, small, small, small, small}},
	} {
		t.Run(name, func(t *testing.T) {
			socket := &arrivals{data: [][]byte{make([]byte, 30), make([]byte, 2*small+1), make([]byte, 30)}}
			in := &test.open().in
			in.src = socket
			for err := error(nil); err == nil; {
				_, err = in.ReadByte()
			}
			if !slices.Equal(socket.buffers, test.want) || in.burst != nil {
				t.Errorf("buffers = %v, still borrowed = %t, want %v and false", socket.buffers, in.burst != nil, test.want)
			}
		})
	}
}

// The connections take turns, so that they pass the pooled buffers to each other.
func TestReadBuffersDeliverEveryByteInOrder(t *testing.T) {
	source := rand.NewChaCha8([32]byte{})
	random := rand.New(source)
	size := func() int { return 1 + random.IntN(1<<random.IntN(17)) }
	var want, got [4][]byte
	var buffers [4]readBuffer
	for i := range buffers {
		socket := &arrivals{}
		for range 200 {
			data := make([]byte, size())
			_, _ = source.Read(data)
			socket.data, want[i] = append(socket.data, data), append(want[i], data...)
		}
		buffers[i] = readBuffer{src: socket, small: make([]byte, smallReadSize), mayBorrow: i > 0}
	}
	buffers[3].src = iotest.DataErrReader(buffers[3].src)
	for ended := 0; ended < len(buffers); {
		ended = 0
		for i := range buffers {
			p := make([]byte, size())
			n, err := buffers[i].Read(p)
			got[i] = append(got[i], p[:n]...)
			if err != nil {
				ended++
			}
		}
	}
	for i := range want {
		if !bytes.Equal(got[i], want[i]) {
			t.Errorf("connection %d delivered %d bytes that differ from the %d that were sent", i, len(got[i]), len(want[i]))
		}
	}
}
