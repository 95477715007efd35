// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// mustCallPluginAPI sends a request to the plugin API, expects success and returns the server's new
// state.
func (p *pod) mustCallPluginAPI(method, path, body string) pluginapi.Self {
	p.t.Helper()
	status, response := p.callPluginAPI(method, path, body)
	var self pluginapi.Self
	if err := json.Unmarshal([]byte(response), &self); err != nil || status != http.StatusOK {
		p.t.Fatalf("%s %s = %d, %v, want 200 with a valid body", method, path, status, err)
	}
	return self
}

const twelvePlayableSlots = `{"playableSlots": 12}`

func TestOverridesAreReportedAndReset(t *testing.T) {
	p := newPod(t)
	manager := p.startManager()
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	manager.orders <- settingsOrder(&agentv1alpha1.ServerSettings{MaxPlayers: 40, PlayableSlots: new(int32(30)), DisplayName: "The Lobby"})
	manager.waitForReport("the group's limit applies", func(r *agentv1alpha1.ServerReport) bool {
		return r.GetSlots() == 40 && r.PlayableSlots == nil && r.GetJoinsOpen()
	})
	want := pluginapi.Self{
		Server: "lobby-ab2c", Group: "lobby", DisplayName: "The Lobby", State: pluginapi.Ready, Players: new(0),
		Slots: 40, PlayableSlots: 30, Joins: pluginapi.Open,
	}
	if diff := cmp.Diff(want, p.mustCallPluginAPI("GET", pluginapi.SelfPath, "")); diff != "" {
		t.Errorf("server state (-want +got):\n%s", diff)
	}
	if got := p.mustCallPluginAPI("PUT", pluginapi.PlayableSlotsPath, twelvePlayableSlots).PlayableSlots; got != 12 {
		t.Errorf("playable slots = %d, want 12", got)
	}
	p.mustCallPluginAPI("PUT", pluginapi.JoinsPath, `{"joins": "Closed"}`)
	manager.waitForReport("the overrides apply", func(r *agentv1alpha1.ServerReport) bool { return r.GetPlayableSlots() == 12 && !r.GetJoinsOpen() })
	p.mustCallPluginAPI("PUT", pluginapi.PlayableSlotsPath, `{"playableSlots": 2147483647}`)
	manager.waitForReport("the playable slots are capped at the slots", func(r *agentv1alpha1.ServerReport) bool { return r.GetPlayableSlots() == 40 })
	p.mustCallPluginAPI("PUT", pluginapi.JoinsPath, `{"joins": "Open"}`)
	if got := p.mustCallPluginAPI("DELETE", pluginapi.PlayableSlotsPath, "").PlayableSlots; got != 30 {
		t.Errorf("playable slots after the reset = %d, want the group's 30", got)
	}
	manager.waitForReport("the overrides are reset", func(r *agentv1alpha1.ServerReport) bool { return r.PlayableSlots == nil && r.GetJoinsOpen() })
}

func TestGameLearnsItsStanding(t *testing.T) {
	p := newPod(t)
	manager := p.startManager()
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	for i, want := range []pluginapi.Standing{{Outdated: true}, {Outdated: true, Superseded: true}, {Retiring: true}, {}} {
		slots := int32(11 + i)
		manager.orders <- settingsOrder(&agentv1alpha1.ServerSettings{MaxPlayers: slots, Outdated: want.Outdated, Superseded: want.Superseded, Retiring: want.Retiring})
		manager.waitForReport("the settings apply", func(r *agentv1alpha1.ServerReport) bool { return r.GetSlots() == slots })
		if got := p.mustCallPluginAPI("GET", pluginapi.SelfPath, "").Standing; got != want {
			t.Errorf("standing = %+v, want %+v", got, want)
		}
	}
}

func TestOverridesSurviveAgentRestartButNotGameExit(t *testing.T) {
	p := newPod(t)
	game := p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	p.mustCallPluginAPI("PUT", pluginapi.PlayableSlotsPath, twelvePlayableSlots)
	p.stop()
	<-p.stopped
	// The manager starts only now, so that it receives no report from the first agent.
	manager := p.startManager()
	p.startAgent()
	restored := func(r *agentv1alpha1.ServerReport) bool { return r.GetPlayableSlots() == 12 && isReady(r) }
	manager.waitForReport("the restarted agent has the override", restored)
	game.Stop()
	<-game.Done()
	manager.waitForReport("the exit of the game cleared the override", func(r *agentv1alpha1.ServerReport) bool { return !isReady(r) && r.PlayableSlots == nil })
	p.startGame(p.gameSettings())
	manager.waitForReport("the next run has no override", func(r *agentv1alpha1.ServerReport) bool { return isReady(r) && r.PlayableSlots == nil })
}

// Both containers of a pod restart when the node runs out of memory. The agent then observes
// neither the exit nor the start of the game.
func TestDoorReopensWhenGameAndAgentRestartTogether(t *testing.T) {
	tests := map[string]func(*pod){
		"game restarts before the agent": func(p *pod) {
			p.startGame(p.gameSettings())
			p.startAgent()
		},
		"game restarts after the agent": func(p *pod) {
			p.startAgent()
			p.waitForNotReady("nothing listens")
			p.startGame(p.gameSettings())
		},
	}
	for name, restart := range tests {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			game := p.startGame(p.gameSettings())
			p.startAgent()
			p.waitForReady()
			p.mustCallPluginAPI("PUT", pluginapi.JoinsPath, `{"joins": "Closed"}`)
			p.stop()
			<-p.stopped
			game.Stop()
			<-game.Done()
			restart(p)
			p.waitForReady()
			if joins := p.mustCallPluginAPI("GET", pluginapi.SelfPath, "").Joins; joins != pluginapi.Open {
				t.Errorf("joins in the next run = %s, want Open", joins)
			}
		})
	}
}

// A plugin may set an override before the game listens on its port. The agent cannot identify the
// game process yet, but must still clear the override when that process exits.
func TestOverridesSetBeforeGameListensEndWithThatRun(t *testing.T) {
	p := newPod(t)
	p.startAgent()
	p.mustCallPluginAPI("PUT", pluginapi.JoinsPath, `{"joins": "Closed"}`)
	restart := func() {
		p.stop()
		<-p.stopped
		p.startAgent()
	}
	restart()
	game := p.startGame(p.gameSettings())
	p.waitForReady()
	restart()
	p.waitForReady()
	if joins := p.mustCallPluginAPI("GET", pluginapi.SelfPath, "").Joins; joins != pluginapi.Closed {
		t.Errorf("joins in the same run = %s, want Closed", joins)
	}
	p.stop()
	<-p.stopped
	game.Stop()
	<-game.Done()
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	if joins := p.mustCallPluginAPI("GET", pluginapi.SelfPath, "").Joins; joins != pluginapi.Open {
		t.Errorf("joins in the next run = %s, want Open", joins)
	}
}

func TestRoundEndIsReportedUntilNextRun(t *testing.T) {
	p := newPod(t)
	manager := p.startManager()
	game := p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	p.mustCallPluginAPI("PUT", pluginapi.PlayableSlotsPath, twelvePlayableSlots)
	p.mustCallPluginAPI("POST", pluginapi.RoundEndPath, "")
	ended := func(r *agentv1alpha1.ServerReport) bool { return r.GetRoundEnded() && !r.GetJoinsOpen() }
	manager.waitForReport("the round has ended", ended)
	p.stop()
	<-p.stopped
	p.startAgent()
	manager.waitForReport("the restarted agent has the round end", func(r *agentv1alpha1.ServerReport) bool { return ended(r) && isReady(r) })
	game.Stop()
	<-game.Done()
	manager.waitForReport("only the round end remains after the exit", func(r *agentv1alpha1.ServerReport) bool {
		return ended(r) && !isReady(r) && r.SampledAt == nil && r.PlayableSlots == nil
	})
	p.stop()
	<-p.stopped
	p.startAgent()
	manager.waitForReport("the restarted agent has the round end after the exit", func(r *agentv1alpha1.ServerReport) bool {
		return ended(r) && !isReady(r) && strings.Contains(r.GetDetail(), "nothing listens")
	})
	p.startGame(p.gameSettings())
	manager.waitForReport("the next run has no round end", func(r *agentv1alpha1.ServerReport) bool {
		return isReady(r) && !r.GetRoundEnded() && r.GetJoinsOpen()
	})
}

func TestClosedDoorRefusesOnlyNewRoutedPlayers(t *testing.T) {
	p := newPod(t)
	p.spec.Forwarding, p.spec.MaxPlayers = serverspec.ForwardingNone, 2
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	client, address := p.seatClient()
	before, err := client.Reserve(t.Context(), address, p.seatRequest(testPlayer(1)))
	if err != nil {
		t.Fatal(err)
	}
	p.mustCallPluginAPI("PUT", pluginapi.JoinsPath, `{"joins": "Closed"}`)
	if _, err := client.Renew(t.Context(), address, before.ID, p.seatRequest(testPlayer(1))); err != nil {
		t.Errorf("renewing a seat from before the door closed = %v, want nil", err)
	}
	_, err = client.Reserve(t.Context(), address, p.seatRequest(testPlayer(2)))
	var refused *seatrequest.Refusal
	if !errors.As(err, &refused) || refused.Reason != seatrequest.DoorClosed {
		t.Errorf("request by routing = %v, want refusal %s", err, seatrequest.DoorClosed)
	}
	byName := p.seatRequest(testPlayer(2))
	byName.Way = seatrequest.ByName
	if _, err := client.Reserve(t.Context(), address, byName); err != nil {
		t.Errorf("request by name = %v, want a seat", err)
	}
}

func TestPluginReportsPlayersWithoutManagementProtocol(t *testing.T) {
	p := newPod(t)
	manager := p.startManager()
	settings := p.gameSettings()
	settings.Management = nil
	p.startGame(settings)
	p.startAgent()
	p.waitForReady()
	p.mustCallPluginAPI("PUT", pluginapi.PlayersPath, `{"players": [{"name": "Ada"}, {"name": "Ben"}]}`)
	manager.waitForReport("the plugin's two players are online", func(r *agentv1alpha1.ServerReport) bool {
		return r.GetOnline() == 2 && len(r.GetPlayers()) == 2 && r.GetPlayers()[1].GetName() == "Ben" && isReady(r)
	})
}

func TestPluginPlayerListIsRefusedWithManagementProtocol(t *testing.T) {
	p := newPod(t)
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	status, response := p.callPluginAPI("PUT", pluginapi.PlayersPath, `{"players": []}`)
	var failure pluginapi.Failure
	if err := json.Unmarshal([]byte(response), &failure); err != nil || status != http.StatusConflict || !strings.Contains(failure.Error, "management protocol already reports the online players") {
		t.Errorf("response = %d, %+v, %v, want 409 that names the management protocol", status, failure, err)
	}
}
