// SPDX-License-Identifier: Apache-2.0

// Package drain moves players off draining servers, transfers them away from a cordoned proxy, and
// warns those who are still there before a deadline.
package drain

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet"
)

const (
	// MoveRetryInterval is the interval at which failed moves are retried while the directory is
	// unchanged.
	MoveRetryInterval = 2 * time.Second
	// drainPollInterval is the interval at which a terminating proxy checks for remaining players.
	drainPollInterval = 250 * time.Millisecond
	// disconnectTimeout is the time that the last players get to read why they are disconnected.
	disconnectTimeout = 4 * time.Second
)

// Drainer empties draining servers, and this proxy when it is cordoned or terminates.
type Drainer struct {
	Store   *directory.Store
	Roster  *fleet.Roster
	Manager *fleet.Manager
	// Passed returns the number of connections that are passed through. They cannot be transferred.
	Passed func() int
	// BehindUpstream is set if the clients are connections of an upstream proxy.
	BehindUpstream bool
	// Timeout and Linger are DrainTimeout and Linger of proxy.Config.
	Timeout, Linger time.Duration
	Clock           clock.WithTicker
	Log             logr.Logger

	// CordonedAt is the time at which RunTransfers saw the cordon. It is nil while the proxy is in service.
	CordonedAt  atomic.Pointer[time.Time]
	terminating atomic.Bool
}

// Cordoned reports whether load balancers should stop sending players to this proxy. A cordoned
// proxy keeps serving. The API calls this state "withdrawn".
func (d *Drainer) Cordoned() bool { return d.terminating.Load() || d.Store.Settings().GetWithdrawn() }

// RunMoves moves players off draining servers until ctx ends. It also warns the players who are
// still there before a drain's deadline.
func (d *Drainer) RunMoves(ctx context.Context) {
	ticker := d.Clock.NewTicker(MoveRetryInterval)
	defer ticker.Stop()
	var warnings Countdowns
	for {
		changed := d.Store.Changed()
		d.orderMoves()
		warnings = d.Warn(warnings, d.Clock.Now())
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-ticker.C():
		}
	}
}

func (d *Drainer) orderMoves() {
	leaving := directory.Names(d.Store.View().Moving())
	if len(leaving) == 0 {
		return
	}
	for _, p := range d.Roster.All() {
		if server := p.Server(); slices.Contains(leaving, server) {
			p.MoveOff(server)
		}
	}
}

// Drain waits until all players have left, and disconnects the remaining players at the deadline.
// New players are still served, because load balancers need time to stop sending connections here.
func (d *Drainer) Drain(ctx context.Context) {
	d.terminating.Store(true)
	d.Manager.RequestReport()
	d.Log.Info("draining: waiting for players to leave", "players", d.Roster.Size()+d.Passed(), "atMost", d.timeout().String())
	start := d.Clock.Now()
	// The timeout counts from the time of the cordon. The manager deletes the pod of a cordoned
	// proxy when its drain ends, and the resulting SIGTERM must not start the timeout again.
	cordonedAt := ptr.Deref(d.CordonedAt.Load(), start)
	ticker := d.Clock.NewTicker(drainPollInterval)
	defer ticker.Stop()
	for {
		now := d.Clock.Now()
		if now.Sub(cordonedAt) >= d.timeout() || now.Sub(start) >= d.Linger && d.Roster.Size()+d.Passed() == 0 {
			break
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		}
	}
	d.DisconnectAll(ctx)
}

// timeout returns drainSeconds from the manager's settings, or Timeout if the
// manager has not set it.
func (d *Drainer) timeout() time.Duration {
	if seconds := d.Store.Settings().GetDrainSeconds(); seconds > 0 {
		return time.Duration(seconds) * time.Second
	}
	return d.Timeout
}

// DisconnectAll disconnects all players for a shutdown, and waits a moment for their sessions to end.
func (d *Drainer) DisconnectAll(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, disconnectTimeout)
	defer cancel()
	var wg sync.WaitGroup
	for _, p := range d.Roster.All() {
		wg.Go(func() {
			p.DisconnectForShutdown()
			select {
			case <-p.Done():
			case <-ctx.Done():
			}
		})
	}
	wg.Wait()
}
