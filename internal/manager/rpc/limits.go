// SPDX-License-Identifier: Apache-2.0

package rpc

import (
	"cmp"
	"context"
	"net"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/socket"
)

// Limits protect the manager's memory and CPU from its clients. They are high enough for all agents
// behind one address (a node or a NAT) to connect at once. Unauthenticated connections have lower
// limits.
type Limits struct {
	// Connections and PerAddress limit the connections in total and from one address. The defaults
	// are 16384 and 8192.
	Connections, PerAddress int
	// Unauthenticated and UnauthenticatedPerAddress limit the connections without an accepted
	// token, in total and from one address. The defaults are 4096 and 2048.
	Unauthenticated, UnauthenticatedPerAddress int
	// HandshakeTimeout limits the handshake of a connection. The default is 10 s.
	HandshakeTimeout time.Duration
	// AuthenticationTimeout is how long a connection may stay unauthenticated. The default is 10 s.
	AuthenticationTimeout time.Duration
	// MaxRejectedTokens is the number of rejected tokens after which a connection is closed. The
	// default is 3.
	MaxRejectedTokens int
	// SessionsPerSecond and SessionBurst limit how often one pod may open a session. The defaults
	// are 1 and 20.
	SessionsPerSecond, SessionBurst int
}

func (l Limits) withDefaults() Limits {
	return Limits{
		Connections:               cmp.Or(l.Connections, 16384),
		PerAddress:                cmp.Or(l.PerAddress, 8192),
		Unauthenticated:           cmp.Or(l.Unauthenticated, 4096),
		UnauthenticatedPerAddress: cmp.Or(l.UnauthenticatedPerAddress, 2048),
		HandshakeTimeout:          cmp.Or(l.HandshakeTimeout, 10*time.Second),
		AuthenticationTimeout:     cmp.Or(l.AuthenticationTimeout, 10*time.Second),
		MaxRejectedTokens:         cmp.Or(l.MaxRejectedTokens, 3),
		SessionsPerSecond:         cmp.Or(l.SessionsPerSecond, 1),
		SessionBurst:              cmp.Or(l.SessionBurst, 20),
	}
}

// connCount is a number of connections, in total or from one address.
type connCount struct{ all, unauthenticated int }

// connLimiter enforces the connection limits and closes connections that do not authenticate in
// time.
type connLimiter struct {
	limits Limits
	clock  clock.WithTicker

	mu        sync.Mutex
	total     connCount
	addresses map[string]connCount
	// conns is keyed by remote address and port, so that a stream can find its connection.
	conns map[string]*limitedConn
}

// limitedConn is an admitted connection.
type limitedConn struct {
	net.Conn
	limiter        *connLimiter
	address        string
	since          time.Time
	authenticated  bool
	rejectedTokens int
	closed         sync.Once
}

func newConnLimiter(limits Limits, clk clock.WithTicker) *connLimiter {
	return &connLimiter{limits: limits, clock: clk, addresses: map[string]connCount{}, conns: map[string]*limitedConn{}}
}

// run closes the connections that stay unauthenticated for too long.
func (g *connLimiter) run(ctx context.Context) {
	ticker := g.clock.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
			for _, conn := range g.timedOut() {
				_ = conn.Close()
			}
		}
	}
}

func (g *connLimiter) timedOut() []*limitedConn {
	g.mu.Lock()
	defer g.mu.Unlock()
	var conns []*limitedConn
	for _, conn := range g.conns {
		if !conn.authenticated && g.clock.Since(conn.since) >= g.limits.AuthenticationTimeout {
			conns = append(conns, conn)
		}
	}
	return conns
}

// admit registers a connection. If a total limit is reached, it takes the place of a connection from the
// address that has the most, so that a few pods cannot keep all others out.
func (g *connLimiter) admit(conn net.Conn) (*limitedConn, bool) {
	admitted, evicted := g.register(conn)
	if evicted != nil {
		_ = evicted.Close()
	}
	return admitted, admitted != nil
}

// register returns the admitted connection or nil, and the connection that must be closed for it or nil.
func (g *connLimiter) register(conn net.Conn) (*limitedConn, *limitedConn) {
	g.mu.Lock()
	defer g.mu.Unlock()
	address := hostOf(conn.RemoteAddr())
	if own := g.addresses[address]; own.all >= g.limits.PerAddress || own.unauthenticated >= g.limits.UnauthenticatedPerAddress {
		return nil, nil
	}
	var exhausted func(connCount) int
	switch {
	case g.total.unauthenticated >= g.limits.Unauthenticated:
		exhausted = func(count connCount) int { return count.unauthenticated }
	case g.total.all >= g.limits.Connections:
		exhausted = func(count connCount) int { return count.all }
	}
	var evicted *limitedConn
	if exhausted != nil {
		if evicted = g.findEvictable(address, exhausted); evicted == nil {
			return nil, nil
		}
	}
	admitted := &limitedConn{Conn: conn, limiter: g, address: address, since: g.clock.Now()}
	g.conns[conn.RemoteAddr().String()] = admitted
	g.addCount(address, connCount{all: 1, unauthenticated: 1})
	return admitted, evicted
}

// findEvictable returns the oldest connection of the address with the highest count, preferring one
// without a token. That address must have at least two more than from, or two addresses would evict
// each other in turn. The caller holds the lock.
func (g *connLimiter) findEvictable(from string, count func(connCount) int) *limitedConn {
	var largest string
	highest := count(g.addresses[from]) + 1
	for address, held := range g.addresses {
		if count(held) > highest {
			largest, highest = address, count(held)
		}
	}
	if largest == "" {
		return nil
	}
	authenticated := g.addresses[largest].unauthenticated == 0
	var oldest *limitedConn
	for _, conn := range g.conns {
		if conn.address == largest && conn.authenticated == authenticated && (oldest == nil || conn.since.Before(oldest.since)) {
			oldest = conn
		}
	}
	return oldest
}

// addCount adds delta to the counters. The caller holds the lock.
func (g *connLimiter) addCount(address string, delta connCount) {
	g.total.all += delta.all
	g.total.unauthenticated += delta.unauthenticated
	perAddress := g.addresses[address]
	perAddress.all += delta.all
	perAddress.unauthenticated += delta.unauthenticated
	g.addresses[address] = perAddress
	if perAddress.all == 0 {
		delete(g.addresses, address)
	}
}

// markAuthenticated records that a token was accepted on the connection from remote.
func (g *connLimiter) markAuthenticated(remote net.Addr) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if conn, ok := g.conns[remote.String()]; ok && !conn.authenticated {
		conn.authenticated = true
		g.addCount(conn.address, connCount{unauthenticated: -1})
	}
}

// recordRejection records that a token was rejected on the connection from remote. It closes the
// connection after too many rejections.
func (g *connLimiter) recordRejection(remote net.Addr) {
	g.mu.Lock()
	conn, ok := g.conns[remote.String()]
	tooMany := false
	if ok {
		conn.rejectedTokens++
		tooMany = conn.rejectedTokens >= g.limits.MaxRejectedTokens
	}
	g.mu.Unlock()
	if tooMany {
		_ = conn.Close()
	}
}

// Close closes the connection. The first call also updates the counters.
func (c *limitedConn) Close() error {
	c.closed.Do(func() {
		c.limiter.mu.Lock()
		defer c.limiter.mu.Unlock()
		delta := connCount{all: -1}
		if !c.authenticated {
			delta.unauthenticated = -1
		}
		c.limiter.addCount(c.address, delta)
		delete(c.limiter.conns, c.RemoteAddr().String())
	})
	return c.Conn.Close()
}

// listener returns only the connections that the limiter admits.
type listener struct {
	net.Listener
	limiter *connLimiter
}

func (g *connLimiter) listen(inner net.Listener) net.Listener {
	return &listener{Listener: inner, limiter: g}
}

// Accept waits for the next connection that is within the limits. It closes connections that exceed
// the limits, and their peers retry.
func (l *listener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if admitted, ok := l.limiter.admit(socket.New(conn)); ok {
			return admitted, nil
		}
		_ = conn.Close()
	}
}

func hostOf(address net.Addr) string {
	host, _, err := net.SplitHostPort(address.String())
	if err != nil {
		return address.String()
	}
	return host
}
