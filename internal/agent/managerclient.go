// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/channel"
)

const (
	// managerTimeout limits the time that a plugin request waits for the manager. The Java client
	// of the plugin API waits two seconds longer.
	managerTimeout = 8 * time.Second
	// subscriptionTTL is the time that the agent stays subscribed to network updates after a plugin
	// last requested the network's state.
	subscriptionTTL = time.Minute
)

var errNoManager = &pluginapi.StatusError{
	Status: http.StatusServiceUnavailable, Message: "no manager is connected, and this request requires the manager; try again in a moment",
}

// managerClient forwards plugin requests to the manager and caches the network view.
type managerClient struct {
	clock         clock.WithTicker
	reportTrigger chan<- struct{}
	// tracker holds the plugins' pending requests.
	tracker *channel.Tracker[agentv1alpha1.ServerMessage, agentv1alpha1.PluginResponse]

	mu sync.Mutex
	// subscribedUntil is the time at which the subscription to network updates expires. It is zero
	// if there is no subscription.
	subscribedUntil time.Time
	network         pluginapi.NetworkView
	// updated is closed and replaced whenever the network or the session changes.
	updated chan struct{}
}

func newManagerClient(clk clock.WithTicker, reportTrigger chan<- struct{}) *managerClient {
	return &managerClient{
		clock: clk, reportTrigger: reportTrigger, updated: make(chan struct{}),
		tracker: channel.NewTracker[agentv1alpha1.ServerMessage, agentv1alpha1.PluginResponse](clk),
	}
}

// broadcast wakes all goroutines that wait for an update. The caller holds the lock.
func (m *managerClient) broadcast() {
	close(m.updated)
	m.updated = make(chan struct{})
}

func (m *managerClient) handleWelcome(send func(*agentv1alpha1.ServerMessage)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.tracker.Connect(send)
	m.broadcast()
}

// handleDisconnect drops the cached network view, because the view is not updated while the manager
// is disconnected.
func (m *managerClient) handleDisconnect() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.tracker.Disconnect()
	m.network = pluginapi.NetworkView{}
	m.broadcast()
}

func (m *managerClient) applyDirectory(directory *agentv1alpha1.Directory) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.network.Apply(directory) {
		m.broadcast()
	}
}

// subscribed reports whether the agent is subscribed to network updates.
func (m *managerClient) subscribed() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return !m.subscribedUntil.IsZero()
}

// expireSubscription ends an expired subscription and drops the network view. Call it only just
// before a report is sent, because the report tells the manager that the subscription has ended.
// Until then the manager sends only incremental updates, which cannot rebuild a dropped view.
func (m *managerClient) expireSubscription() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.clock.Now().After(m.subscribedUntil) {
		m.subscribedUntil, m.network = time.Time{}, pluginapi.NetworkView{}
	}
}

// Network returns the network's state, and a channel that is closed on the next update. If
// necessary, it waits until the manager has sent the first full directory (the list of all
// servers).
func (m *managerClient) Network(ctx context.Context) (pluginapi.Network, <-chan struct{}, error) {
	timeout := m.clock.NewTimer(managerTimeout)
	defer timeout.Stop()
	for {
		network, known, updated, err := m.subscribe()
		if known || err != nil {
			return network, updated, err
		}
		select {
		case <-updated:
		case <-ctx.Done():
			return pluginapi.Network{}, nil, context.Cause(ctx)
		case <-timeout.C():
			return pluginapi.Network{}, nil, &pluginapi.StatusError{Status: http.StatusGatewayTimeout, Message: fmt.Sprintf(
				"the manager has not sent the network state within %s; try again", managerTimeout)}
		}
	}
}

// subscribe starts or renews the subscription to network updates and returns the cached state of
// the network. The bool is false until the manager has sent a full Directory.
func (m *managerClient) subscribe() (pluginapi.Network, bool, <-chan struct{}, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.tracker.Available() {
		return pluginapi.Network{}, false, nil, errNoManager
	}
	if m.subscribedUntil.IsZero() {
		waiting.Wake(m.reportTrigger)
	}
	m.subscribedUntil = m.clock.Now().Add(subscriptionTTL)
	network, known := m.network.Network()
	return network, known, m.updated, nil
}
