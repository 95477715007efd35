// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"strings"
	"sync"

	"github.com/google/uuid"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// roster holds the authenticated players of this proxy. No two players have the same UUID or the
// same name. Names are case-insensitive, because servers also ignore their case.
type roster struct {
	mu        sync.Mutex
	byID      map[uuid.UUID]*player.Player
	byName    map[string]*player.Player
	sizeAtAdd map[*player.Player]int  // the roster's size when each player was added
	pending   map[*player.Player]bool // players whose duplicate session check has not finished
}

func newRoster() *roster {
	return &roster{
		byID: map[uuid.UUID]*player.Player{}, byName: map[string]*player.Player{},
		sizeAtAdd: map[*player.Player]int{}, pending: map[*player.Player]bool{},
	}
}

// admit adds a player. If the player already has a session on this proxy, admit evicts that session
// if the precedence rule allows it. It returns the reason for a refusal, or nil.
func (r *roster) admit(ctx context.Context, player *player.Player, rule agentv1alpha1.Precedence) *protocol.Text {
	for {
		older := r.add(player)
		if older == nil {
			return nil
		}
		if !r.evict(ctx, older, rule) {
			return new(messages.Text(messages.LoginDuplicate, protocol.Plain(older.Profile().Name)))
		}
	}
}

// evict disconnects an older session in favor of a new login, and reports whether the session has
// ended. If the new login's identity is not proven, the older session is kept as long as its client
// responds. Otherwise any client could disconnect any player.
func (r *roster) evict(ctx context.Context, older *player.Player, rule agentv1alpha1.Precedence) bool {
	if rule != agentv1alpha1.Precedence_PRECEDENCE_NEWEST_WINS && !older.Leaving() && older.Alive(ctx) {
		return false
	}
	// Disconnect can block on a write to a dead client.
	go older.Disconnect(messages.Text(messages.LoginElsewhere))
	select {
	case <-older.Done():
		r.remove(older)
		return true
	case <-ctx.Done():
		return false
	}
}

// add adds a player as pending, or returns the player who already has that UUID or name.
func (r *roster) add(player *player.Player) *player.Player {
	profile := player.Profile()
	name := strings.ToLower(profile.Name)
	r.mu.Lock()
	defer r.mu.Unlock()
	if older := r.byID[profile.ID]; older != nil {
		return older
	}
	if older := r.byName[name]; older != nil {
		return older
	}
	r.sizeAtAdd[player], r.pending[player] = len(r.byID), true
	r.byID[profile.ID], r.byName[name] = player, player
	return nil
}

// remove removes a player. A newer session with the same UUID or name is not removed.
func (r *roster) remove(player *player.Player) {
	profile := player.Profile()
	name := strings.ToLower(profile.Name)
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.sizeAtAdd, player)
	delete(r.pending, player)
	if r.byID[profile.ID] == player {
		delete(r.byID, profile.ID)
	}
	if r.byName[name] == player {
		delete(r.byName, name)
	}
}

// confirm ends a player's pending state, after the check for duplicate sessions on other proxies.
func (r *roster) confirm(player *player.Player) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.pending, player)
}

// findConfirmed returns the confirmed player with that UUID or name, or nil.
func (r *roster) findConfirmed(profile *agentv1alpha1.Player) *player.Player {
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

// all returns the players in no particular order. It leaves out players whose login is still
// pending.
func (r *roster) all() []*player.Player {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := make([]*player.Player, 0, len(r.byID))
	for _, player := range r.byID {
		if !r.pending[player] {
			list = append(list, player)
		}
	}
	return list
}

// findByUUID returns the player with that UUID, or nil.
func (r *roster) findByUUID(profile *agentv1alpha1.Player) *player.Player {
	id, err := uuid.FromBytes(profile.GetUuid())
	if err != nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byID[id]
}

// findByName returns the player with that name in any letter case, or nil.
func (r *roster) findByName(name string) *player.Player {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byName[strings.ToLower(name)]
}

func (r *roster) size() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.byID)
}

// sizeBefore returns the number of players that the roster had just before this player was added.
// If two players compete for the last free slot, the player who was added first therefore gets it.
func (r *roster) sizeBefore(player *player.Player) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sizeAtAdd[player]
}
