// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"errors"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
)

const (
	mapGate       = "/v1/readiness-gates/map"
	waitsForMap   = "waiting for a plugin to remove the readiness gate map"
	connectToDojo = `{"player": "Ada", "to": "arena", "labels": {"map": "dojo"}}`
)

func (p *pod) setMap(name string) {
	p.t.Helper()
	p.mustCallPluginAPI("PATCH", pluginapi.LabelsPath, `{"labels": {"map": "`+name+`"}}`)
}

func (p *pod) expectPluginError(response pluginResponse, status int, text string) {
	p.t.Helper()
	if response.status != status || !strings.Contains(response.body, text) {
		p.t.Errorf("response = %v, want %d and %q", response, status, text)
	}
}

// requestSeat returns the reason for which the agent refuses a seat with these labels, or "".
func (p *pod) requestSeat(labels map[string]string) seatrequest.Reason {
	p.t.Helper()
	client, address := p.seatClient()
	request := p.seatRequest(testPlayer(1))
	request.Labels = labels
	_, err := client.Reserve(p.t.Context(), address, request)
	if refusal, refused := errors.AsType[*seatrequest.Refusal](err); refused {
		return refusal.Reason
	}
	if err != nil {
		p.t.Fatal(err)
	}
	return ""
}

func TestLabelsSurviveAgentRestartButNotGameExit(t *testing.T) {
	p := newPod(t)
	game := p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	// No manager is connected yet.
	p.setMap("dojo")
	p.mustCallPluginAPI("PATCH", pluginapi.LabelsPath, `{"labels": {"mode": "duel"}}`)
	p.stopAgent()
	manager := p.startManager()
	p.startAgent()
	manager.waitForReport("the restarted agent has the labels", func(r *agentv1alpha1.ServerReport) bool {
		return isReady(r) && maps.Equal(r.GetLabels(), map[string]string{"map": "dojo", "mode": "duel"})
	})
	game.Stop()
	<-game.Done()
	manager.waitForReport("the exit has removed the labels", func(r *agentv1alpha1.ServerReport) bool { return len(r.GetLabels()) == 0 })
}

func TestSeatNeedsTheCurrentLabels(t *testing.T) {
	p := newPod(t)
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	dojo := map[string]string{"map": "dojo"}
	for _, step := range []struct {
		published string
		want      seatrequest.Reason
	}{{"", seatrequest.LabelsDiffer}, {"dojo", ""}, {"ice", seatrequest.LabelsDiffer}} {
		p.setMap(step.published)
		var got seatrequest.Reason
		// On a busy machine, the player count can be stale for a moment.
		p.eventually("the player count is known", func() bool {
			got = p.requestSeat(dojo)
			return got != seatrequest.UnknownCounts
		}, new(string))
		if got != step.want {
			t.Errorf("map %q: refusal = %q, want %q", step.published, got, step.want)
		}
	}
}

func TestChangesOfLabelsAreRateLimited(t *testing.T) {
	p := newPod(t)
	clock := clocktesting.NewFakeClock(time.Now())
	p.clock = clock
	p.startAgent()
	for i := range 40 {
		p.setMap(strconv.Itoa(i / 2)) // Every other request changes nothing.
	}
	p.expectPluginError(<-p.callPluginAPIAsync("PATCH", pluginapi.LabelsPath, `{"labels": {"map": "ice"}}`), http.StatusTooManyRequests, "one change every 1s")
	if self := p.mustCallPluginAPI("PUT", mapGate, ""); self.Labels["map"] != "19" {
		t.Errorf("labels = %v, want those from before the refusal", self.Labels)
	}
	clock.Step(time.Second)
	p.setMap("ice")
}

func TestSelectorReachesTheManager(t *testing.T) {
	p := newPod(t)
	manager := p.startManager()
	p.startAgent()
	manager.waitForSession()
	responses := p.callPluginAPIAsync("POST", pluginapi.ConnectPath, connectToDojo)
	request := manager.nextRequest()
	if diff := cmp.Diff(map[string]string{"map": "dojo"}, request.GetConnect().GetLabels()); diff != "" {
		t.Errorf("labels (-want +got):\n%s", diff)
	}
	manager.respond(&agentv1alpha1.PluginResponse{Id: request.GetId(), Result: agentv1alpha1.Result_RESULT_REFUSED, Detail: "no such map"})
	p.expectPluginError(<-responses, http.StatusConflict, "no such map")
}

func TestGateOfTheGroupHoldsEachRunOfTheGame(t *testing.T) {
	p := newPod(t)
	p.spec.ReadinessGates = []string{"map"}
	manager := p.startManager()
	game := p.startGame(p.gameSettings())
	p.startAgent()
	manager.waitForReport("only the gate is left", func(r *agentv1alpha1.ServerReport) bool {
		if isReady(r) {
			t.Error("the server was ready before its gate was removed")
		}
		return r.GetGated() && r.GetDetail() == waitsForMap
	})
	if got := p.requestSeat(nil); got != seatrequest.NotReady {
		t.Errorf("refusal = %q, want NotReady", got)
	}
	if self := p.mustCallPluginAPI("DELETE", "/v1/readiness-gates/another", ""); !cmp.Equal(self.ReadinessGates, []string{"map"}) {
		t.Errorf("gates = %v, want map", self.ReadinessGates)
	}
	p.mustCallPluginAPI("DELETE", mapGate, "")
	p.waitForReady()

	p.stopAgent()
	p.startAgent()
	p.waitForReady()

	game.Stop()
	<-game.Done()
	p.waitForNotReady("nothing listens")
	game = p.startGame(p.gameSettings())
	p.waitForNotReady(waitsForMap)
	p.mustCallPluginAPI("DELETE", mapGate, "")

	// The agent sees neither this exit nor the next start.
	p.stopAgent()
	game.Stop()
	<-game.Done()
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForNotReady(waitsForMap)
}

func TestPluginAddsAGateOnlyBeforeItsServerIsReady(t *testing.T) {
	p := newPod(t)
	p.startAgent()
	// The second run shows that calls before the game listens are not taken for those of the first.
	for range 2 {
		p.setMap("dojo")
		p.mustCallPluginAPI("PUT", mapGate, "")
		game := p.startGame(p.gameSettings())
		p.waitForNotReady(waitsForMap)
		if self := p.mustCallPluginAPI("DELETE", mapGate, ""); self.State != pluginapi.Ready || self.Labels["map"] != "dojo" {
			t.Errorf("server = %+v, want it ready with its label", self)
		}
		p.expectPluginError(<-p.callPluginAPIAsync("PUT", mapGate, ""), http.StatusConflict, "list map in spec.server.readinessGates of ServerGroup lobby")
		if self := p.mustCallPluginAPI("PUT", pluginapi.PlayableSlotsPath, twelvePlayableSlots); self.State != pluginapi.Ready {
			t.Errorf("state after a late gate = %s, want Ready", self.State)
		}
		game.Stop()
		<-game.Done()
		p.waitForNotReady("nothing listens")
	}
}

func TestFirstOverrideOfTheNextRunStays(t *testing.T) {
	p := newPod(t)
	manager, settings := p.startManager(), p.gameSettings()
	p.spec.ManagementDisabled, settings.Management = true, nil
	game := p.startGame(settings)
	p.startAgent()
	p.waitForReady()
	p.mustCallPluginAPI("PUT", pluginapi.JoinsPath, `{"joins": "Closed"}`)
	game.Stop()
	<-game.Done()
	p.waitForNotReady("nothing listens")
	p.startGame(settings)
	p.waitForReady()
	p.mustCallPluginAPI("PUT", pluginapi.PlayableSlotsPath, twelvePlayableSlots)
	p.mustCallPluginAPI("PUT", pluginapi.PlayersPath, `{"players": [{"name": "Ada"}]}`)
	manager.waitForReport("the override has outlasted an observation", func(r *agentv1alpha1.ServerReport) bool {
		return r.GetOnline() == 1 && r.GetPlayableSlots() == 12
	})
}
