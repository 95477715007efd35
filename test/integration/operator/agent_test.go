// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package operator

import (
	"context"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/testing/agenttest"
)

// runningAgent is the fake agent of a server.
type runningAgent struct {
	*agenttest.Agent
	server string
	stop   context.CancelFunc
}

func runAgent(ctx context.Context, agent *agenttest.Agent, server, directory string) *runningAgent {
	ctx, stop := context.WithCancel(ctx)
	go agent.Run(ctx, directory, channel.Timing{RetryMax: time.Second})
	return &runningAgent{Agent: agent, server: server, stop: stop}
}

// request returns the manager's response, or nil on timeout.
func (a *runningAgent) request(request *agentv1alpha1.PluginRequest) *agentv1alpha1.PluginResponse {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return a.Request(ctx, request)
}
