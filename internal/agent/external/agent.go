// SPDX-License-Identifier: Apache-2.0

// Package external is the agent of a server outside the cluster. To the proxies it is a server like
// any other: it grants seats, and accepts logins that are signed with the Network's secret. It signs
// each login again with the server's own secret, and then copies the player's bytes.
//
//	proxy ── Network's secret ──▶ agent ── server's own secret ──▶ server
package external

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"google.golang.org/protobuf/proto"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/agent/secret"
	"github.com/spawnery/spawnery-operator/internal/base/panics"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const (
	readTimeout = 10 * time.Second
	// idleTimeout is longer than that of the proxies, so that they close an idle connection first.
	idleTimeout    = time.Minute
	maxHeaderBytes = 16 << 10
)

// Config configures an Agent.
type Config struct {
	Spec serverspec.External
	// NetworkSecretDir holds the Network's forwarding secret, and SecretDir the server's own.
	NetworkSecretDir, SecretDir string
	// Listener serves probes and seat requests, and RelayListener the logins. Run closes both.
	Listener, RelayListener net.Listener
	Dialer                  Dialer
	// Channel configures the connection to the manager. The whole agent uses its Clock.
	Channel channel.Config
}

// Agent stands in for one server outside the cluster.
type Agent struct {
	cfg       Config
	clock     clock.WithTicker
	target    target
	protocols *protocol.Table
	seats     *occupancy.Tracker
	verifier  *seatrequest.Verifier
	// A send on changed requests a report.
	changed chan struct{}
	// Only check uses search.
	search protocolSearch

	mu    sync.Mutex
	state state
	// lastReport is the report at the time of the last send on changed, without SampledAt.
	lastReport *agentv1alpha1.ServerReport
}

// New creates an agent. It fails if the Network's secret cannot be read.
func New(cfg Config) (*Agent, error) {
	to, err := parseTarget(cfg.Spec.Address)
	if err != nil {
		return nil, err
	}
	network, err := secret.ReadForwarding(cfg.NetworkSecretDir)
	if err != nil {
		return nil, err
	}
	verifier, err := seatrequest.NewVerifier(cfg.Channel.Clock, network)
	if err != nil {
		return nil, err
	}
	protocols, err := protocol.DefaultTable()
	if err != nil {
		return nil, fmt.Errorf("reading the protocol version table: %w", err)
	}
	return &Agent{
		cfg: cfg, clock: cfg.Channel.Clock, target: to, protocols: protocols, verifier: verifier,
		seats: occupancy.New(cfg.Spec.Server, occupancy.Limits{}), changed: make(chan struct{}, 1),
		state: state{network: networkSecrets{current: network}, relayed: map[*relayed]bool{}, maxPlayers: int(cfg.Spec.MaxPlayers)},
	}, nil
}

// Run runs the agent. When ctx ends, it admits no more players, and returns as soon as the proxies
// have moved the last one away. It never sends anything that stops the server.
func (a *Agent) Run(ctx context.Context) error {
	working, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	onPanic := panics.Log(logr.FromContextOrDiscard(ctx)).Then(a.countPanic)
	server := &http.Server{Handler: onPanic.HTTP(a.routes()), ReadTimeout: readTimeout, IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeaderBytes}
	var loops, relaying sync.WaitGroup
	served := make(chan error, 1)
	loops.Go(func() { served <- server.Serve(a.cfg.Listener) })
	loops.Go(func() { _ = channel.RunServer(working, a.cfg.Channel, a.peer()) })
	loops.Go(func() { a.watch(working) })
	relaying.Go(func() { a.serveRelay(working, onPanic) })

	var err error
	select {
	case <-ctx.Done():
	case err = <-served:
		err = fmt.Errorf("serving %s: %w", a.cfg.Listener.Addr(), err)
	}
	a.update(func(s *state) { s.stopping = true })
	err = errors.Join(err, a.cfg.RelayListener.Close())
	relaying.Wait()
	stop()
	_ = server.Close() // The agent is exiting.
	loops.Wait()
	return err
}

func (a *Agent) countPanic() { a.update(func(s *state) { s.panics++ }) }

// watch checks the server until ctx ends, and logs each change of its state.
func (a *Agent) watch(ctx context.Context) {
	logged := a.problem()
	a.check(ctx)
	for range waiting.Ticks(ctx.Done(), a.clock, checkInterval) {
		if problem := a.problem(); problem != logged {
			logged = problem
			logr.FromContextOrDiscard(ctx).Info("the server's state has changed", "ready", problem == "", "cause", problem)
		}
		a.check(ctx)
	}
}

func (a *Agent) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+serverspec.ReadyPath, func(w http.ResponseWriter, _ *http.Request) {
		if problem := a.problem(); problem != "" {
			http.Error(w, problem, http.StatusServiceUnavailable)
		}
	})
	occupancy.Handler{Tracker: a.seats, Verifier: a.verifier, Clock: a.clock, Changed: func() { a.update(func(*state) {}) }}.Register(mux)
	return mux
}

func (a *Agent) peer() channel.ServerPeer {
	return channel.ServerPeer{
		Report: func() *agentv1alpha1.ServerMessage {
			return &agentv1alpha1.ServerMessage{Message: &agentv1alpha1.ServerMessage_Report{Report: a.report()}}
		},
		Changed: a.changed,
		OnOrder: func(_ context.Context, order *agentv1alpha1.ServerOrder, _ func(*agentv1alpha1.ServerMessage)) {
			if maxPlayers := int(order.GetSettings().GetMaxPlayers()); maxPlayers > 0 {
				a.update(func(s *state) { s.maxPlayers = maxPlayers })
			}
		},
		OnConnection: func(channel.Connection) {},
	}
}

// update changes the state, adjusts the seats, and requests a report if its content has changed.
func (a *Agent) update(change func(*state)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change(&a.state)
	a.seats.SetLimits(occupancy.Limits{Slots: a.state.maxPlayers, Playable: a.state.maxPlayers})
	if problem := a.state.problem(); problem != "" {
		a.seats.SetDoor(occupancy.Shut, problem)
	} else {
		a.seats.SetDoor(occupancy.Open, "")
	}
	report := a.state.report(a.seats.Pending(a.clock.Now()))
	report.SampledAt = nil
	if !proto.Equal(report, a.lastReport) {
		a.lastReport = report
		waiting.Wake(a.changed)
	}
}

func (a *Agent) report() *agentv1alpha1.ServerReport {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.state.report(a.seats.Pending(a.clock.Now()))
}

func (a *Agent) problem() string { return a.report().GetDetail() }

func (a *Agent) forwards() bool { return a.cfg.Spec.Forwarding != serverspec.ForwardingNone }

func (a *Agent) newLogin() *login {
	a.mu.Lock()
	defer a.mu.Unlock()
	return &login{required: a.forwards(), secret: a.state.secret}
}

func (a *Agent) acceptedSecrets() [][]byte {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.state.network.accepted()
}
