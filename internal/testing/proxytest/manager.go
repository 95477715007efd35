// SPDX-License-Identifier: Apache-2.0

// Package proxytest provides fake managers and a leak check for tests of a complete proxy.
package proxytest

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

type stream = grpc.BidiStreamingServer[agentv1alpha1.ProxyMessage, agentv1alpha1.ProxyOrder]

// Manager is a fake manager. It sends a proxy the settings and the server list (directory) that a
// test passes to SetState, and records the proxy's reports.
type Manager struct {
	agentv1alpha1.UnimplementedChannelServer
	server *grpc.Server

	mu        sync.Mutex
	changed   chan struct{} // closed and replaced at every change
	settings  *agentv1alpha1.ProxySettings
	directory *agentv1alpha1.Directory
	hello     *agentv1alpha1.Hello
	report    *agentv1alpha1.ProxyReport
	orders    []*agentv1alpha1.ProxyOrder
}

// StartManager starts a fake manager and writes the files endpoint, ca.crt and token to dir.
func StartManager(dir string) (*Manager, error) {
	m := &Manager{changed: make(chan struct{})}
	var err error
	m.server, err = Serve(dir, m)
	return m, err
}

// Serve serves channel with TLS, and writes the files endpoint, ca.crt and token to dir.
func Serve(dir string, channel agentv1alpha1.ChannelServer) (*grpc.Server, error) {
	// Reuse the certificate of httptest, which is valid for 127.0.0.1.
	certSource := httptest.NewTLSServer(nil)
	defer certSource.Close()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("listening for proxies: %w", err)
	}
	server := grpc.NewServer(grpc.Creds(credentials.NewTLS(&tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: certSource.TLS.Certificates,
	})))
	bundle := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certSource.Certificate().Raw})
	for name, content := range map[string][]byte{"endpoint": []byte(listener.Addr().String()), "ca.crt": bundle, "token": []byte("a token")} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			return nil, errors.Join(fmt.Errorf("writing the connection files: %w", err), listener.Close())
		}
	}
	agentv1alpha1.RegisterChannelServer(server, channel)
	go func() { _ = server.Serve(listener) }()
	return server, nil
}

// Stop ends all sessions and stops the server.
func (m *Manager) Stop() { m.server.Stop() }

// SetState sets the settings and the directory for proxies. A nil argument changes nothing.
func (m *Manager) SetState(settings *agentv1alpha1.ProxySettings, directory *agentv1alpha1.Directory) {
	m.update(func() {
		if settings != nil {
			m.settings = settings
		}
		if directory != nil {
			m.directory = directory
		}
	})
}

// Order sends an order to the proxy. The order is sent again in each new session.
func (m *Manager) Order(order *agentv1alpha1.ProxyOrder) {
	m.update(func() { m.orders = append(m.orders, order) })
}

func (m *Manager) update(edit func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	edit()
	close(m.changed)
	m.changed = make(chan struct{})
}

// Await waits for a report that matches, and returns it. It checks the latest report first.
func (m *Manager) Await(ctx context.Context, matches func(*agentv1alpha1.ProxyReport) bool) (*agentv1alpha1.ProxyReport, error) {
	for {
		m.mu.Lock()
		report, changed := m.report, m.changed
		m.mu.Unlock()
		if report != nil && matches(report) {
			return report, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return report, fmt.Errorf("waiting for a report: %w", context.Cause(ctx))
		}
	}
}

// Hello returns the proxy's latest Hello, or nil.
func (m *Manager) Hello() *agentv1alpha1.Hello {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.hello
}

// ProxySession implements agentv1alpha1.ChannelServer.
func (m *Manager) ProxySession(session stream) error {
	first, err := session.Recv()
	if err != nil || first.GetHello() == nil {
		return fmt.Errorf("the first message is not a Hello: %w", err)
	}
	m.update(func() { m.hello = first.GetHello() })
	go func() {
		for {
			message, err := session.Recv()
			if err != nil {
				return
			}
			if report := message.GetReport(); report != nil {
				m.update(func() { m.report = report })
			}
		}
	}()
	if err := session.Send(&agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_Welcome{Welcome: &agentv1alpha1.Welcome{Version: "test"}}}); err != nil {
		return err
	}
	return m.sendUpdates(session)
}

// sendUpdates sends changed settings, directories and new orders until the session ends.
func (m *Manager) sendUpdates(session stream) error {
	var settings *agentv1alpha1.ProxySettings
	var directory *agentv1alpha1.Directory
	sent := 0
	for {
		m.mu.Lock()
		nextSettings, nextDirectory, changed, orders := m.settings, m.directory, m.changed, m.orders[sent:]
		m.mu.Unlock()
		var updates []*agentv1alpha1.ProxyOrder
		if nextSettings != settings {
			settings = nextSettings
			updates = append(updates, &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_Settings{Settings: settings}})
		}
		if nextDirectory != directory {
			directory = nextDirectory
			updates = append(updates, &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_Directory{Directory: directory}})
		}
		sent += len(orders)
		for _, order := range append(updates, orders...) {
			if err := session.Send(order); err != nil {
				return err
			}
		}
		select {
		case <-changed:
		case <-session.Context().Done():
			return session.Context().Err()
		}
	}
}
