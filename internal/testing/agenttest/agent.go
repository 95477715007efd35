// SPDX-License-Identifier: Apache-2.0

// Package agenttest provides a fake agent for tests of the assembled manager.
package agenttest

import (
	"context"
	"path/filepath"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
)

// Game is the part of an agent's report that tests change.
type Game struct {
	Players, Slots int32
	// Closed is true if the server admits no new players.
	Closed bool
}

// Hooks change what an Agent does. All are optional.
type Hooks struct {
	// EditReport changes each report before it is sent.
	EditReport func(*agentv1alpha1.ServerReport)
	// OnOrder handles the manager's orders instead of the Agent.
	OnOrder func(context.Context, *agentv1alpha1.ServerOrder, func(*agentv1alpha1.ServerMessage))
	// OnConnection is called when the agent connects or disconnects.
	OnConnection func(channel.Connection)
}

// Agent is a server's agent without a game. It reports a ready game over a real gRPC connection,
// and confirms every order to save at once.
type Agent struct {
	// ConfirmsClosing lets a world fall asleep without the delay that an older agent needs. Set it before Run.
	ConfirmsClosing bool

	clock     clock.WithTicker
	changed   chan struct{}
	responses chan *agentv1alpha1.PluginResponse

	mu       sync.Mutex
	game     Game
	settings *agentv1alpha1.ServerSettings
	// send is nil until the manager's first Welcome arrives.
	send func(*agentv1alpha1.ServerMessage)
}

// New returns an agent that is not connected yet.
func New(clk clock.WithTicker, game Game) *Agent {
	return &Agent{clock: clk, game: game, changed: make(chan struct{}, 1), responses: make(chan *agentv1alpha1.PluginResponse, 8)}
}

// Run connects to the manager with the channel's files in directory, until ctx ends.
func (a *Agent) Run(ctx context.Context, directory string, timing channel.Timing) {
	a.RunWith(ctx, channel.Config{
		Directory: directory, TokenFile: filepath.Join(directory, "token"), Version: "test", Clock: a.clock, Timing: timing,
	}, Hooks{})
}

// RunWith is Run with any configuration of the channel, and with hooks.
func (a *Agent) RunWith(ctx context.Context, config channel.Config, hooks Hooks) {
	if a.ConfirmsClosing {
		config.Capabilities = append(config.Capabilities, agentv1alpha1.CapabilityClosing)
	}
	peer := channel.ServerPeer{Changed: a.changed, OnOrder: hooks.OnOrder, OnConnection: hooks.OnConnection}
	if peer.OnOrder == nil {
		peer.OnOrder = a.handleOrder
	}
	peer.Report = func() *agentv1alpha1.ServerMessage {
		message := a.report()
		if hooks.EditReport != nil {
			hooks.EditReport(message.GetReport())
		}
		return message
	}
	_ = channel.RunServer(ctx, config, peer) // It returns only when ctx ends.
}

// SetGame changes the game's state, and reports it.
func (a *Agent) SetGame(game Game) {
	a.mu.Lock()
	a.game = game
	a.mu.Unlock()
	a.RequestReport()
}

// RequestReport makes the agent report soon. It does not block.
func (a *Agent) RequestReport() {
	select {
	case a.changed <- struct{}{}:
	default:
	}
}

// Settings returns the last settings from the manager, or nil.
func (a *Agent) Settings() *agentv1alpha1.ServerSettings {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.settings
}

func (a *Agent) report() *agentv1alpha1.ServerMessage {
	a.mu.Lock()
	defer a.mu.Unlock()
	report := buildReport(a.game, a.clock.Now())
	if a.ConfirmsClosing {
		report.Closing = a.settings.GetClosing()
	}
	return &agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_Report{Report: report}}
}

// Request sends a plugin's request to the manager. It returns the response, or nil if ctx ends.
func (a *Agent) Request(ctx context.Context, request *agentv1alpha1.PluginRequest) *agentv1alpha1.PluginResponse {
	a.mu.Lock()
	send := a.send
	a.mu.Unlock()
	send(&agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_PluginRequest{PluginRequest: request}})
	select {
	case response := <-a.responses:
		return response
	case <-ctx.Done():
		return nil
	}
}

func (a *Agent) handleOrder(_ context.Context, order *agentv1alpha1.ServerOrder, send func(*agentv1alpha1.ServerMessage)) {
	if order.GetWelcome() != nil {
		a.mu.Lock()
		a.send = send
		a.mu.Unlock()
	}
	if settings := order.GetSettings(); settings != nil {
		a.mu.Lock()
		a.settings = settings
		a.mu.Unlock()
		if a.ConfirmsClosing {
			a.RequestReport()
		}
	}
	if response := order.GetPluginResponse(); response != nil {
		a.responses <- response
	}
	if save := order.GetSave(); save != nil {
		send(&agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_SaveResult{
			SaveResult: &agentv1alpha1.SaveResult{Id: save.GetId()},
		}})
	}
}

func buildReport(game Game, now time.Time) *agentv1alpha1.ServerReport {
	return &agentv1alpha1.ServerReport{
		SampledAt:  timestamppb.New(now),
		GameState:  agentv1alpha1.GameState_GAME_STATE_READY,
		Forwarding: agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE,
		Online:     game.Players,
		Slots:      game.Slots,
		JoinsOpen:  !game.Closed,
	}
}
