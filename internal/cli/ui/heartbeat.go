// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

const (
	heartbeatInterval = 5 * time.Second
	heartbeatTimeout  = 10 * time.Second
)

var errSilent = fmt.Errorf("the API server has not answered for %s", heartbeatTimeout)

// heartbeat notices a connection that is silent but not closed, as after the loss of a VPN. The watches
// need a minute for that. They report every other failure themselves.
type heartbeat struct{ silent atomic.Bool }

// run repeats a request until ctx ends.
func (h *heartbeat) run(ctx context.Context, request func(context.Context)) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(heartbeatInterval):
		}
		limited, cancel := context.WithTimeout(ctx, heartbeatTimeout)
		request(limited)
		h.silent.Store(errors.Is(limited.Err(), context.DeadlineExceeded))
		cancel()
	}
}

// failure returns an error while the API server is silent.
func (h *heartbeat) failure() error {
	if h.silent.Load() {
		return errSilent
	}
	return nil
}
