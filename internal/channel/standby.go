// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"context"
	"errors"
	"net"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
)

// redialWhileRefused keeps dialing a manager that refuses connections, because it may become the
// leader at any moment. gRPC dials the next address after 250 ms, but does not dial an address again
// until all have failed (google.golang.org/grpc v1.85.0, balancer/pickfirst). A paused or
// unreachable leader fails only at the timeout, and would hide its successor for that long.
func redialWhileRefused(clk clock.Clock, interval time.Duration) grpc.DialOption {
	return grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		var dialer net.Dialer
		for {
			conn, err := dialer.DialContext(ctx, "tcp", address)
			if !errors.Is(err, syscall.ECONNREFUSED) || waiting.Sleep(ctx, clk, interval) != nil {
				return conn, err
			}
		}
	})
}
