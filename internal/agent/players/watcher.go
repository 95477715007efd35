// SPDX-License-Identifier: Apache-2.0

// Package players watches which players are online on the game in the agent's pod. It uses the
// management protocol if the game supports it, and server list pings otherwise.
package players

import (
	"context"
	"errors"
	"net"
	"os"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/agent/occupancy"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/minecraft/management"
	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
)

const (
	statusInterval = 5 * time.Second
	pingInterval   = time.Second
	// closedPortInterval replaces pingInterval while nothing listens on the game's port. Players may
	// be waiting for the start, and a refused connection costs the game nothing.
	closedPortInterval = 50 * time.Millisecond
	// loadingInterval replaces it while the port is open, but the game has not answered yet.
	loadingInterval = 250 * time.Millisecond
	// requestTimeout limits each request. A busy game may take seconds to respond.
	requestTimeout = 5 * time.Second
	// silenceTimeout is the time without a response after which a connection is reopened.
	silenceTimeout = 15 * time.Second
	// Delays before reconnecting to the management protocol. A lost connection is retried quickly,
	// because the game is probably still running. A rejected secret is retried slowly, because the
	// game logs each attempt.
	redialAfterLost         = 250 * time.Millisecond
	redialAfterUnreachable  = 2 * time.Second
	redialAfterUnauthorized = 15 * time.Second
	// The delay after a failed status request doubles within these bounds, because the game logs a
	// stack trace for each failure.
	minStatusBackoff = 30 * time.Second
	maxStatusBackoff = 30 * time.Minute
)

// errUnresponsive means that the connection is open but the game does not respond.
var errUnresponsive = errors.New("the game does not respond on its management protocol")

// ErrNoManagement means that the game has no management protocol, or that the protocol is not
// connected at the moment.
var ErrNoManagement = errors.New("the game's management protocol is not connected")

// ErrManaged means that a plugin's player list is not needed, because the management protocol
// reports the players.
var ErrManaged = errors.New("the game's management protocol already reports the online players, so a plugin does not need to send them")

// Config specifies the game to watch.
type Config struct {
	// Host and Port are the game's address. ManagementPort is the port of the management protocol
	// on the same host, or 0 if it is disabled.
	Host           string
	Port           int32
	ManagementPort int32
	// Secret authenticates the agent to the management protocol.
	Secret string
	// Protocol is the protocol version that is sent in pings.
	Protocol int32
	// HostQuery returns what follows the host in the handshake of a ping.
	HostQuery func() string
	Clock     clock.WithTicker
	// OnObservation receives each observation. Calls are never concurrent. It must return quickly
	// and must not call the Watcher.
	OnObservation func(Observation)
}

// Watcher polls one game while Run is running.
type Watcher struct {
	cfg       Config
	pingNow   chan struct{}
	statusNow chan struct{}
	// peers is used only by pingLoop.
	peers peerCounter

	mu      sync.Mutex
	tracker tracker
	client  *management.Client
	// managed is set when a status request succeeds, and cleared when the game refuses such a
	// request.
	managed bool
	// saving counts the saves in progress. A saving game may not respond for minutes, and its
	// connection must stay open until the save is complete.
	saving int
}

// New returns a Watcher. Call Run to start it.
func New(cfg Config) *Watcher {
	return &Watcher{
		cfg:       cfg,
		pingNow:   make(chan struct{}, 1),
		statusNow: make(chan struct{}, 1),
		tracker:   tracker{port: cfg.Port},
	}
}

// Run watches the game until ctx ends.
func (w *Watcher) Run(ctx context.Context) {
	var running sync.WaitGroup
	if w.cfg.ManagementPort == 0 {
		w.update(func(t *tracker) { t.managementRefused(managementUnreachable) })
	} else {
		running.Go(func() { w.maintainConnection(ctx) })
	}
	running.Go(func() { w.pingLoop(ctx) })
	running.Wait()
}

// Push records a plugin's list of online players, for a game that can only be pinged. The list
// overrides ping results for occupancy.StaleAfter.
func (w *Watcher) Push(online []seatrequest.Player) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.managed {
		return ErrManaged
	}
	now := w.cfg.Clock.Now()
	w.tracker.pluginReported(occupancy.Sample{At: now, Online: len(online), Players: online})
	w.cfg.OnObservation(w.tracker.observe(now))
	return nil
}

// Heard records that the game has answered in a way that the Watcher does not see.
func (w *Watcher) Heard() { w.update(func(t *tracker) { t.silence.end() }) }

// AnswersPing reports whether the game answers a ping now. It records no count.
func (w *Watcher) AnswersPing(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	_, err := w.Ping(ctx, w.cfg.Protocol)
	return err == nil || errors.Is(err, ping.ErrNoCount)
}

// Save saves the world to disk and waits until the game has finished.
func (w *Watcher) Save(ctx context.Context) error {
	client := w.managementClient()
	if client == nil {
		return ErrNoManagement
	}
	w.addSaving(1)
	defer w.addSaving(-1)
	return client.Save(ctx)
}

// Broadcast shows a line in the chat of all players.
func (w *Watcher) Broadcast(ctx context.Context, line string) error {
	client := w.managementClient()
	if client == nil {
		return ErrNoManagement
	}
	return client.Broadcast(ctx, line)
}

// Stop requests a graceful shutdown of the game.
func (w *Watcher) Stop(ctx context.Context) error {
	client := w.managementClient()
	if client == nil {
		return ErrNoManagement
	}
	return client.Stop(ctx)
}

// Managed reports whether the last status response on the management protocol was successful. The
// protocol may be disconnected at the moment.
func (w *Watcher) Managed() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.managed
}

func (w *Watcher) addSaving(delta int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.saving += delta
}

func (w *Watcher) isSaving() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.saving > 0
}

// managementClient returns the client of the management protocol. It returns nil if there is no
// connection, or if the game refuses status requests.
func (w *Watcher) managementClient() *management.Client {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.tracker.mayPing() {
		return nil
	}
	return w.client
}

// update applies a change to the tracker and publishes the new observation.
func (w *Watcher) update(change func(*tracker)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change(&w.tracker)
	w.cfg.OnObservation(w.tracker.observe(w.cfg.Clock.Now()))
}

// maintainConnection connects to the management protocol, and reconnects until ctx ends.
func (w *Watcher) maintainConnection(ctx context.Context) {
	log := logr.FromContextOrDiscard(ctx)
	lastLogged := ""
	for ctx.Err() == nil {
		wait := redialAfterLost
		err := w.runConnection(ctx)
		switch {
		case errors.Is(err, management.ErrUnauthorized):
			w.update(func(t *tracker) { t.managementRefused(managementUnauthorized) })
			wait = redialAfterUnauthorized
		case errors.Is(err, errConnectionLost), errors.Is(err, errUnresponsive):
			w.update((*tracker).managementLost)
			lastLogged = ""
		case errors.Is(err, context.DeadlineExceeded):
			w.update((*tracker).managementTimedOut)
			wait = redialAfterUnreachable
		default:
			w.update(func(t *tracker) { t.managementRefused(managementUnreachable) })
			wait = redialAfterUnreachable
		}
		waiting.Wake(w.pingNow)
		if ctx.Err() == nil && err.Error() != lastLogged {
			lastLogged = err.Error()
			log.Info("the game's management protocol is not connected, retrying", "cause", lastLogged)
		}
		_ = waiting.Sleep(ctx, w.cfg.Clock, wait) // The loop checks ctx.
	}
}

// errConnectionLost means that an established connection was closed.
var errConnectionLost = errors.New("the game closed its management protocol")

// runConnection opens one connection and polls on it until it fails.
func (w *Watcher) runConnection(ctx context.Context) error {
	connection := &connection{watcher: w}
	client, err := w.dial(ctx, connection)
	if err != nil {
		return err
	}
	defer func() {
		w.mu.Lock()
		connection.open, w.client = false, nil
		w.mu.Unlock()
		_ = client.Close()
	}()
	w.update(func(t *tracker) {
		connection.open, w.client = true, client
		t.managementOpened()
	})
	logr.FromContextOrDiscard(ctx).Info("connected to the game's management protocol")
	return w.poll(ctx, client)
}

func (w *Watcher) dial(ctx context.Context, c *connection) (*management.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return management.Dial(ctx, w.address(w.cfg.ManagementPort), w.cfg.Secret, c.notify)
}

func (w *Watcher) address(port int32) string {
	return net.JoinHostPort(w.cfg.Host, strconv.Itoa(int(port)))
}

// poll requests the status periodically, and also as soon as the game reports that it has started.
// It keeps the connection after a refused request, because reconnecting would increment
// Observation.Contact and so cause another probe login.
func (w *Watcher) poll(ctx context.Context, client *management.Client) error {
	ticker := w.cfg.Clock.NewTicker(statusInterval)
	defer ticker.Stop()
	lastResponse := w.cfg.Clock.Now()
	var backoff time.Duration
	for {
		requestedAt := w.cfg.Clock.Now()
		status, err := w.status(ctx, client)
		switch {
		case err == nil:
			lastResponse, backoff = requestedAt, 0
			w.update(func(t *tracker) {
				w.managed = true
				t.statusReceived(requestedAt, status)
			})
		case management.IsStarting(err):
			lastResponse, backoff = requestedAt, 0
			w.fallBackToPing(managementUnreachable)
		case management.IsErrorResponse(err):
			lastResponse, backoff = requestedAt, min(max(2*backoff, minStatusBackoff), maxStatusBackoff)
			w.fallBackToPing(managementFailing)
			logr.FromContextOrDiscard(ctx).Info(failingDetail, "cause", err.Error(), "retryIn", backoff.String())
		case w.cfg.Clock.Since(lastResponse) >= silenceTimeout && !w.isSaving():
			return errUnresponsive
		}
		if err := w.awaitNextStatus(ctx, client, ticker, requestedAt.Add(backoff)); err != nil {
			return err
		}
	}
}

func (w *Watcher) fallBackToPing(state managementState) {
	w.update(func(t *tracker) {
		w.managed = false
		t.statusRefused(state)
	})
	waiting.Wake(w.pingNow)
}

// awaitNextStatus waits until the next status request is due. That is the first tick that is not
// earlier than notBefore, or the moment when the game reports that it has started.
func (w *Watcher) awaitNextStatus(ctx context.Context, client *management.Client, ticker clock.Ticker, notBefore time.Time) error {
	for {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-client.Done():
			return errConnectionLost
		case <-w.statusNow:
			return nil
		case <-ticker.C():
			if !w.cfg.Clock.Now().Before(notBefore) {
				return nil
			}
		}
	}
}

func (w *Watcher) status(ctx context.Context, client *management.Client) (management.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	w.update((*tracker).statusRequested)
	return client.Status(ctx)
}

// connection receives the game's notifications on one management connection. Notifications are
// ignored while open is false.
type connection struct {
	watcher *Watcher
	open    bool
}

func (c *connection) notify(n management.Notification) {
	w := c.watcher
	w.mu.Lock()
	defer w.mu.Unlock()
	if !c.open {
		return
	}
	now := w.cfg.Clock.Now()
	w.tracker.handleNotification(now, n)
	w.cfg.OnObservation(w.tracker.observe(now))
	if n.Event == management.EventStarted {
		waiting.Wake(w.statusNow)
	}
}

// pingLoop pings the game while the management protocol is unavailable. It publishes an observation
// at every tick, so that stale samples are noticed.
func (w *Watcher) pingLoop(ctx context.Context) {
	ticker := w.cfg.Clock.NewTicker(pingInterval)
	defer ticker.Stop()
	var retry <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		case <-retry:
		case <-w.pingNow:
		}
		retry = nil
		switch err := w.pingOnce(ctx); {
		case errors.Is(err, syscall.ECONNREFUSED):
			retry = w.cfg.Clock.After(closedPortInterval)
		case err != nil && w.isLoading():
			retry = w.cfg.Clock.After(loadingInterval)
		}
	}
}

func (w *Watcher) isLoading() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.tracker.presence == Loading
}

// pingOnce publishes an observation. It returns the error of the ping, if it sent one.
func (w *Watcher) pingOnce(ctx context.Context) error {
	w.mu.Lock()
	allowed := w.tracker.mayPing()
	w.mu.Unlock()
	if !allowed {
		w.update(func(*tracker) {})
		return nil
	}
	requestedAt := w.cfg.Clock.Now()
	pingCtx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	status, err := w.pingAndCount(pingCtx)
	w.update(func(t *tracker) {
		switch {
		case ctx.Err() != nil || !t.mayPing():
			// The watcher is stopping, or the management protocol works again and has better data.
		case err == nil:
			t.pingSucceeded(requestedAt, status)
		case errors.Is(err, syscall.ECONNREFUSED):
			t.pingRefused()
		case pingCtx.Err() != nil, errors.Is(err, os.ErrDeadlineExceeded):
			t.pingFailed()
		default:
			// A game that closes the connection, or sends an invalid status, has reacted.
			t.silence.end()
			t.pingFailed()
		}
	})
	return err
}
