// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"

	"github.com/pires/go-proxyproto"

	"github.com/spawnery/spawnery-operator/internal/base/socket"
)

// headerBuffer is a buffer size that is large enough for a header without extensions. Longer
// headers are read in parts.
const headerBuffer = 256

// ErrNoInput means that a peer has sent nothing, as in a TCP health check.
var ErrNoInput = errors.New("the peer has sent nothing")

// StartsHeader reports whether a connection's first bytes are those of a PROXY header. No handshake
// starts like one, because its packet ID is 0.
func StartsHeader(start []byte) bool {
	return bytes.HasPrefix(start, proxyproto.SIGV1) || bytes.HasPrefix(start, proxyproto.SIGV2)
}

// SkipHeader returns a connection that reads the data after a PROXY header, whose addresses it ignores.
// start holds the bytes that were already read from nc.
func SkipHeader(nc net.Conn, start []byte) (net.Conn, error) {
	rest := bufio.NewReaderSize(io.MultiReader(bytes.NewReader(start), nc), max(headerBuffer, len(start)))
	if _, err := proxyproto.Read(rest); err != nil {
		return nil, fmt.Errorf("skipping the PROXY header: %w", err)
	}
	return &bufferedConn{Conn: nc, rest: rest}, nil
}

// ReadHeader reads a required PROXY protocol header of version 1 or 2. It returns a connection that
// reads the data after the header, and the client's address. If the header has no address, as in a
// health check, that address is peer. The caller sets the deadline.
func ReadHeader(nc net.Conn, peer netip.Addr) (net.Conn, netip.Addr, error) {
	rest := bufio.NewReaderSize(nc, headerBuffer)
	if _, err := rest.Peek(1); err != nil {
		return nil, netip.Addr{}, fmt.Errorf("%w: %w", ErrNoInput, err)
	}
	header, err := proxyproto.Read(rest)
	if err != nil {
		return nil, netip.Addr{}, fmt.Errorf("reading the PROXY header: %w", err)
	}
	from := peer
	if source, _, ok := header.TCPAddrs(); ok && !header.Command.IsLocal() {
		from = source.AddrPort().Addr().Unmap()
	}
	return &bufferedConn{Conn: socket.New(nc), rest: rest}, from, nil
}

// bufferedConn is a connection with buffered bytes that followed the PROXY header.
type bufferedConn struct {
	net.Conn
	rest *bufio.Reader
}

// Read returns the buffered bytes first and then reads directly from the connection.
func (c *bufferedConn) Read(b []byte) (int, error) {
	if c.rest != nil && c.rest.Buffered() > 0 {
		return c.rest.Read(b)
	}
	c.rest = nil
	return c.Conn.Read(b)
}

// CloseWrite closes only the write side.
func (c *bufferedConn) CloseWrite() error { return closeWrite(c.Conn) }
