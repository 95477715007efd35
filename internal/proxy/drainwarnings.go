// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"slices"
	"strconv"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/session"
)

const (
	// warningGrace delays a player's first warning, so that a player who is moved at once gets none.
	// It is also the minimum time between two warnings.
	warningGrace = 5 * time.Second
	// warningHorizon is the time before a deadline at which warnings start.
	warningHorizon = 5 * time.Minute
	// transferHorizon replaces warningHorizon for players who wait for their transfer to another
	// proxy. Most of them are never disconnected.
	transferHorizon = time.Minute
)

// reminders are the remaining times at which a warning is repeated.
var reminders = []time.Duration{time.Minute, 30 * time.Second, 10 * time.Second}

// deadline is the time at which a drain disconnects its remaining players.
type deadline struct {
	at time.Time
	// server is empty for the drain of the proxy.
	server  string
	horizon time.Duration
}

// countdown tracks the warnings of one player for one drain.
type countdown struct {
	server string
	// quietUntil is the earliest time for the next warning.
	quietUntil time.Time
	// warnedAt is zero before the first warning.
	warnedAt time.Time
}

type countdowns map[*session.Player]countdown

// due reports whether the player must be warned now.
func (c countdown) due(end deadline, now time.Time) bool {
	left := end.at.Sub(now)
	if now.Before(c.quietUntil) || left > end.horizon || left < time.Second {
		return false
	}
	// A reminder that closely follows the previous warning is skipped.
	previous := end.at.Sub(c.warnedAt.Add(warningGrace))
	return c.warnedAt.IsZero() || slices.ContainsFunc(reminders, func(mark time.Duration) bool { return left <= mark && mark < previous })
}

// warnPlayers sends the warnings that are due. It returns the countdowns for the next call.
func (p *Proxy) warnPlayers(before countdowns, now time.Time) countdowns {
	ofProxy, ofServers := p.proxyDeadline(), p.serverDeadlines()
	if ofProxy.at.IsZero() && len(ofServers) == 0 {
		return nil
	}
	after := countdowns{}
	for _, player := range p.roster.all() {
		server := player.Server()
		end, draining := ofServers[server]
		if !draining || !ofProxy.at.IsZero() && ofProxy.at.Before(end.at) {
			end = ofProxy
		}
		// A player who is on no server has no chat.
		if end.at.IsZero() || server == "" {
			continue
		}
		state, known := before[player]
		if !known || state.server != end.server {
			state = countdown{server: end.server, quietUntil: now.Add(warningGrace)}
		}
		if state.due(end, now) {
			player.QueueChat(end.warning(now))
			state.warnedAt, state.quietUntil = now, now.Add(warningGrace)
		}
		after[player] = state
	}
	return after
}

// proxyDeadline returns the zero value unless the proxy is cordoned.
func (p *Proxy) proxyDeadline() deadline {
	cordonedAt := p.cordonedAt.Load()
	if cordonedAt == nil {
		return deadline{}
	}
	end := deadline{at: cordonedAt.Add(p.drainTimeout()), horizon: warningHorizon}
	if transfer := p.store.View().Settings.GetTransfer(); transfer.GetTakers() > 0 {
		// Even a short drain first gives the transfers their chance.
		afterTransfers := p.drainTimeout() - time.Duration(transfer.GetWithdrawSeconds())*time.Second - warningGrace
		end.horizon = max(min(transferHorizon, afterTransfers), slices.Min(reminders))
	}
	return end
}

// serverDeadlines returns the deadlines of the draining servers. An older manager sends none.
func (p *Proxy) serverDeadlines() map[string]deadline {
	deadlines := map[string]deadline{}
	for _, server := range p.store.View().Moving() {
		if at := server.GetDrainDeadline(); at != nil {
			deadlines[server.GetName()] = deadline{at: at.AsTime(), server: server.GetName(), horizon: warningHorizon}
		}
	}
	return deadlines
}

func (d deadline) warning(now time.Time) protocol.Text {
	key, unit, left := messages.TimeSeconds, time.Second, d.at.Sub(now)
	if left >= 2*time.Minute {
		key, unit = messages.TimeMinutes, time.Minute
	}
	remaining := messages.Text(key, protocol.Plain(strconv.Itoa(int(left.Round(unit)/unit))))
	if d.server == "" {
		return messages.Text(messages.DrainProxy, remaining)
	}
	return messages.Text(messages.DrainServer, protocol.Plain(d.server), remaining)
}
