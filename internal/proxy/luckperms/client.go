// SPDX-License-Identifier: Apache-2.0

// Package luckperms gets permissions from the REST API of LuckPerms. It follows LuckPerms/rest-api
// 235ab7e, with version 1.0 of its OpenAPI document, and LuckPerms/LuckPerms 9b4fe67.
package luckperms

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"google.golang.org/protobuf/proto"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

const (
	// minRetry and maxRetry limit the delay before the next attempt to connect.
	minRetry, maxRetry = time.Second, 10 * time.Second
	// stableAfter is the time after which a connection resets that delay.
	stableAfter = time.Minute
	// secretInterval is the time between two reads of the Secret.
	secretInterval = 5 * time.Second
)

// Everyone stands for all players in Config.OnChange.
const Everyone = ""

// Config holds the settings of a Client.
type Config struct {
	// Dir is the directory where the Secret is mounted.
	Dir     string
	Clock   clock.WithTicker
	Log     logr.Logger
	Metrics *Metrics
	// OnChange is called with the UUID of a player whose permissions may have changed, or with
	// Everyone. The Client has already dropped its own answers. It must not block.
	OnChange func(uuid string)
	// OnStatus is called when the result of Status has changed. It must not block.
	OnStatus func()
	// Dial opens a connection. It is optional.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// Client is a permissions.Source. It is safe for concurrent use.
type Client struct {
	config Config
	http   *http.Client
	// userSlots and groupSlots have one element for each running request.
	userSlots, groupSlots chan struct{}

	current atomic.Pointer[connection]
	status  atomic.Pointer[agentv1alpha1.LuckPermsStatus]
	// live is true while the event stream reports changes.
	live atomic.Bool

	users   cache[string, user] // by UUID
	answers cache[question, permissions.Decision]
}

// New returns a Client, which answers while Run runs.
func New(config Config) *Client {
	c := &Client{
		config: config, http: newHTTPClient(config),
		userSlots: make(chan struct{}, maxUserRequests), groupSlots: make(chan struct{}, maxGroupRequests),
	}
	c.status.Store(&agentv1alpha1.LuckPermsStatus{})
	return c
}

// Status returns the state of the connection. It returns nil for a nil Client.
func (c *Client) Status() *agentv1alpha1.LuckPermsStatus {
	if c == nil {
		return nil
	}
	return c.status.Load()
}

// Run keeps the Client connected until ctx ends.
func (c *Client) Run(ctx context.Context) {
	defer c.http.CloseIdleConnections()
	var retry backoff
	for {
		start := c.config.Clock.Now()
		err := c.connect(ctx)
		switch {
		case ctx.Err() != nil:
			return
		case errors.Is(err, errSecretChanged):
			continue
		}
		c.setStatus(stateOf(err), err.Error())
		c.sweep()
		_ = waiting.Sleep(ctx, c.config.Clock, retry.next(c.config.Clock.Since(start)))
	}
}

// connect uses the API with the current content of the Secret. It returns why it has stopped.
//
//nolint:contextcheck // The context of the connection derives from ctx.
func (c *Client) connect(ctx context.Context) error {
	target, err := readEndpoint(c.config.Dir)
	if err != nil {
		return err
	}
	conn := newConnection(ctx, target)
	defer conn.close(nil)
	// Players wait for an API that has failed only after it has answered again.
	if previous := c.current.Load(); previous == nil || errors.Is(context.Cause(previous.ctx), errSecretChanged) {
		c.current.Store(conn)
	}
	if err := c.probe(conn); err != nil {
		conn.close(err)
		return context.Cause(conn.ctx)
	}
	c.current.Store(conn)
	c.forget(Everyone)
	go c.watchSecret(conn)
	c.followEvents(conn)
	return context.Cause(conn.ctx)
}

// watchSecret closes the connection when the Secret changes.
func (c *Client) watchSecret(conn *connection) {
	for range waiting.Ticks(conn.ctx.Done(), c.config.Clock, secretInterval) {
		if target, err := readEndpoint(c.config.Dir); err != nil || target != conn.endpoint {
			conn.close(errSecretChanged)
		}
		c.sweep()
	}
}

// sweep frees the memory of old answers.
func (c *Client) sweep() {
	oldest := c.config.Clock.Now().Add(-liveLifetime)
	c.users.dropBefore(oldest)
	c.answers.dropBefore(oldest)
}

// forget drops what is cached about a player, or about Everyone.
func (c *Client) forget(uuid string) {
	holder := userPath(uuid)
	c.users.drop(func(id string) bool { return uuid == Everyone || id == uuid })
	c.answers.drop(func(q question) bool { return uuid == Everyone || q.holder == holder })
	c.config.OnChange(uuid)
}

func (c *Client) setStatus(state agentv1alpha1.LuckPermsState, cause string) {
	status := &agentv1alpha1.LuckPermsStatus{State: state, Cause: cause}
	if proto.Equal(c.status.Swap(status), status) {
		return
	}
	c.config.Metrics.setState(state)
	c.config.Log.Info("the connection to LuckPerms has changed", "state", stateLabels[state], "cause", cause)
	c.config.OnStatus()
}

// backoff is a delay that doubles while attempts fail early.
type backoff struct{ delay time.Duration }

// next returns the delay after an attempt that has lasted for the given time.
func (b *backoff) next(lasted time.Duration) time.Duration {
	if lasted >= stableAfter {
		b.delay = 0
	}
	b.delay = min(max(2*b.delay, minRetry), maxRetry)
	return b.delay
}
