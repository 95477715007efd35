// SPDX-License-Identifier: Apache-2.0

package rpc

import (
	"net"
	"slices"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"
)

// fakeConn is a connection that only has an address and can be closed.
type fakeConn struct {
	net.Conn
	remote *net.TCPAddr
	closed bool
}

func (c *fakeConn) RemoteAddr() net.Addr { return c.remote }

func (c *fakeConn) Close() error {
	c.closed = true
	return nil
}

func TestFullTableEvictsFromTheLargestAddress(t *testing.T) {
	const (
		withoutToken = iota
		withToken
	)
	for name, tt := range map[string]struct {
		limits Limits
		// held has the last byte of the address of each connection, oldest first.
		held       []byte
		kind       int
		from       byte
		wantClosed []int
	}{
		"the oldest without a token":        {Limits{Unauthenticated: 5}, []byte{1, 2, 2, 1, 2}, withoutToken, 3, []int{1}},
		"the oldest with a token":           {Limits{Connections: 5}, []byte{1, 2, 2, 1, 2}, withToken, 3, []int{1}},
		"none for the largest address":      {Limits{Unauthenticated: 5}, []byte{1, 2, 2, 1, 2}, withoutToken, 2, nil},
		"none for one that is almost equal": {Limits{Unauthenticated: 5}, []byte{1, 2, 2, 1, 2}, withoutToken, 1, nil},
		"never the only one of an address":  {Limits{Unauthenticated: 3}, []byte{1, 2, 3}, withoutToken, 4, nil},
	} {
		t.Run(name, func(t *testing.T) {
			clk := clocktesting.NewFakeClock(time.Now())
			limiter := newConnLimiter(tt.limits.withDefaults(), clk)
			var conns []*fakeConn
			connect := func(from byte) bool {
				clk.Step(time.Millisecond)
				conns = append(conns, &fakeConn{remote: &net.TCPAddr{IP: net.IPv4(192, 0, 2, from), Port: len(conns) + 1}})
				_, admitted := limiter.admit(conns[len(conns)-1])
				return admitted
			}
			for i, from := range tt.held {
				if !connect(from) {
					t.Fatalf("connection %d was refused", i)
				}
				if tt.kind == withToken {
					limiter.markAuthenticated(conns[i].remote)
				}
			}
			admitted := connect(tt.from)
			var closed []int
			for i, conn := range conns {
				if conn.closed {
					closed = append(closed, i)
				}
			}
			if admitted != (tt.wantClosed != nil) || !slices.Equal(closed, tt.wantClosed) || limiter.total.all != len(tt.held) {
				t.Errorf("admitted = %t, closed = %v, total = %d; want %v closed and %d in total", admitted, closed, limiter.total.all, tt.wantClosed, len(tt.held))
			}
		})
	}
}
