// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"
)

// These tests are named Test, because the system calls of package socket are only made without the race detector.

func TestConnCopiesMoreDataThanTheSocketHolds(t *testing.T) {
	c, remote := newConnPair(t)
	c.writeTimeout.Store(int64(WriteTimeout))
	want := make([]byte, 1<<20)
	_, _ = rand.Read(want)
	go func() {
		_, _ = io.Copy(remote, remote)
		_ = remote.CloseWrite()
	}()
	go func() {
		_, _ = c.Write(want)
		_ = c.CloseWrite()
	}()
	if got, err := io.ReadAll(c); err != nil || !bytes.Equal(got, want) {
		t.Errorf("the echo has %d bytes and error %v, want the %d bytes that were sent", len(got), err, len(want))
	}
}

func TestConnReadsLongBacklogInSmallParts(t *testing.T) {
	c, remote := newConnPair(t)
	want := []byte(rand.Text() + rand.Text())
	if _, err := remote.Write(want); err != nil {
		t.Fatal(err)
	}
	if n, err := c.Read(nil); n != 0 || err != nil {
		t.Errorf("Read(nil) = %d, %v; want 0, nil", n, err)
	}
	got := make([]byte, len(want))
	for i := range got {
		if _, err := c.Read(got[i : i+1]); err != nil {
			t.Fatal(err)
		}
	}
	if !bytes.Equal(got, want) {
		t.Errorf("read %q, want %q", got, want)
	}
}

func TestConnReturnsTheErrorsOfPackageNet(t *testing.T) {
	for name, tt := range map[string]struct {
		cause               func(c *Conn, remote *net.TCPConn)
		wantRead, wantWrite error
	}{
		"closed": {
			cause:    func(c *Conn, _ *net.TCPConn) { _ = c.Close() },
			wantRead: net.ErrClosed, wantWrite: net.ErrClosed,
		},
		"reset by the peer": {
			cause:    func(_ *Conn, remote *net.TCPConn) { _, _ = remote.SetLinger(0), remote.Close() },
			wantRead: syscall.ECONNRESET, wantWrite: syscall.EPIPE,
		},
		"past the read deadline": {
			cause:    func(c *Conn, _ *net.TCPConn) { _ = c.SetReadDeadline(time.Unix(1, 0)) },
			wantRead: os.ErrDeadlineExceeded,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, remote := newConnPair(t)
			c.writeTimeout.Store(int64(WriteTimeout))
			go tt.cause(c, remote)
			n, err := c.Read(make([]byte, 1))
			if op, ok := errors.AsType[*net.OpError](err); n != 0 || !ok || op.Op != "read" || !errors.Is(err, tt.wantRead) {
				t.Errorf("Read() = %d, %v; want 0 and a read error with %v", n, err, tt.wantRead)
			}
			if _, err := c.Write([]byte{1}); !errors.Is(err, tt.wantWrite) {
				t.Errorf("Write() error = %v, want %v", err, tt.wantWrite)
			}
		})
	}
}

func TestConnReadsAndWritesWithoutAllocating(t *testing.T) {
	c, remote := newConnPair(t)
	c.writeTimeout.Store(int64(WriteTimeout))
	go func() { _, _ = io.Copy(struct{ io.Writer }{remote}, struct{ io.Reader }{remote}) }()
	packet := make([]byte, 20)
	allocations := testing.AllocsPerRun(200, func() {
		_, writeErr := c.Write(packet)
		if _, err := io.ReadFull(c, packet); err != nil || writeErr != nil {
			t.Fatal(writeErr, err)
		}
	})
	if allocations != 0 {
		t.Errorf("%v allocations for each round trip, want 0", allocations)
	}
}
