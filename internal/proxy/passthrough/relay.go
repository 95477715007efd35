// SPDX-License-Identifier: Apache-2.0

// Package passthrough connects clients to games that log their players in. It reads only the handshake and
// the name, and then copies bytes, so it works with every version from 1.7 on.
//
// The proxy never learns whether a name is true. A connection is therefore in no roster, and evicts no one.
//
//	waiting ──seat──► connecting ──the game goes on after the authentication──► confirmed
package passthrough

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/panics"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement"
)

// maxUnconfirmed limits the seats of one address whose logins the game has not accepted yet. A stranger can
// hold such a seat for 600 ticks (PaperMC/Paper 6c8d413, ServerLoginPacketListenerImpl).
const maxUnconfirmed = 3

// Relay holds the connections that a proxy passes through.
type Relay struct {
	Store  *directory.Store
	Finder *placement.Finder
	// Grants must not ask other sources than the Network, because they know players by UUID.
	Grants *permissions.Checker
	// NetworkFull returns a refusal if the network is full with this many connections.
	NetworkFull func(connections int) *protocol.Text
	// Traffic counts the bytes of the connections to games.
	Traffic *guard.Traffic
	// OnChange is called when Report has changed. It must not block.
	OnChange func()
	OnPanic  panics.Handler
	Clock    clock.WithTicker
	Log      logr.Logger
	// Grace replaces joinrules.ClosureGrace. It is optional.
	Grace time.Duration

	// backlog counts the bytes that were read ahead for stalled clients.
	backlog atomic.Int64

	mu     sync.Mutex
	stages map[*Connection]stage
}

type stage int

const (
	waiting stage = iota
	connecting
	confirmed
)

// WorldOf returns the only world of a group.
func WorldOf(view *directory.View, group string) directory.World { return view.World(group + "-0") }

// setStage adds a connection, or records its progress. It refuses the stage connecting to an address that
// has too many connections in it.
func (r *Relay) setStage(c *Connection, next stage) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if next == connecting && !c.client.SharedAddress && r.connectingFrom(guard.PrefixOf(c.client.From)) >= maxUnconfirmed {
		return false
	}
	if r.stages == nil {
		r.stages = map[*Connection]stage{}
	}
	if before, known := r.stages[c]; !known || before != next {
		r.stages[c] = next
		r.OnChange()
	}
	return true
}

func (r *Relay) connectingFrom(address netip.Prefix) int {
	count := 0
	for c, at := range r.stages {
		if at == connecting && guard.PrefixOf(c.client.From) == address {
			count++
		}
	}
	return count
}

func (r *Relay) remove(c *Connection) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.stages, c)
	r.OnChange()
}

// from returns the connections that have reached a stage.
func (r *Relay) from(least stage) []*Connection {
	r.mu.Lock()
	defer r.mu.Unlock()
	var list []*Connection
	for c, at := range r.stages {
		if at >= least {
			list = append(list, c)
		}
	}
	return list
}

// Count returns the number of connections to games.
func (r *Relay) Count() int { return len(r.from(connecting)) }

// Player is a client whose login a game has accepted.
type Player struct {
	Name, Server, Group string
	Address             netip.Addr
}

// Players returns the confirmed connections, in no particular order.
func (r *Relay) Players() []Player {
	var players []Player
	for _, c := range r.from(confirmed) {
		players = append(players, Player{c.claim.Name, c.world, c.client.Group, c.client.From})
	}
	return players
}

// Report adds the connections to a report. All that wait from one address count as one player.
func (r *Relay) Report(report *agentv1alpha1.ProxyReport) {
	type target struct{ group, world string }
	passed, names, awaited := map[string]int32{}, map[string][]string{}, map[target]map[netip.Prefix]bool{}
	r.mu.Lock()
	defer r.mu.Unlock()
	for c, at := range r.stages {
		if at == confirmed {
			names[c.world] = append(names[c.world], c.claim.Name)
		}
		if at != waiting {
			passed[c.world]++
			continue
		}
		key := target{c.client.Group, c.world}
		if awaited[key] == nil {
			awaited[key] = map[netip.Prefix]bool{}
		}
		awaited[key][guard.PrefixOf(c.client.From)] = true
	}
	for _, world := range slices.Sorted(maps.Keys(passed)) {
		slices.Sort(names[world])
		report.Passed = append(report.Passed, &agentv1alpha1.PassedConnections{Server: world, Connections: passed[world], Names: names[world]})
	}
	for _, key := range slices.SortedFunc(maps.Keys(awaited), func(a, b target) int { return cmp.Compare(a.group, b.group) }) {
		report.Waiting = append(report.Waiting, &agentv1alpha1.WaitingPlayers{Group: key.group, Server: key.world, Players: int32(len(awaited[key]))})
	}
}
