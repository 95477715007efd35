// SPDX-License-Identifier: Apache-2.0

// Package agent is the sidecar of a game server. It counts players, reports readiness, grants
// seats, stops the game gracefully and reports its state to the manager. It keeps working while the
// manager is unreachable.
package agent

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/autosave"
	"github.com/spawnery/spawnery-operator/internal/agent/configmaps"
	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/agent/pluginapi"
	"github.com/spawnery/spawnery-operator/internal/agent/upgrademark"
	"github.com/spawnery/spawnery-operator/internal/base/panics"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// capabilities are the optional features that the agent announces to the manager.
var capabilities = []string{agentv1alpha1.CapabilityWatchers, agentv1alpha1.CapabilityClosing}

// shutdownTimeout is the time that open HTTP requests get to finish when the agent shuts down.
const shutdownTimeout = time.Second

// Config configures an Agent.
type Config struct {
	Spec serverspec.Spec
	// GameHost is the IP address of the game. In a pod it is 127.0.0.1.
	GameHost string
	// ManagementSecret authenticates the agent to the game's management protocol.
	ManagementSecret string
	// ForwardingSecrets verify the signatures of seat requests. The first is the game's secret.
	ForwardingSecrets [][]byte
	// ForwardingDir is the directory in which the forwarding Secret is mounted. If it is empty, the
	// agent reports no digests.
	ForwardingDir string
	// ConfigMapsDir is the directory in which the ConfigMaps of Spec.ConfigMaps are mounted.
	ConfigMapsDir string
	// Listener serves probes, the preStop hook, seat requests and backups. LocalListener serves the
	// plugin API on the loopback address. Run closes both.
	Listener, LocalListener net.Listener
	// RunDir is the directory in which the settings that plugins have overridden are saved, so that
	// they survive a restart of the agent.
	RunDir string
	// TerminationLog is the file that receives the game's errors when the agent exits. It may be empty.
	TerminationLog string
	// MeasureDisk replaces volume.Measure, unless it is nil.
	MeasureDisk func(directory string) volume.Space
	// Channel configures the connection to the manager. The whole agent uses its Clock.
	Channel channel.Config
}

// Agent holds the state of one server and runs the loops that read and update it.
type Agent struct {
	cfg       Config
	clock     clock.WithTicker
	occupancy *occupancy.Tracker
	watcher   *players.Watcher
	console   console
	verifier  *seatrequest.Verifier
	pauser    *autosave.Pauser
	// protocols are the numbers of the clients that the proxies may support.
	protocols []int32
	// refusedNumbers lets logIn continue its search, or start with the number that has worked.
	refusedNumbers atomic.Int32
	// configMaps is used only by watchConfigMaps.
	configMaps *configmaps.Tracker
	// A send on reportTrigger requests a report, and a send on probeTrigger requests a probe login.
	// Both channels have a buffer size of 1.
	reportTrigger, probeTrigger chan struct{}
	saves                       saveTracker
	log                         logr.Logger
	stop                        gameShutdown

	mu    sync.Mutex
	state state
	// lastReport is the report at the time of the last send on reportTrigger, without SampledAt. It
	// is kept to detect changes.
	lastReport *agentv1alpha1.ServerReport
	// updated is closed and replaced on every state update.
	updated chan struct{}
	// manager forwards plugin requests to the manager.
	manager *managerClient
}

// New creates an agent and loads the saved plugin overrides.
func New(cfg Config) (*Agent, error) {
	if cfg.Channel.Clock == nil || cfg.Listener == nil || cfg.LocalListener == nil {
		return nil, errors.New("the agent config needs a clock and both listeners")
	}
	saved, err := pluginapi.LoadState(cfg.RunDir)
	if err != nil {
		return nil, err
	}
	verifier, err := seatrequest.NewVerifier(cfg.Channel.Clock, cfg.ForwardingSecrets...)
	if err != nil {
		return nil, err
	}
	protocols, err := protocol.DefaultTable()
	if err != nil {
		return nil, fmt.Errorf("reading the protocol version table: %w", err)
	}
	cfg.Channel.Capabilities = capabilities
	if cfg.MeasureDisk == nil {
		cfg.MeasureDisk = volume.Measure
	}
	a := &Agent{
		cfg: cfg, clock: cfg.Channel.Clock, verifier: verifier, protocols: append(protocols.Numbers(), protocol.NextNumbers()...),
		reportTrigger: make(chan struct{}, 1), probeTrigger: make(chan struct{}, 1), updated: make(chan struct{}),
		state: state{spec: cfg.Spec}, console: console{cfg.GameHost, cfg.Spec.DataDir, cfg.RunDir},
	}
	a.state.restore(saved)
	if upgrademark.IsSet(cfg.RunDir) {
		// The first report must have it, or the manager would take the upgrade as ended.
		a.state.found.activity = &agentv1alpha1.GameActivity{Upgrade: &agentv1alpha1.WorldUpgrade{}}
	}
	if cfg.ForwardingDir != "" {
		a.state.secretDigest, a.state.mountedDigest = secretdigest.Of(cfg.ForwardingSecrets[0]), a.readMountedDigest()
	}
	if err := a.openConfigMaps(); err != nil {
		return nil, err
	}
	a.manager = newManagerClient(a.clock, a.reportTrigger)
	a.occupancy = occupancy.New(cfg.Spec.Server, a.state.limits())
	a.occupancy.SetMembers(a.state.members())
	a.occupancy.SetMatch(a.state.overrides.Match)
	managementPort := cfg.Spec.ManagementPort()
	if cfg.Spec.ManagementDisabled {
		managementPort = 0
	}
	a.watcher = players.New(players.Config{
		Host: cfg.GameHost, Port: cfg.Spec.Port, ManagementPort: managementPort,
		Secret: cfg.ManagementSecret, Protocol: protocols.Newest().Number,
		HostQuery: a.hostQuery, Clock: a.clock, OnObservation: a.handleObservation,
	})
	a.pauser = a.newPauser()
	return a, nil
}

// Run runs the agent until ctx is cancelled, and then returns within two seconds. It returns an
// error if one of the HTTP servers fails.
func (a *Agent) Run(ctx context.Context) error {
	servers, ctx := errgroup.WithContext(ctx)
	a.log = logr.FromContextOrDiscard(ctx)
	endpoints := []*endpoint{
		{a.newHTTPServer(ctx), a.cfg.Listener},
		{pluginapi.NewServer(ctx, newPluginBackend(a), a.clock), a.cfg.LocalListener},
	}
	var loops sync.WaitGroup
	loops.Go(func() { a.watcher.Run(ctx) })
	loops.Go(func() { a.checkSilentGame(ctx) })
	loops.Go(func() { a.pauser.Run(ctx) })
	loops.Go(func() { a.runForwardingProbes(ctx) })
	loops.Go(func() { a.watchVersion(ctx) })
	loops.Go(func() { a.watchSoftware(ctx) })
	loops.Go(func() { a.watchMountedSecret(ctx) })
	loops.Go(func() { a.watchConfigMaps(ctx) })
	loops.Go(func() { a.watchCrashes(ctx) })
	loops.Go(func() { a.watchDisk(ctx) })
	loops.Go(func() { a.guardDisk(ctx) })
	loops.Go(func() { a.markCopies(ctx) })
	loops.Go(func() { a.measureTicks(ctx) })
	loops.Go(func() { a.watchSettings(ctx) })
	loops.Go(func() { a.warnPlayers(ctx) })
	loops.Go(func() { _ = channel.RunServer(ctx, a.cfg.Channel, a.peer()) })
	for _, e := range endpoints {
		e.server.Handler = panics.Log(a.log).Then(a.countPanic).HTTP(e.server.Handler)
		servers.Go(e.serve)
	}

	<-ctx.Done()
	shutdown(context.WithoutCancel(ctx), endpoints)
	loops.Wait()
	return servers.Wait()
}

func (a *Agent) countPanic() { a.updateState(func(s *state) { s.panics++ }) }

// endpoint is an HTTP server with its listener.
type endpoint struct {
	server   *http.Server
	listener net.Listener
}

func (e *endpoint) serve() error {
	if err := e.server.Serve(e.listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serving %s: %w", e.listener.Addr(), err)
	}
	return nil
}

// shutdown stops the servers gracefully. They share one timeout, after which the remaining
// connections are closed.
func shutdown(ctx context.Context, endpoints []*endpoint) {
	ctx, cancel := context.WithTimeout(ctx, shutdownTimeout)
	defer cancel()
	for _, e := range endpoints {
		if e.server.Shutdown(ctx) != nil {
			// The agent is exiting, so the error is ignored.
			_ = e.server.Close()
		}
	}
}

// handleObservation records a new observation of the game.
func (a *Agent) handleObservation(game players.Observation) {
	a.updateState(func(s *state) {
		a.expireOverrides(s, game)
		s.wasReady = s.wasReady && game.Run == s.game.Run
		s.game = game
		s.saves.running = s.saves.running || game.Saving && s.saves.ended < s.saves.begun
		if game.Counted {
			a.occupancy.Observe(game.Sample)
		} else {
			a.occupancy.DiscardSample()
		}
		a.expireMatch(s)
	})
}

// updateState applies mutate to the state. It then updates the seat tracker and wakes the
// goroutines that depend on the state.
func (a *Agent) updateState(mutate func(*state)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	mutate(&a.state)
	a.occupancy.SetLimits(a.state.limits())
	a.occupancy.SetMembers(a.state.members())
	a.occupancy.SetMatch(a.state.overrides.Match)
	a.occupancy.SetDoor(a.state.door())
	a.occupancy.SetLabels(a.state.published.Labels)
	a.state.wasReady = a.state.wasReady || a.state.gameStatus().ready()
	if a.state.probeDue() {
		waiting.Wake(a.probeTrigger)
	}
	a.triggerReportIfChanged()
	close(a.updated)
	a.updated = make(chan struct{})
}

// triggerReportIfChanged triggers a report if its content has changed. The caller holds the lock.
func (a *Agent) triggerReportIfChanged() {
	report := a.buildReport()
	report.SampledAt = nil
	if proto.Equal(a.lastReport, report) {
		return
	}
	a.lastReport = report
	waiting.Wake(a.reportTrigger)
}

// buildReport builds the current report. The caller must hold the lock, so that a joining player is
// counted exactly once: as pending or as online.
func (a *Agent) buildReport() *agentv1alpha1.ServerReport {
	now := a.clock.Now()
	report := a.state.report(a.occupancy.Pending(now), a.occupancy.Admitted(now))
	report.IgnoredSettings = a.state.ignoredSettings
	report.NetworkWanted = a.manager.subscribed()
	report.SecretDigest, report.MountedSecretDigest = a.state.secretDigest, a.state.mountedDigest
	report.ChangedConfigMaps, report.MissingConfigMaps = a.state.configMaps.Changed, a.state.configMaps.Missing
	return report
}

// snapshot returns a copy of the state, and a channel that is closed on the next update.
func (a *Agent) snapshot() (state, <-chan struct{}) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.state, a.updated
}

// waitForState waits until the state is as wanted. It returns false if ctx ends or timeout, which may
// be nil, fires first.
func (a *Agent) waitForState(ctx context.Context, timeout <-chan time.Time, wanted func(state) bool) bool {
	for {
		s, updated := a.snapshot()
		if wanted(s) {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-timeout:
			return false
		case <-updated:
		}
	}
}

// cancelWhen returns a context that ends as soon as the state meets a condition.
func (a *Agent) cancelWhen(ctx context.Context, condition func(state) bool) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		a.waitForState(ctx, nil, condition)
	}()
	return ctx, cancel
}
