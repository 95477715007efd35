// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

// Deadlines from docs/reference/limits.md and test/chaos/network.
const (
	// clientTimeout is how long a client and a proxy wait for a packet from each other.
	clientTimeout = 30 * time.Second
	// keepAliveInterval is the longest silence of the server double.
	keepAliveInterval = 10 * time.Second
	proxyDrainTimeout = 20 * time.Second
	// gameStopTimeout is the drain timeout of vanillaServer and its grace period.
	gameStopTimeout = 30 * time.Second
	// margin covers the delay until a bot notices an event on a busy machine.
	margin = 5 * time.Second
)

// cause explains a disconnect.
type cause string

const (
	unexplained   cause = "unexplained"
	proxyKilled   cause = "its proxy was killed"
	nodeStopped   cause = "its proxy's node was stopped"
	nodePaused    cause = "its proxy's node was paused beyond the timeout of 30 s"
	drainDeadline cause = "its proxy's pod was deleted and the drain deadline passed"
	playerBanned  cause = "it was banned"
	gameLost      cause = "its game, which it cannot be moved from, has ended, was frozen or was cut off"
)

// fault is a fault that was injected.
type fault struct {
	kind   *faultKind
	target string
	// from and until enclose the injection and the repair.
	from, until time.Time
}

// explain returns the cause of a disconnect. Only the loss of the bot's own proxy, its own ban or a
// stated deadline is an explanation. A lost server is none, because the proxy must find another one.
// proxyDeletions has the time at which each proxy pod was deleted.
func explain(d disconnect, faults []fault, proxyDeletions map[string]time.Time) cause {
	if c := explainPassed(d, faults, proxyDeletions); c != unexplained {
		return c
	}
	if slices.ContainsFunc(faults, func(f fault) bool { return f.reboots(d) }) {
		return nodeStopped
	}
	if isBan(d.err) && slices.ContainsFunc(faults, func(f fault) bool { return f.bans(d) }) {
		return playerBanned
	}
	if kick, ok := errors.AsType[*mctest.DisconnectError](d.err); ok {
		deletedAt, deleted := proxyDeletions[d.proxy]
		if deleted && strings.Contains(kick.Reason.String(), "The network is restarting") && d.at.Sub(deletedAt) >= proxyDrainTimeout {
			return drainDeadline
		}
		// The proxy sent a message, so it was running.
		return unexplained
	}
	for _, f := range slices.Backward(faults) {
		if c := f.explain(d); c != unexplained {
			return c
		}
	}
	return unexplained
}

// explainPassed returns the causes that apply only to players on vanillaServer. The proxy only copies
// their bytes, so it cannot move them or send them a message.
func explainPassed(d disconnect, faults []fault, proxyDeletions map[string]time.Time) cause {
	deletedAt, deleted := proxyDeletions[d.proxy]
	switch {
	case d.server != vanillaServer:
		return unexplained
	case slices.ContainsFunc(faults, func(f fault) bool { return f.losesGame(d) }):
		return gameLost
	case slices.ContainsFunc(faults, func(f fault) bool { return f.bans(d) }):
		return playerBanned
	case deleted && d.at.Sub(deletedAt) >= proxyDrainTimeout:
		return drainDeadline
	}
	return unexplained
}

// losesGame reports whether the fault could have taken a player's game away at that time.
func (f fault) losesGame(d disconnect) bool {
	if d.at.Before(f.from) || d.at.After(f.until.Add(gameStopTimeout+clientTimeout)) {
		return false
	}
	switch f.kind.effect {
	case endsGame:
		return f.target == d.server
	case killsNode, rebootsNode:
		return f.target == d.gameNode
	case freezesNode:
		return f.target == d.gameNode && f.outlastsTimeout(d)
	case silencesNode:
		// Kubernetes evicts the pods of a silent node.
		return f.target == d.gameNode && d.at.Sub(f.from) >= nodeGrace
	case cutsLinks:
		return d.gameNode != controlPlaneNode || d.node != controlPlaneNode
	case harmless, killsProxy, bansPlayer:
	}
	return false
}

// reboots reports whether the node of the player's proxy was shutting down. The proxy may have said so.
func (f fault) reboots(d disconnect) bool {
	return f.kind.effect == rebootsNode && f.target == d.node && !d.at.Before(f.from) && !d.at.After(f.until.Add(margin))
}

// outlastsTimeout reports whether a pause had lasted long enough to end a connection at that time.
func (f fault) outlastsTimeout(d disconnect) bool {
	return min(d.at.Sub(f.from), f.until.Sub(f.from)+margin) >= clientTimeout-keepAliveInterval
}

// bans reports whether the fault is a ban that could apply to the player at that time. After another
// fault, a proxy may learn late of a ban and of its end.
func (f fault) bans(d disconnect) bool {
	return f.kind.effect == bansPlayer && f.target == d.player && !d.at.Before(f.from) && !d.at.After(f.until.Add(recoveryLimit))
}

func (f fault) explain(d disconnect) cause {
	if d.at.Before(f.from) || d.at.After(f.until.Add(margin)) {
		return f.explainLater(d)
	}
	switch {
	case f.kind.effect == killsProxy && f.target == d.proxy:
		return proxyKilled
	case f.kind.effect == killsNode && f.target == d.node:
		return nodeStopped
	case f.kind.effect == freezesNode && f.target == d.node && f.outlastsTimeout(d):
		return nodePaused
	}
	return unexplained
}

// explainLater handles a disconnect after the repair. A stopped node may close no connection, so a
// client can wait for its whole timeout.
func (f fault) explainLater(d disconnect) cause {
	waited := d.at.Sub(f.from)
	if f.kind.effect == killsNode && f.target == d.node && errors.Is(d.err, os.ErrDeadlineExceeded) && waited > 0 && waited <= clientTimeout+margin {
		return nodeStopped
	}
	return unexplained
}
