// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
	"github.com/spawnery/spawnery-operator/internal/channel"
)

const (
	// resendInterval is the interval for resending an unanswered request. This is needed because
	// the last messages on a gRPC stream may be lost when the stream is replaced by a new one. The
	// manager recognizes duplicates by their ID.
	resendInterval = 2 * time.Second
	// maxPendingRequests limits the number of requests that wait for the manager.
	maxPendingRequests = 64
)

// Ask sends a request to the manager and waits for the response, which may arrive after a
// reconnect.
func (m *managerClient) Ask(ctx context.Context, ask *agentv1alpha1.PluginRequest) (*agentv1alpha1.PluginResponse, error) {
	call, err := m.startRequest(ask)
	if err != nil {
		return nil, err
	}
	response, err := call.Wait(ctx)
	if errors.Is(err, channel.ErrTimeout) {
		return nil, &pluginapi.StatusError{Status: http.StatusGatewayTimeout, Message: fmt.Sprintf(
			"the manager has not answered within %s, but may still apply the request; retry with the same %s to avoid a duplicate",
			managerTimeout, pluginapi.KeyHeader)}
	}
	return response, err
}

// startRequest sends a request for the first time. It fails if no manager is connected, or if
// too many requests are pending.
func (m *managerClient) startRequest(ask *agentv1alpha1.PluginRequest) (*channel.Call[agentv1alpha1.ServerMessage, agentv1alpha1.PluginResponse], error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.tracker.Available() {
		return nil, errNoManager
	}
	if pending := m.tracker.Pending(); pending >= maxPendingRequests {
		return nil, &pluginapi.StatusError{Status: http.StatusTooManyRequests, Message: fmt.Sprintf(
			"%d requests are already waiting for the manager; try again later", pending)}
	}
	return m.tracker.Start(channel.Request[agentv1alpha1.ServerMessage, agentv1alpha1.PluginResponse]{
		ID: ask.GetId(), Timeout: managerTimeout, ResendInterval: resendInterval,
		Message: &agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_PluginRequest{PluginRequest: ask}},
	})
}
