// SPDX-License-Identifier: Apache-2.0

// Package proxy runs the Minecraft proxy of a network. It accepts players, reports to the manager,
// and moves or transfers players on the manager's orders.
package proxy

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sync/errgroup"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/grants"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands"
	"github.com/spawnery/spawnery-operator/internal/proxy/configmaps"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/queue"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// maxConcurrentMoves limits how many players are moved off draining servers at once, because each
// move costs the target server a login.
const maxConcurrentMoves = 32

// Config holds a proxy's startup settings. All other settings come from the manager.
type Config struct {
	// Listener accepts players, and HTTP serves probes and metrics. Run closes both.
	Listener, HTTP net.Listener
	// Channel configures the connection to the manager.
	Channel channel.Config
	// Secrets holds the network's forwarding secret and, during a rotation, the previous secret.
	Secrets [][]byte
	// SecretFile is the file that Secrets was read from. The proxy follows its changes. It is optional.
	SecretFile string
	// UpstreamSecretFile is the file with the secret of an upstream proxy. If it is set, only that
	// proxy may log players in.
	UpstreamSecretFile string
	// StateDir is the path under which the proxy saves the last server list and its secrets,
	// for use after a restart. It also holds the socket for the kubectl plugin. It is optional.
	StateDir string
	// ConfigDir is the path under which the user's ConfigMaps are mounted, in the subdirectories
	// favicon, protocols and messages. The subdirectories luckperms and tickets hold the Secrets for
	// LuckPerms and for transfer tickets. It is optional.
	ConfigDir string
	// SessionServer is the base URL of the service that authenticates players.
	SessionServer string
	// Sessions limits the requests to the session server, unless the manager sets other limits.
	Sessions login.SessionLimits
	// Permissions lists further sources of permissions. They are queried when the permissions in
	// the Network neither grant nor deny a permission. The first source that decides wins. It is
	// optional.
	Permissions []grants.Source
	// Limits caps the number of open connections.
	Limits guard.Limits
	// DrainTimeout limits the time that a terminating proxy waits for its players to leave, unless
	// the manager sets another timeout.
	DrainTimeout time.Duration
	// Linger is the minimum time that a terminating proxy keeps serving, even without players. Load
	// balancers need this time to stop sending connections to the proxy.
	Linger time.Duration
	// Clock is used for timers and timestamps.
	Clock clock.WithTicker

	// These replace the constants of the same names in tests.
	closureGrace, loginClaimTimeout time.Duration
}

// Proxy is one proxy instance.
type Proxy struct {
	config            Config
	log               logr.Logger
	configMaps        *configmaps.Reader
	store             *directory.Store
	login             *login.Handler
	sessions          *login.SessionServer
	gate              *guard.ConnLimiter
	rates             rateLimiters
	origins           *loginOrigins
	world             *player.Dependencies
	roster            *roster
	held              player.HeldPlayers
	grants            *grants.Checker
	permissionSources *grants.Sources
	luckPerms         luckPermsLink
	forwarding        forwardingProblems
	secrets           atomic.Pointer[keyring]
	ticketKeys        atomic.Pointer[keyring]
	upstreamSecrets   atomic.Pointer[[][]byte]
	handovers         *handovers
	agents            *seatrequest.Client
	connectOrders     connectOrders
	loginClaims       *channel.Tracker[agentv1alpha1.ProxyMessage, agentv1alpha1.NewcomerAnswer]
	relay             *relayClient
	ticketChecker     *ticketChecker
	plugins           *pluginHandler
	cloudRequests     *channel.Tracker[agentv1alpha1.ProxyMessage, agentv1alpha1.CloudAnswer]
	console           *commands.Console
	metrics           *metrics
	clientTraffic     guard.Traffic
	serverTraffic     guard.Traffic
	changed           chan struct{}
	connected         atomic.Bool
	draining          atomic.Bool
	// cordonedAt is the time at which the proxy was cordoned. It is nil while the proxy is in
	// service.
	cordonedAt atomic.Pointer[time.Time]
}

// New creates a proxy and loads the state that an earlier process saved.
func New(config Config, log logr.Logger) (*Proxy, error) {
	configMaps, err := configmaps.New(config.ConfigDir)
	if err != nil {
		return nil, err
	}
	sessions, err := login.NewSessionServer(config.SessionServer, config.Sessions, config.Clock)
	if err != nil {
		return nil, err
	}
	checker := newTicketChecker(config.Clock)
	tickets, err := ticket.NewAuthority(config.Secrets, config.Clock, checker)
	if err != nil {
		return nil, err
	}
	store := directory.NewStore()
	texts := translator{configMaps: configMaps, store: store}
	loginHandler, err := login.NewHandler(func() *protocol.Table { return configMaps.Content().Protocols }, sessions, tickets, texts.renderDefault)
	if err != nil {
		return nil, err
	}
	agents, err := seatrequest.NewClient(config.Clock, config.Secrets...)
	if err != nil {
		return nil, err
	}
	if config.StateDir != "" {
		if err := store.Load(config.StateDir); err != nil {
			// This is not fatal. The saved server list is needed only while the manager is down.
			log.Error(err, "cannot load the saved directory; starting without it")
		}
	}
	p := &Proxy{
		config: config, log: log, configMaps: configMaps, store: store, login: loginHandler, sessions: sessions, ticketChecker: checker, agents: agents,
		gate: guard.NewConnLimiter(config.Limits), rates: newRateLimiters(config.Clock), origins: newLoginOrigins(config.Clock), roster: newRoster(), changed: make(chan struct{}, 1),
		loginClaims:   channel.NewTracker[agentv1alpha1.ProxyMessage, agentv1alpha1.NewcomerAnswer](config.Clock),
		cloudRequests: channel.NewTracker[agentv1alpha1.ProxyMessage, agentv1alpha1.CloudAnswer](config.Clock),
	}
	p.relay, p.plugins = newRelayClient(config.Clock), newPluginHandler(p)
	p.metrics = newMetrics(p)
	p.permissionSources = grants.NewSources(config.Clock, log, p.sourcesWithLuckPerms()...)
	resolver := grants.NewChecker(store, log, p.permissionSources)
	access := groupAccess{Checker: resolver, store: store, clock: config.Clock}
	p.grants, p.console = resolver, commands.NewConsole(store, access, p, config.Clock)
	finder := placement.NewFinder(config.Clock, store, agents)
	finder.OnSeatRequest = p.metrics.observeSeatRequest
	p.world = &player.Dependencies{
		Clock: config.Clock, Log: log, Store: store, Finder: finder, Traffic: &p.serverTraffic, Metrics: p.metrics,
		Secrets: p.mountedSecrets, Tickets: tickets, Commands: p.console, Grants: access, Localizer: texts, Plugins: p.plugins,
		KeepCommandTrees: p.luckPerms.client != nil,

		Held: &p.held, Transfers: player.NewTransferCache(), OnChange: p.requestReport, ReportForwarding: p.recordForwarding, MoveSlots: make(chan struct{}, maxConcurrentMoves),
		Queues: queue.New(config.Clock, p.requestReport), QueuePriority: p.hasQueuePriority,
	}
	if err := p.initSecrets(); err != nil {
		return nil, err
	}
	p.initTicketKey()
	return p, p.initUpstream()
}

func (p *Proxy) recordForwarding(server string, state agentv1alpha1.ForwardingState) {
	if p.forwarding.record(server, state) {
		p.requestReport()
	}
}

// cordoned reports whether load balancers should stop sending players to this proxy. A cordoned
// proxy keeps serving. The API calls this state "withdrawn".
func (p *Proxy) cordoned() bool {
	return p.draining.Load() || p.store.View().Settings.GetWithdrawn()
}

// ready returns the reason why the proxy is not ready, or nil.
func (p *Proxy) ready() error {
	if err := p.checkConfigured(p.store.View()); err != nil {
		return err
	}
	if p.cordoned() {
		return errors.New("withdrawn")
	}
	return nil
}

// errStopped is the cause with which all tasks are canceled after the drain.
var errStopped = errors.New("the proxy is stopping")

// Run serves players. When ctx ends, the proxy drains: Run returns after all players have left or
// the drain has timed out.
func (p *Proxy) Run(ctx context.Context) error {
	base := logr.NewContext(context.WithoutCancel(ctx), p.log)
	serving, stop := context.WithCancelCause(base)
	defer stop(errStopped)
	tasks, serving := errgroup.WithContext(serving)
	p.permissionSources.Start(serving)
	tasks.Go(func() error { return p.serve(serving) })
	tasks.Go(func() error { return p.serveHTTP(serving) })
	tasks.Go(func() error { p.runMoves(serving); return nil })
	tasks.Go(func() error { p.runBans(serving); return nil })
	tasks.Go(func() error { p.runClosures(serving); return nil })
	tasks.Go(func() error { p.announceEvents(serving); return nil })
	tasks.Go(func() error { p.runTransfers(serving); return nil })
	tasks.Go(func() error { p.watchSecrets(serving); return nil })
	tasks.Go(func() error { p.runLuckPerms(serving); return nil })
	tasks.Go(func() error {
		p.configMaps.Watch(serving, p.config.Clock, p.configMapSettings, p.requestReport)
		return nil
	})
	tasks.Go(func() error { p.plugins.runTasks(serving); return nil })
	tasks.Go(func() error { return channel.RunProxy(serving, p.channelConfig(), p.peer()) })
	if p.config.StateDir != "" {
		tasks.Go(func() error { p.store.Persist(serving, p.config.StateDir, p.config.Clock); return nil })
		tasks.Go(func() error { p.serveAdmin(serving); return nil })
	}
	tasks.Go(func() error {
		select {
		case <-ctx.Done():
			p.drain(serving)
		case <-serving.Done():
		}
		stop(errStopped)
		return nil
	})
	if err := tasks.Wait(); err != nil && !errors.Is(err, errStopped) {
		return fmt.Errorf("serving players: %w", err)
	}
	return nil
}
