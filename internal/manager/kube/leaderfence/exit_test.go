// SPDX-License-Identifier: Apache-2.0

package leaderfence_test

import (
	"errors"
	"net"
	"syscall"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/spawnery/spawnery-operator/internal/manager/kube/leaderfence"
)

func TestSuperviseReturnsOnlyWhenLeaseExpires(t *testing.T) {
	errStopped := errors.New("stopped")
	tests := map[string]struct {
		// holders are written to the lease in this order.
		holders []string
		elapsed time.Duration
		want    error
	}{
		"a standby keeps running":                   {nil, time.Hour, errStopped},
		"a leader keeps running until the limit":    {[]string{"manager-a"}, limit, errStopped},
		"a leader that released its lease finishes": {[]string{"manager-a", ""}, time.Hour, errStopped},
		"a leader stops after the limit":            {[]string{"manager-a"}, limit + time.Millisecond, leaderfence.ErrNotLeading},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			w := newFixture(t)
			for _, holder := range test.holders {
				w.write(holder)
			}
			runFor := 300 * time.Millisecond
			if !errors.Is(test.want, errStopped) {
				runFor = 20 * time.Second
			}
			err := w.fence.Supervise(func() error {
				w.clock.Step(test.elapsed)
				select {
				case <-time.After(runFor):
				case <-t.Context().Done():
				}
				return errStopped
			})
			if !errors.Is(err, test.want) {
				t.Errorf("Supervise() = %v, want %v", err, test.want)
			}
		})
	}
}

func TestExpiredLeaseIsNotReleased(t *testing.T) {
	w := newFixture(t)
	w.renew()
	w.clock.Step(limit + time.Millisecond)
	before := w.requests
	w.write("")
	if w.requests != before {
		t.Error("the release reached the API server, where another manager may hold the lease")
	}
}

// The peer sees a reset instead of the end of the stream if the kernel discards the connection.
func TestClosedConnectionIsDiscarded(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	config := newFixture(t).fence.GuardWrites(&rest.Config{Dial: new(net.Dialer).DialContext})
	conn, err := config.Dial(t.Context(), "tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	peer, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = peer.Close() }()
	if err := conn.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := peer.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("Read() = %v, want a connection reset", err)
	}
}
