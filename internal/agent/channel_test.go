// SPDX-License-Identifier: Apache-2.0

package agent_test

import (
	"errors"
	"path/filepath"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/managertest"
)

// fakeManager is the shared fake, with the agent's messages sorted by kind.
type fakeManager struct {
	*managertest.Manager
	t *testing.T
	// These channels hold the agent's messages in the order of arrival.
	hellos      chan *agentv1alpha1.Hello
	reports     chan *agentv1alpha1.ServerReport
	saveResults chan *agentv1alpha1.SaveResult
	requests    chan *agentv1alpha1.PluginRequest
	orders      chan<- *agentv1alpha1.ServerOrder
}

// startManager starts a fake manager and writes its address, its CA and a token for the agent.
func (p *pod) startManager() *fakeManager {
	p.t.Helper()
	m := &fakeManager{
		t:      p.t,
		hellos: make(chan *agentv1alpha1.Hello, 100), reports: make(chan *agentv1alpha1.ServerReport, 10000),
		saveResults: make(chan *agentv1alpha1.SaveResult, 100), requests: make(chan *agentv1alpha1.PluginRequest, 1000),
	}
	dir := p.t.TempDir()
	m.Manager = managertest.StartFor(p.t, dir, managertest.Hooks{OnAgentMessage: m.record})
	m.orders = m.AgentOrders()
	p.channel.Directory, p.channel.TokenFile = dir, filepath.Join(dir, "token")
	return m
}

func (m *fakeManager) record(message *agentv1alpha1.ServerMessage) {
	switch payload := message.GetMessage().(type) {
	case *agentv1alpha1.ServerMessage_Hello:
		m.hellos <- payload.Hello
	case *agentv1alpha1.ServerMessage_Report:
		m.reports <- payload.Report
	case *agentv1alpha1.ServerMessage_PluginRequest:
		m.requests <- payload.PluginRequest
	case *agentv1alpha1.ServerMessage_SaveResult:
		m.saveResults <- payload.SaveResult
	}
}

// waitForSession waits until the agent has handled the Welcome. It handles orders in sequence, and answers every save.
func (m *fakeManager) waitForSession() {
	m.orders <- &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Save{Save: &agentv1alpha1.SaveOrder{Id: "first"}}}
	<-m.saveResults
}

// waitForReport waits until the agent sends a report that meets the condition.
func (m *fakeManager) waitForReport(description string, matches func(*agentv1alpha1.ServerReport) bool) *agentv1alpha1.ServerReport {
	m.t.Helper()
	var last *agentv1alpha1.ServerReport
	timeout := time.After(testTimeout)
	for {
		select {
		case last = <-m.reports:
			if matches(last) {
				return last
			}
		case <-timeout:
			m.t.Fatalf("timed out waiting for a report in which %s; last report: %s", description, protojson.Format(last))
		}
	}
}

func isReady(r *agentv1alpha1.ServerReport) bool {
	return r.GetGameState() == agentv1alpha1.GameState_GAME_STATE_READY
}

func (m *fakeManager) waitForSave(id string) *agentv1alpha1.SaveResult {
	m.t.Helper()
	select {
	case got := <-m.saveResults:
		if got.GetId() != id {
			m.t.Errorf("save result ID = %q, want %q", got.GetId(), id)
		}
		return got
	case <-time.After(testTimeout):
		m.t.Fatalf("timed out waiting for the result of save %q", id)
		return nil
	}
}

func settingsOrder(s *agentv1alpha1.ServerSettings) *agentv1alpha1.ServerOrder {
	return &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Settings{Settings: s}}
}

func saveOrder(id string) *agentv1alpha1.ServerOrder {
	return &agentv1alpha1.ServerOrder{Order: &agentv1alpha1.ServerOrder_Save{Save: &agentv1alpha1.SaveOrder{Id: id}}}
}

// The agent's clock stands still, so it neither polls the game nor sends a periodic report.
func TestJoinIsReportedImmediately(t *testing.T) {
	p := newPod(t)
	p.clock = stoppedClock{clocktesting.NewFakeClock(time.Now())}
	p.channel.Timing.ReportSpacing = -1 // 0 would select the default.
	p.spec.Forwarding = serverspec.ForwardingNone
	manager := p.startManager()
	p.startGame(p.gameSettings())
	p.startAgent()
	if hello := <-manager.hellos; hello.GetVersion() != "1.2.3" {
		t.Errorf("hello = %v, want version 1.2.3", hello)
	}
	manager.waitForReport("the game is ready", func(r *agentv1alpha1.ServerReport) bool {
		return isReady(r) && r.GetSlots() == 50 && r.GetSampledAt() != nil
	})
	p.join("Alice")
	report := manager.waitForReport("Alice is online", func(r *agentv1alpha1.ServerReport) bool { return r.GetOnline() == 1 })
	if name := report.GetPlayers()[0].GetName(); name != "Alice" || len(report.GetPlayers()[0].GetUuid()) != 16 {
		t.Errorf("reported players = %v, want Alice", report.GetPlayers())
	}
}

// stoppedClock is a fake clock whose timers fire at once if they are already due.
type stoppedClock struct{ *clocktesting.FakeClock }

func (c stoppedClock) NewTimer(d time.Duration) clock.Timer {
	defer c.Step(0)
	return c.FakeClock.NewTimer(d)
}

func TestReportsAreSentPeriodically(t *testing.T) {
	p := newPod(t)
	manager := p.startManager()
	p.channel.Timing.ReportInterval = 50 * time.Millisecond
	p.startGame(p.gameSettings())
	p.startAgent()
	for range 3 {
		manager.waitForReport("the game is ready", isReady)
	}
}

func TestSettingsChangeLimitsWithoutRestart(t *testing.T) {
	p := newPod(t)
	p.spec.Forwarding, p.spec.MaxPlayers = serverspec.ForwardingNone, 4
	manager := p.startManager()
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	playable := int32(1)
	manager.orders <- settingsOrder(&agentv1alpha1.ServerSettings{MaxPlayers: 3, PlayableSlots: &playable})
	manager.waitForReport("the slots are lowered to 3", func(r *agentv1alpha1.ServerReport) bool { return r.GetSlots() == 3 })
	client, address := p.seatClient()
	if _, err := client.Reserve(t.Context(), address, p.seatRequest(testPlayer(9))); err != nil {
		t.Fatal(err)
	}
	p.expectRefusal(client, address, seatrequest.PlayableSeatsTaken)
	byName := p.seatRequest(testPlayer(8))
	byName.Way = seatrequest.ByName
	if _, err := client.Reserve(t.Context(), address, byName); err != nil {
		t.Errorf("request by name with advisory playable seats = %v, want a seat", err)
	}
	manager.orders <- settingsOrder(&agentv1alpha1.ServerSettings{MaxPlayers: 2, PlayableSlots: &playable, EnforcePlayableSlots: true})
	manager.waitForReport("the slots are lowered to 2", func(r *agentv1alpha1.ServerReport) bool { return r.GetSlots() == 2 })
	manager.orders <- settingsOrder(&agentv1alpha1.ServerSettings{MaxPlayers: 3, PlayableSlots: &playable, EnforcePlayableSlots: true})
	manager.waitForReport("a seat is free", func(r *agentv1alpha1.ServerReport) bool { return r.GetSlots() == 3 })
	byName.Player = testPlayer(7)
	var refused *seatrequest.Refusal
	if _, err := client.Reserve(t.Context(), address, byName); !errors.As(err, &refused) || refused.Reason != seatrequest.PlayableSeatsTaken {
		t.Errorf("request by name with enforced playable seats = %v, want refusal PlayableSeatsTaken", err)
	}
	manager.orders <- settingsOrder(&agentv1alpha1.ServerSettings{MaxPlayers: 4})
	manager.waitForReport("the slots are raised to 4", func(r *agentv1alpha1.ServerReport) bool { return r.GetSlots() == 4 })
	if _, err := client.Reserve(t.Context(), address, p.seatRequest(testPlayer(1))); err != nil {
		t.Error(err)
	}
}

func TestClosingRefusesNewSeatsAndReportsTheGrantedOnes(t *testing.T) {
	p := newPod(t)
	p.spec.Forwarding = serverspec.ForwardingNone
	manager := p.startManager()
	p.startGame(p.gameSettings())
	p.startAgent()
	p.waitForReady()
	client, address := p.seatClient()
	if _, err := client.Reserve(t.Context(), address, p.seatRequest(testPlayer(9))); err != nil {
		t.Fatal(err)
	}
	manager.orders <- settingsOrder(&agentv1alpha1.ServerSettings{MaxPlayers: 4, Closing: 7})
	manager.waitForReport("the door is closed behind one seat", func(r *agentv1alpha1.ServerReport) bool {
		return r.GetClosing() == 7 && r.GetSeatsPending() == 1
	})
	p.expectRefusal(client, address, seatrequest.NotReady)
	manager.orders <- settingsOrder(&agentv1alpha1.ServerSettings{MaxPlayers: 3})
	manager.waitForReport("the door is open", func(r *agentv1alpha1.ServerReport) bool { return r.GetClosing() == 0 && r.GetSlots() == 3 })
	if _, err := client.Reserve(t.Context(), address, p.seatRequest(testPlayer(1))); err != nil {
		t.Error(err)
	}
}

func TestRepeatedSaveOrderGetsResultAgain(t *testing.T) {
	p := newPod(t)
	manager := p.startManager()
	gameSettings := p.gameSettings()
	gameSettings.Directory = t.TempDir()
	p.startGame(gameSettings)
	p.startAgent()
	p.waitForReady()
	for range 2 {
		manager.orders <- saveOrder("first")
		if got := manager.waitForSave("first"); got.GetError() != "" {
			t.Errorf("the save failed: %s", got.GetError())
		}
	}
	// Send an empty ServerOrder, which is how an order from a newer manager looks to this agent.
	// The agent must ignore it and handle the next order.
	manager.orders <- &agentv1alpha1.ServerOrder{}
	manager.orders <- saveOrder("second")
	manager.waitForSave("second")
}

func TestSaveWithoutManagementProtocolReturnsError(t *testing.T) {
	p := newPod(t)
	manager := p.startManager()
	settings := p.gameSettings()
	settings.Management = nil
	p.startGame(settings)
	p.startAgent()
	p.waitForReady()
	manager.orders <- saveOrder("x")
	if got := manager.waitForSave("x"); got.GetError() == "" {
		t.Error("save without the management protocol succeeded, want an error")
	}
}
