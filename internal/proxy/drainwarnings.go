// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"slices"
	"strconv"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/proxy/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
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

// deadline is the time at which a drain disconnects its remaining players, or at which a scheduled
// restart starts a drain.
type deadline struct {
	at time.Time
	// server is empty for the drain of the proxy.
	server  string
	horizon time.Duration
	restart bool
}

// countdown tracks the warnings of one player for one drain.
type countdown struct {
	server string
	// restartAt is zero unless the countdown is for a scheduled restart.
	restartAt time.Time
	// quietUntil is the earliest time for the next warning.
	quietUntil time.Time
	// warnedAt is zero before the first warning.
	warnedAt time.Time
}

type countdowns map[*player.Player]countdown

// newCountdown starts the warnings of a player. No one is moved before a scheduled restart, so its
// first warning needs no grace.
func (d deadline) newCountdown(now time.Time) countdown {
	if d.restart {
		return countdown{server: d.server, restartAt: d.at}
	}
	return countdown{server: d.server, quietUntil: now.Add(warningGrace)}
}

func (c countdown) sameAs(other countdown) bool {
	return c.server == other.server && c.restartAt.Equal(other.restartAt)
}

// due reports whether the player must be warned now.
func (c countdown) due(end deadline, now time.Time) bool {
	left := end.at.Sub(now)
	if now.Before(c.quietUntil) || left > end.horizon || left < time.Second {
		return false
	}
	// A reminder that closely follows the previous warning is skipped.
	previous := end.at.Sub(c.warnedAt.Add(warningGrace))
	marks := reminders
	if end.restart {
		marks = restartReminders
	}
	return c.warnedAt.IsZero() || slices.ContainsFunc(marks, func(mark time.Duration) bool { return left <= mark && mark < previous })
}

// warnPlayers sends the warnings that are due. It returns the countdowns for the next call.
func (p *Proxy) warnPlayers(before countdowns, now time.Time) countdowns {
	ofProxy, ofServers := p.proxyDeadline(), p.serverDeadlines(now)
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
		if fresh := end.newCountdown(now); !known || !state.sameAs(fresh) {
			state = fresh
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

// serverDeadlines returns the deadlines of the draining servers and of the announced restarts. An
// older manager sends none.
func (p *Proxy) serverDeadlines(now time.Time) map[string]deadline {
	deadlines := p.restartDeadlines(now)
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
	if d.restart {
		return messages.Text(messages.DrainRestart, protocol.Plain(d.server), remaining)
	}
	return messages.Text(messages.DrainServer, protocol.Plain(d.server), remaining)
}
