// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"net/http"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
)

func TestOldManagerGetsNoParty(t *testing.T) {
	p := newPod(t)
	manager := p.startManager()
	manager.capabilities = []string{agentv1alpha1.CapabilityConnect}
	p.startAgent()
	p.waitForPluginResponse("GET", pluginapi.NetworkPath, http.StatusNotImplemented, "does not support")
	p.expectPluginError(<-p.callPluginAPIAsync("POST", pluginapi.ConnectPath, `{"players": ["Ada", "Ben"], "to": "arena"}`),
		http.StatusNotImplemented, "moving a party requires an upgrade")
}
