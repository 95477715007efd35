// SPDX-License-Identifier: Apache-2.0

package leaderfence

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"
)

// expiryCheckInterval is the time between two checks of Supervise.
const expiryCheckInterval = 100 * time.Millisecond

// Supervise calls run and returns its result. If the lease expires first, Supervise returns an
// error without waiting for run, and the caller must end the process. Leader election takes several seconds
// longer to give up, and agents and proxies would stay connected to this manager meanwhile.
func (f *Fence) Supervise(run func() error) error {
	ticker := f.clock.NewTicker(expiryCheckInterval)
	defer ticker.Stop()
	result := make(chan error, 1)
	go func() { result <- run() }()
	for {
		select {
		case err := <-result:
			return err
		case <-ticker.C():
			if err := f.checkExpiry(); err != nil {
				return fmt.Errorf("leader election lost: %w", err)
			}
		}
	}
}

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// withoutLinger makes connections discard their unsent data when they are closed. Otherwise the
// kernel keeps sending a write into a broken link after the process has exited. The write would
// reach the API server when the link is back, and another manager may be the leader by then.
func withoutLinger(dial dialFunc) dialFunc {
	if dial == nil {
		// These are the defaults of k8s.io/client-go v0.37.2, transport/cache.go.
		dial = (&net.Dialer{Timeout: 30 * time.Second, KeepAlive: 30 * time.Second}).DialContext
	}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if tcp, ok := conn.(*net.TCPConn); ok {
			if err := tcp.SetLinger(0); err != nil {
				return nil, fmt.Errorf("turning off lingering: %w", errors.Join(err, conn.Close()))
			}
		}
		return conn, err
	}
}
