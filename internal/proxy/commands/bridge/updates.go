// SPDX-License-Identifier: Apache-2.0

package bridge

import (
	"context"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet"
	"github.com/spawnery/spawnery-operator/internal/proxy/luckperms"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

const (
	// eventInterval is the minimum time between two announcements of network events.
	eventInterval = time.Second
	// refreshPatience limits how long one player delays the new command lists of the others.
	refreshPatience = time.Second
)

// Announcer shows changes of the directory in the chat of the players who have subscribed to them.
type Announcer struct {
	Store       *directory.Store
	Roster      *fleet.Roster
	Subscribers *commands.Subscribers
	Clock       clock.Clock
}

// Run announces events until ctx ends.
func (a *Announcer) Run(ctx context.Context) {
	before := a.Store.View()
	for ctx.Err() == nil {
		changed := a.Store.Changed()
		after := a.Store.View()
		if lines := commands.Events(before, after); len(lines) > 0 {
			a.announce(lines)
		}
		before = after
		select {
		case <-ctx.Done():
		case <-a.Clock.After(eventInterval):
		}
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
}

func (a *Announcer) announce(lines []protocol.Text) {
	for _, p := range a.Roster.All() {
		if a.Subscribers.Has(p.Identity()) {
			for _, line := range lines {
				p.QueueChat(line)
			}
		}
	}
}

// Refresher sends new command lists to players whose permissions have changed.
type Refresher struct {
	roster  *fleet.Roster
	changed chan struct{}

	mu    sync.Mutex
	stale map[string]bool // the UUIDs whose command lists may be outdated, or luckperms.Everyone
}

// NewRefresher returns a Refresher for the players of a roster.
func NewRefresher(roster *fleet.Roster) *Refresher {
	return &Refresher{roster: roster, changed: make(chan struct{}, 1), stale: map[string]bool{}}
}

// MarkStale schedules a new list for the player with this UUID, or for luckperms.Everyone. It never blocks.
func (r *Refresher) MarkStale(id string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stale[id] = true
	waiting.Wake(r.changed)
}

// Run updates command lists until ctx ends. It updates one player at a time, so that a change for all
// players leaves room for the requests of logins.
func (r *Refresher) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-r.changed:
		}
		r.mu.Lock()
		stale := r.stale
		r.stale = map[string]bool{}
		r.mu.Unlock()
		for _, p := range r.roster.All() {
			if ctx.Err() == nil && (stale[luckperms.Everyone] || stale[p.Identity().UUID]) {
				refresh(ctx, p)
			}
		}
	}
}

func refresh(ctx context.Context, p *player.Player) {
	ctx, done := context.WithTimeout(ctx, refreshPatience)
	go func() {
		defer done()
		p.RefreshCommands()
	}()
	<-ctx.Done()
}
