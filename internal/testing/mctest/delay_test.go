// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"
)

func TestDelaysOfWritesOverlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const delay, writes = time.Second, 100
		local, remote := net.Pipe()
		conn := newDelayedConn(local, delay, clock.RealClock{})
		defer func() { _ = conn.Close() }()
		go func() { _, _ = io.Copy(remote, remote) }()
		start := time.Now()
		for range writes {
			if _, err := conn.Write([]byte{1}); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := io.ReadFull(conn, make([]byte, writes)); err != nil || time.Since(start) != 2*delay {
			t.Errorf("the echo arrived after %s with error %v, want one round trip of %s", time.Since(start), err, 2*delay)
		}
	})
}
