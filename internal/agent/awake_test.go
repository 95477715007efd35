// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"net/http"
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
)

func (p *pod) waitForAwakeResponse(status int, wantText string) {
	p.t.Helper()
	got := ""
	p.eventually("the request to stay awake returns "+wantText, func() bool {
		var code int
		code, got = p.callPluginAPI("PUT", pluginapi.AwakePath, `{"for": "1h"}`)
		return code == status && strings.Contains(got, wantText)
	}, &got)
}

func TestAwakeRequestIsReportedUntilItsGameExits(t *testing.T) {
	p := newPod(t)
	p.spec.Ordinal = new(int32(0))
	game := p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	// No manager is connected yet.
	p.waitForAwakeResponse(http.StatusOK, "until")
	until := p.mustCallPluginAPI("GET", pluginapi.SelfPath, "").Overrides.AwakeUntil
	p.stop()
	<-p.stopped
	manager := p.startManager()
	p.startAgent()
	manager.waitForReport("the restarted agent has the request", func(r *agentv1alpha1.ServerReport) bool {
		return isReady(r) && r.GetAwakeUntil().AsTime().Equal(until)
	})
	ended := func(r *agentv1alpha1.ServerReport) bool { return r.GetAwakeUntil() == nil }
	p.mustCallPluginAPI("DELETE", pluginapi.AwakePath, "")
	manager.waitForReport("the request has ended", ended)
	p.waitForAwakeResponse(http.StatusOK, "until")
	manager.waitForReport("there is a new request", func(r *agentv1alpha1.ServerReport) bool { return !ended(r) })
	game.Stop()
	<-game.Done()
	manager.waitForReport("the exit of the game has ended the request", ended)
}

func TestAwakeRequestIsRefusedIfItCannotWork(t *testing.T) {
	t.Run("in an ephemeral group", func(t *testing.T) {
		p := newPod(t)
		p.startAgent()
		p.waitForAwakeResponse(http.StatusConflict, "ephemeral group")
	})
	t.Run("during a stop", func(t *testing.T) {
		p := newPod(t)
		p.spec.Ordinal = new(int32(0))
		p.startManager()
		p.startAgent()
		p.waitForAwakeResponse(http.StatusOK, "until")
		stopped := p.callStop(t.Context(), p.spec.StopToken)
		p.waitForAwakeResponse(http.StatusConflict, "already stopping")
		expectHookStatus(t, stopped, http.StatusNoContent)
	})
}
