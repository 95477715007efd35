// SPDX-License-Identifier: Apache-2.0

// Package guard limits the time, packets and connections that a single peer can use on the proxy.
package guard

import (
	"errors"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/socket"
)

// WriteTimeout is the time after which a write fails if it makes no progress.
const WriteTimeout = 30 * time.Second

// writeRenewals is how often the write deadline is renewed, at most, within one write timeout.
const writeRenewals = 30

// Conn is a connection whose writes fail after WriteTimeout without progress. Writes to a slow peer
// block. That also pauses the reader that relays to the peer, so no queue is needed.
type Conn struct {
	net.Conn
	clock         clock.PassiveClock
	writeTimeout  atomic.Int64 // a time.Duration
	finalDeadline atomic.Pointer[time.Time]
	renewedAt     time.Time // last renewal of the read timeout; owned by the reader
	traffic       *Traffic  // optional

	writeMu        sync.Mutex
	writeRenewedAt time.Time // last renewal of the write timeout; guarded by writeMu
}

// Traffic counts the bytes of many connections.
type Traffic struct {
	// In counts the bytes read from peers, and Out the bytes written to them.
	In, Out atomic.Uint64
}

// CountTraffic adds the bytes of the connection to traffic. Call it before the connection is used.
func (c *Conn) CountTraffic(traffic *Traffic) { c.traffic = traffic }

// NewConn wraps a connection. It takes no clock, because a socket compares its deadlines with the
// real time. A deadline from a stopped clock would soon be in the past.
func NewConn(nc net.Conn) *Conn {
	c := &Conn{Conn: socket.New(nc), clock: clock.RealClock{}}
	c.writeTimeout.Store(int64(WriteTimeout))
	return c
}

// SetWriteTimeout replaces WriteTimeout. Call it while no write is running.
func (c *Conn) SetWriteTimeout(d time.Duration) {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	c.writeTimeout.Store(int64(d))
	c.writeRenewedAt = time.Time{}
}

// SetFinalTimeout lowers the write timeout to d, also for a write that is already blocked. It also sets a
// read deadline of d from now, which cannot be extended.
func (c *Conn) SetFinalTimeout(d time.Duration) {
	c.writeTimeout.Store(int64(d))
	deadline := c.clock.Now().Add(d)
	c.finalDeadline.Store(&deadline)
	// The error is ignored. If setting the deadline fails, the next write fails too.
	_ = c.SetDeadline(deadline)
}

// Read implements net.Conn.
func (c *Conn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if c.traffic != nil {
		c.traffic.In.Add(uint64(n))
	}
	return n, err
}

// Write writes all of b as long as the peer makes progress.
func (c *Conn) Write(b []byte) (int, error) {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	written := 0
	for {
		if err := c.renewWriteTimeout(); err != nil {
			return written, err
		}
		n, err := c.Conn.Write(b[written:])
		written += n
		if c.traffic != nil {
			c.traffic.Out.Add(uint64(n))
		}
		if err == nil || n == 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
			return written, err
		}
	}
}

// renewWriteTimeout moves the write deadline, but not for every packet, because that updates a timer.
// The deadline is later by the same interval, so a write still gets the whole timeout.
func (c *Conn) renewWriteTimeout() error {
	timeout := time.Duration(c.writeTimeout.Load())
	interval := timeout / writeRenewals
	if c.clock.Since(c.writeRenewedAt) < interval {
		return nil
	}
	c.writeRenewedAt = c.clock.Now()
	return c.SetWriteDeadline(c.writeRenewedAt.Add(timeout + interval))
}

// CloseWrite closes only the write side. A full close could cause a TCP reset, which would discard
// the last packet.
func (c *Conn) CloseWrite() error { return closeWrite(c.Conn) }

func closeWrite(nc net.Conn) error {
	if half, ok := nc.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nc.Close()
}

// SetReadTimeout makes reads fail once d has passed. A deadline from SetFinalTimeout takes precedence.
func (c *Conn) SetReadTimeout(d time.Duration) error { return c.readUntil(c.clock.Now().Add(d)) }

// ClearReadTimeout undoes SetReadTimeout.
func (c *Conn) ClearReadTimeout() error { return c.readUntil(time.Time{}) }

func (c *Conn) readUntil(end time.Time) error {
	err := c.SetReadDeadline(end)
	if deadline := c.finalDeadline.Load(); deadline != nil {
		err = c.SetReadDeadline(*deadline)
	}
	return err
}

// renewInterval is the minimum time between two deadline updates by RenewReadTimeout.
const renewInterval = time.Second

// RenewReadTimeout is like SetReadTimeout, but renews the deadline at most once per second. Call it
// for every packet, including buffered packets, because relaying them to a slow receiver also takes
// time.
func (c *Conn) RenewReadTimeout(d time.Duration) error {
	if c.clock.Since(c.renewedAt) < renewInterval {
		return nil
	}
	c.renewedAt = c.clock.Now()
	return c.SetReadTimeout(d)
}
