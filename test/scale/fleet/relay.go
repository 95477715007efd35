// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"context"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
)

// relay passes the proxies' connections to the manager, and counts their bytes.
type relay struct {
	address, manager string
	// sent and received are seen from the proxies.
	sent, received atomic.Int64
}

func startRelay(ctx context.Context, manager string, running *sync.WaitGroup) (*relay, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("listening for proxies: %w", err)
	}
	context.AfterFunc(ctx, func() { listener.Close() })
	r := &relay{address: listener.Addr().String(), manager: manager}
	running.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() { r.serve(conn) })
		}
	})
	return r, nil
}

// serve copies in both directions until one side ends. The proxy reconnects after any error.
func (r *relay) serve(proxy net.Conn) {
	defer proxy.Close()
	manager, err := net.Dial("tcp", r.manager)
	if err != nil {
		return
	}
	go func() {
		defer manager.Close()
		_, _ = io.Copy(countingWriter{manager, &r.sent}, proxy)
	}()
	_, _ = io.Copy(countingWriter{proxy, &r.received}, manager)
}

type countingWriter struct {
	to    io.Writer
	bytes *atomic.Int64
}

func (w countingWriter) Write(data []byte) (int, error) {
	w.bytes.Add(int64(len(data)))
	return w.to.Write(data)
}
