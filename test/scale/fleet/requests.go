// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
)

const (
	requestTimeout = 2 * time.Minute
	resendInterval = time.Second
)

// handleOrder passes on the responses to a plugin's requests.
func (a *agent) handleOrder(_ context.Context, order *agentv1alpha1.ServerOrder, send func(*agentv1alpha1.ServerMessage)) {
	if order.GetWelcome() != nil {
		a.requests.Connect(send)
	}
	// A request that may succeed later stays pending, so that it is sent again.
	answer := order.GetPluginResponse()
	if verdict := answer.GetResult(); answer != nil && verdict != agentv1alpha1.Result_RESULT_TOO_OFTEN && verdict != agentv1alpha1.Result_RESULT_FAILED {
		a.requests.Deliver(answer.GetId(), answer)
	}
}

// AssignWorld sends a plugin's request from one of the first servers, which are numbered from 0.
func (f *Fleet) AssignWorld(ctx context.Context, server int, request *agentv1alpha1.AssignWorld) (*agentv1alpha1.PluginResponse, error) {
	f.mu.Lock()
	a := f.populated[server%int(f.config.Size)]
	f.mu.Unlock()
	ask := &agentv1alpha1.PluginRequest{Id: uuid.NewString(), Request: &agentv1alpha1.PluginRequest_AssignWorld{AssignWorld: request}}
	answer, err := a.requests.Do(ctx, channel.Request[agentv1alpha1.ServerMessage, agentv1alpha1.PluginResponse]{
		ID: ask.GetId(), Message: &agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_PluginRequest{PluginRequest: ask}},
		Timeout: requestTimeout, ResendInterval: resendInterval,
	})
	if err != nil {
		return nil, fmt.Errorf("asking for the world %s from %s: %w", request.GetTitle(), a.server, err)
	}
	return answer, nil
}

// PrivateWorlds returns the private worlds that each proxy knows.
func (f *Fleet) PrivateWorlds() [][]*agentv1alpha1.PrivateWorld {
	f.mu.Lock()
	defer f.mu.Unlock()
	known := make([][]*agentv1alpha1.PrivateWorld, len(f.proxies))
	for i, p := range f.proxies {
		known[i] = p.privateWorlds
	}
	return known
}
