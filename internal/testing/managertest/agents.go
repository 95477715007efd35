// SPDX-License-Identifier: Apache-2.0

package managertest

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc/metadata"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

type agentSessions struct {
	orders       chan *agentv1alpha1.ServerOrder
	disconnects  chan struct{}
	opened, open atomic.Int32
	tokens       sync.Map
}

// AgentOrders takes orders for the agent. A send blocks until the agent has a session.
func (m *Manager) AgentOrders() chan<- *agentv1alpha1.ServerOrder { return m.agents.orders }

// DisconnectAgent waits until the agent has a session, and ends it.
func (m *Manager) DisconnectAgent() { m.agents.disconnects <- struct{}{} }

// Opened returns the number of sessions that agents have opened.
func (m *Manager) Opened() int32 { return m.agents.opened.Load() }

// Open returns how many of those have not ended.
func (m *Manager) Open() int32 { return m.agents.open.Load() }

// Authorization returns that header of an agent's session. Sessions are numbered from 1.
func (m *Manager) Authorization(number int) string {
	stored, _ := m.agents.tokens.Load(number)
	header, _ := stored.(string)
	return header
}

// ServerSession implements agentv1alpha1.ChannelServer.
func (m *Manager) ServerSession(session agentv1alpha1.Channel_ServerSessionServer) error {
	number := int(m.agents.opened.Add(1))
	m.agents.tokens.Store(number, strings.Join(metadata.ValueFromIncomingContext(session.Context(), "authorization"), ","))
	m.agents.open.Add(1)
	defer m.agents.open.Add(-1)
	if m.hooks.AgentSession != nil {
		return m.hooks.AgentSession(number, session)
	}
	if err := m.receive(session); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() {
		var err error
		for err == nil {
			err = m.receive(session)
		}
		ended <- err
	}()
	order := &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Welcome{Welcome: welcome()}}
	for {
		if err := session.Send(order); err != nil {
			return err
		}
		select {
		case order = <-m.agents.orders:
		case <-m.agents.disconnects:
			return errors.New("disconnected by the test")
		case err := <-ended:
			return err
		}
	}
}

func (m *Manager) receive(session agentv1alpha1.Channel_ServerSessionServer) error {
	message, err := session.Recv()
	if err == nil && m.hooks.OnAgentMessage != nil {
		m.hooks.OnAgentMessage(message)
	}
	return err
}
