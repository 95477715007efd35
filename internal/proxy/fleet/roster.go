// SPDX-License-Identifier: Apache-2.0

package fleet

import (
	"cmp"
	"context"
	"strings"
	"sync"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/commands/bungee"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// Roster holds the authenticated players of this proxy. No two players have the same UUID or the
// same name. Names are case-insensitive, because servers also ignore their case.
type Roster struct {
	mu      sync.Mutex
	byID    map[uuid.UUID]*player.Player
	byName  map[string]*player.Player
	pending map[*player.Player]bool // players whose duplicate session check has not finished
}

// NewRoster returns an empty Roster.
func NewRoster() *Roster {
	return &Roster{byID: map[uuid.UUID]*player.Player{}, byName: map[string]*player.Player{}, pending: map[*player.Player]bool{}}
}

// Evict disconnects an older session in favor of a new login, and reports whether the session has
// ended. If the new login's identity is not proven, the older session is kept as long as its client
// responds. Otherwise any client could disconnect any player.
func (r *Roster) Evict(ctx context.Context, older *player.Player, rule agentv1alpha1.Precedence) bool {
	if older.EndsByItself(ctx) {
		r.Remove(older)
		return true
	}
	if rule != agentv1alpha1.Precedence_PRECEDENCE_NEWEST_WINS && !older.Leaving() && older.Alive(ctx) {
		return false
	}
	// Disconnect can block on a write to a dead client.
	go older.Disconnect(messages.Text(messages.LoginElsewhere))
	select {
	case <-older.Done():
		r.Remove(older)
		return true
	case <-ctx.Done():
		return false
	}
}

// Add adds a player as pending, or returns the player who already has that UUID or name. It also
// returns the roster's size before the addition. If two players compete for the last free slot, the
// player who was added first therefore gets it.
func (r *Roster) Add(p *player.Player) (*player.Player, int) {
	profile := p.Profile()
	name := strings.ToLower(profile.Name)
	r.mu.Lock()
	defer r.mu.Unlock()
	older, size := cmp.Or(r.byID[profile.ID], r.byName[name]), len(r.byID)
	if older == nil {
		r.byID[profile.ID], r.byName[name], r.pending[p] = p, p, true
	}
	return older, size
}

// Remove removes a player. A newer session with the same UUID or name is not removed.
func (r *Roster) Remove(p *player.Player) {
	profile := p.Profile()
	name := strings.ToLower(profile.Name)
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.pending, p)
	if r.byID[profile.ID] == p {
		delete(r.byID, profile.ID)
	}
	if r.byName[name] == p {
		delete(r.byName, name)
	}
}

// Confirm ends a player's pending state, after the check for duplicate sessions on other proxies.
func (r *Roster) Confirm(p *player.Player) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.pending, p)
}

// FindConfirmed returns the confirmed player with that UUID or name, or nil.
func (r *Roster) FindConfirmed(profile *agentv1alpha1.Player) *player.Player {
	r.mu.Lock()
	defer r.mu.Unlock()
	found := r.byName[strings.ToLower(profile.GetName())]
	if id, err := uuid.FromBytes(profile.GetUuid()); err == nil && r.byID[id] != nil {
		found = r.byID[id]
	}
	if r.pending[found] {
		return nil
	}
	return found
}

// All returns the players in no particular order. It leaves out players whose login is still
// pending.
func (r *Roster) All() []*player.Player {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := make([]*player.Player, 0, len(r.byID))
	for _, p := range r.byID {
		if !r.pending[p] {
			list = append(list, p)
		}
	}
	return list
}

// Find returns the player with that UUID, or with that name if no UUID is given. It returns nil if there is none.
func (r *Roster) Find(ref *agentv1alpha1.Player) *player.Player {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(ref.GetUuid()) == 0 {
		return r.byName[strings.ToLower(ref.GetName())]
	}
	id, err := uuid.FromBytes(ref.GetUuid())
	if err != nil {
		return nil
	}
	return r.byID[id]
}

// Named returns the player with that name in any letter case, or nil.
func (r *Roster) Named(name string) *player.Player { return r.Find(&agentv1alpha1.Player{Name: name}) }

// Size returns the number of players, including those whose login is pending.
func (r *Roster) Size() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.byID)
}

// NetworkPlayers returns the number of players on the network, as far as this proxy knows.
func (r *Roster) NetworkPlayers(view *directory.View) int { return max(view.NetworkPlayers, r.Size()) }

// Broadcast shows a line in the chat of all players.
func (r *Roster) Broadcast(line protocol.Text) {
	for _, p := range r.All() {
		p.QueueChat(line)
	}
}

// Carriers returns one player connection per server, because a plugin message can only be sent over
// a player's connection.
func (r *Roster) Carriers() map[string]player.ServerConn {
	found := map[string]player.ServerConn{}
	for _, p := range r.All() {
		if via, ok := p.ServerConn(); ok && via.InPlay() {
			found[via.Server()] = via
		}
	}
	return found
}

// Deliver sends a payload to server plugins, and reports whether any connection of this proxy
// accepted it.
func (r *Roster) Deliver(payload *agentv1alpha1.PluginPayload) bool {
	if len(payload.GetPayload()) > bungee.MaxMessage {
		return false
	}
	if payload.GetPlayer() != nil {
		p := r.Find(payload.GetPlayer())
		if p == nil {
			return false
		}
		via, ok := p.ServerConn()
		return ok && via.InPlay() && via.Send(payload.GetPayload())
	}
	delivered := false
	carriers := r.Carriers()
	for _, server := range payload.GetServers() {
		if via, ok := carriers[server]; ok {
			delivered = via.Send(payload.GetPayload()) || delivered
		}
	}
	return delivered
}
