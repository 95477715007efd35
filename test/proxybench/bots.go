// SPDX-License-Identifier: Apache-2.0

//go:build linux

package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// concurrentJoins is the number of bots that log in at the same time.
const concurrentJoins = 16

type bot struct {
	*mctest.Bot
	name string
}

// crowd is the bots of one trial, and the record of what they have received.
type crowd struct {
	bots []*bot
	// packetID is the ID of the load's packets. A proxy may send other packets of its own.
	packetID int32

	mu      sync.Mutex
	packets int
	since   time.Time // delays are recorded for packets that were sent after this time, if it is set
	delays  []time.Duration
}

// join connects the bots and waits until they are in the world. The caller must call leave, even
// after an error.
func (c *crowd) join(ctx context.Context, address string, bed *testbed) error {
	var err error
	if c.packetID, err = loadPacketID(bed.protocol); err != nil {
		return err
	}
	var joins errgroup.Group
	joins.SetLimit(concurrentJoins)
	for i := range bed.players {
		b := &bot{name: fmt.Sprint("player", i)}
		c.bots = append(c.bots, b)
		profile := protocol.Profile{Name: b.name, ID: uuid.New()}
		conn := &stampedConn{}
		settings := mctest.BotSettings{
			Address: address, Protocol: bed.protocol,
			Account:   &mctest.Account{Profile: profile, Token: bed.sessions.Register(profile), SessionServer: bed.sessions.URL()},
			WrapConn:  conn.wrap,
			OnIgnored: func(f *protocol.Frame) { c.record(f, conn.arrival) },
		}
		joins.Go(func() error {
			var err error
			if b.Bot, err = mctest.Join(ctx, settings); err == nil {
				_, err = b.WaitServer(ctx)
			}
			return err
		})
	}
	return joins.Wait()
}

func (c *crowd) leave() {
	for _, b := range c.bots {
		if b.Bot != nil {
			b.Leave()
		}
	}
}

// err returns the error of the first bot that has lost its connection.
func (c *crowd) err() error {
	for _, b := range c.bots {
		if err := b.Err(); err != nil {
			return fmt.Errorf("%s: %w", b.name, err)
		}
	}
	return nil
}

func (c *crowd) record(f *protocol.Frame, arrival time.Time) {
	if f.ID != c.packetID {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.packets++
	if c.since.IsZero() || f.Size() > mctest.ChunkSize {
		return
	}
	if payload, err := f.Payload(); err == nil && len(payload) == smallSize {
		if sent := time.Unix(0, int64(binary.BigEndian.Uint64(payload))); !sent.Before(c.since) {
			c.delays = append(c.delays, arrival.Sub(sent))
		}
	}
}

// startRecording records the delays of the small packets that are sent from now on.
func (c *crowd) startRecording(expected int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.since, c.delays = time.Now(), make([]time.Duration, 0, expected)
}

func (c *crowd) received() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.packets
}

func (c *crowd) sortedDelays() []time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(slices.Values(c.delays))
}

// stampedConn asks the kernel when the data of each read arrived. A delay therefore does not include
// the time that a bot waits for a processor, or needs to decrypt.
type stampedConn struct {
	net.Conn
	raw     syscall.RawConn
	err     error // from wrap
	control [64]byte
	arrival time.Time
}

func (c *stampedConn) wrap(nc net.Conn) net.Conn {
	c.Conn = nc
	if c.raw, c.err = nc.(*net.TCPConn).SyscallConn(); c.err == nil {
		// Control fails only on a closed connection, and so does the next read.
		_ = c.raw.Control(func(fd uintptr) { c.err = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_TIMESTAMPNS_NEW, 1) })
	}
	return c
}

// Read implements net.Conn.
func (c *stampedConn) Read(p []byte) (int, error) {
	if c.err != nil {
		return 0, fmt.Errorf("enabling receive timestamps: %w", c.err)
	}
	var n, controlLen int
	var readErr error
	err := c.raw.Read(func(fd uintptr) bool {
		n, controlLen, _, _, readErr = unix.Recvmsg(int(fd), p, c.control[:], 0)
		return readErr != unix.EAGAIN
	})
	switch {
	case err != nil:
		return 0, err
	case readErr != nil:
		return 0, readErr
	case n == 0:
		return 0, io.EOF
	}
	// The kernel needs a moment to turn timestamps on, so the first packets may have none.
	c.arrival = time.Now()
	if stamp := c.control[unix.CmsgLen(0):]; controlLen > 0 {
		c.arrival = time.Unix(int64(binary.NativeEndian.Uint64(stamp)), int64(binary.NativeEndian.Uint64(stamp[8:])))
	}
	return n, nil
}
