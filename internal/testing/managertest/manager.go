// SPDX-License-Identifier: Apache-2.0

// Package managertest provides the fake manager for tests of agents, proxies and the channel.
package managertest

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
)

// Hooks change what a Manager does. All are optional.
type Hooks struct {
	// OnAgentMessage gets each message of an agent, in order.
	OnAgentMessage func(*agentv1alpha1.ServerMessage)
	// AgentSession serves a whole session instead of the Manager. Sessions are numbered from 1.
	AgentSession func(number int, session agentv1alpha1.Channel_ServerSessionServer) error
	// ProxySession serves a whole session instead of the Manager.
	ProxySession func(agentv1alpha1.Channel_ProxySessionServer) error
}

// Manager is a fake manager. It welcomes agents and proxies over TLS, sends them what a test
// specifies, grants logins, and records a proxy's reports.
type Manager struct {
	agentv1alpha1.UnimplementedChannelServer
	// Address and CA are the contents of the files endpoint and ca.crt.
	Address, CA string

	hooks  Hooks
	server *grpc.Server
	agents agentSessions

	mu        sync.Mutex
	changed   chan struct{} // closed and replaced at every change
	settings  *agentv1alpha1.ProxySettings
	directory *agentv1alpha1.Directory
	hello     *agentv1alpha1.Hello
	report    *agentv1alpha1.ProxyReport
	orders    []*agentv1alpha1.ProxyOrder
}

// ServerName is a name in the certificate of httptest, which the Manager uses.
const ServerName = "example.com"

// Start starts a fake manager and writes the files endpoint, serverName, ca.crt and token to dir.
func Start(dir string, hooks Hooks) (*Manager, error) {
	certSource := httptest.NewTLSServer(nil)
	defer certSource.Close()
	listener, err := loopback.Listen()
	if err != nil {
		return nil, fmt.Errorf("listening for sessions: %w", err)
	}
	m := &Manager{
		Address: listener.Addr().String(), CA: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certSource.Certificate().Raw})),
		hooks: hooks, changed: make(chan struct{}),
		agents: agentSessions{orders: make(chan *agentv1alpha1.ServerOrder), disconnects: make(chan struct{})},
	}
	for name, content := range map[string]string{"endpoint": m.Address, "serverName": ServerName, "ca.crt": m.CA, "token": "a token"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			return nil, errors.Join(fmt.Errorf("writing the connection files: %w", err), listener.Close())
		}
	}
	withTLS := grpc.Creds(credentials.NewTLS(&tls.Config{MinVersion: tls.VersionTLS13, Certificates: certSource.TLS.Certificates}))
	m.server = grpc.NewServer(withTLS)
	agentv1alpha1.RegisterChannelServer(m.server, m)
	go func() { _ = m.server.Serve(listener) }()
	return m, nil
}

// StartFor is Start for a manager that runs until the test ends.
func StartFor(t testing.TB, dir string, hooks Hooks) *Manager {
	t.Helper()
	m, err := Start(dir, hooks)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(m.Stop)
	return m
}

func welcome() *agentv1alpha1.Welcome { return &agentv1alpha1.Welcome{Version: "1.2.3"} }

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
func (m *Manager) ProxySession(session agentv1alpha1.Channel_ProxySessionServer) error {
	if m.hooks.ProxySession != nil {
		return m.hooks.ProxySession(session)
	}
	first, err := session.Recv()
	if err != nil || first.GetHello() == nil {
		return fmt.Errorf("the first message is not a Hello: %w", err)
	}
	m.update(func() { m.hello = first.GetHello() })
	responses := make(chan *agentv1alpha1.ProxyOrder)
	go func() {
		for {
			message, err := session.Recv()
			if err != nil {
				return
			}
			if report := message.GetReport(); report != nil {
				m.update(func() { m.report = report })
			} else if response := respond(message); response != nil {
				select {
				case responses <- response:
				case <-session.Context().Done():
				}
			}
		}
	}()
	if err := session.Send(&agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_Welcome{Welcome: welcome()}}); err != nil {
		return err
	}
	return m.sendUpdates(session, responses)
}

// respond answers a request as if the network had no other proxy. It returns nil for other messages.
func respond(message *agentv1alpha1.ProxyMessage) *agentv1alpha1.ProxyOrder {
	switch body := message.GetMessage().(type) {
	case *agentv1alpha1.ProxyMessage_LoginClaim:
		free := &agentv1alpha1.LoginClaimResponse{Id: body.LoginClaim.GetId(), Result: agentv1alpha1.LoginClaimResult_LOGIN_CLAIM_RESULT_FREE}
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_LoginClaimResponse{LoginClaimResponse: free}}
	case *agentv1alpha1.ProxyMessage_TicketUse:
		first := &agentv1alpha1.TicketResponse{Id: body.TicketUse.GetId(), State: agentv1alpha1.TicketState_TICKET_STATE_FIRST}
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_TicketResponse{TicketResponse: first}}
	case *agentv1alpha1.ProxyMessage_RelayRequest:
		nobody := &agentv1alpha1.RelayResponse{Id: body.RelayRequest.GetId(), Result: agentv1alpha1.Result_RESULT_NOT_FOUND}
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_RelayResponse{RelayResponse: nobody}}
	}
	return nil
}

// sendUpdates sends changed settings, directories, new orders and responses until the session ends.
func (m *Manager) sendUpdates(session agentv1alpha1.Channel_ProxySessionServer, responses <-chan *agentv1alpha1.ProxyOrder) error {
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
		case response := <-responses:
			if err := session.Send(response); err != nil {
				return err
			}
		case <-session.Context().Done():
			return session.Context().Err()
		}
	}
}
