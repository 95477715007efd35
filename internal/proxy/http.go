// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// These timeouts close unused HTTP connections, which hold file descriptors that players need.
const (
	httpTimeout     = 10 * time.Second
	httpIdleTimeout = 2 * time.Minute
)

// ready returns the reason why the proxy is not ready, or nil.
func (p *Proxy) ready() error {
	if err := p.front.Identifier.CheckConfigured(p.store.View()); err != nil {
		return err
	}
	if p.drainer.Cordoned() {
		return errors.New("withdrawn")
	}
	return p.front.Entries.CheckTried(p.store.View())
}

// writeOK answers a probe. A write error only means that the client has disconnected.
func writeOK(w http.ResponseWriter) { _, _ = io.WriteString(w, "ok\n") }

// serveHTTP serves probes and metrics until ctx ends.
func (p *Proxy) serveHTTP(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { writeOK(w) })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if err := p.ready(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		writeOK(w)
	})
	mux.Handle("GET /metrics", promhttp.HandlerFor(p.metrics.Registry, promhttp.HandlerOpts{}))
	server := &http.Server{Handler: mux, ReadTimeout: httpTimeout, WriteTimeout: httpTimeout, IdleTimeout: httpIdleTimeout}
	stop := context.AfterFunc(ctx, func() { _ = server.Close() })
	defer stop()
	err := server.Serve(p.config.HTTP)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return fmt.Errorf("serving probes and metrics: %w", err)
}
