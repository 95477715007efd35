// SPDX-License-Identifier: Apache-2.0

package player

import (
	"math"
	"sync"
)

// defaultMaxHeld limits the number of held players if the settings have no maxHeld.
const defaultMaxHeld = 200

// unlimitedHeld is the limit for the players of a queue that was turned off.
const unlimitedHeld = math.MaxInt

// HeldPlayers counts the players who wait for a seat. Their number is limited, because each costs a
// connection and one search per second, and an attacker could connect many bots.
type HeldPlayers struct {
	mu    sync.Mutex
	count int
}

// tryAdd adds a player and returns true, unless the limit is reached.
func (h *HeldPlayers) tryAdd(limit int) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.count >= limit {
		return false
	}
	h.count++
	return true
}

// Count returns the number of held players.
func (h *HeldPlayers) Count() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.count
}

func (h *HeldPlayers) remove() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.count--
}

func (p *Player) maxHeld() int {
	settings := p.deps.Store.View().Settings
	if settings == nil || settings.MaxHeld == nil {
		return defaultMaxHeld
	}
	return int(settings.GetMaxHeld())
}

// beginHold counts the player as held, at most once. It returns false if the proxy holds too many
// players.
func (p *Player) beginHold() bool {
	p.held = p.held || p.deps.Held.tryAdd(p.maxHeld())
	return p.held
}

// endHold stops counting the player as held.
func (p *Player) endHold() {
	if p.held {
		p.held = false
		p.deps.Held.remove()
	}
}
