// SPDX-License-Identifier: Apache-2.0

package drain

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
	// restartHorizon is longer than any warning time, because the manager decides when warnings start.
	restartHorizon = time.Hour
)

// reminders are the remaining times at which a warning is repeated.
var reminders = []time.Duration{time.Minute, 30 * time.Second, 10 * time.Second}

// restartReminders are the remaining times at which the warning of a scheduled restart is repeated.
var restartReminders = append([]time.Duration{15 * time.Minute, 10 * time.Minute, 5 * time.Minute, 2 * time.Minute}, reminders...)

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

// Countdowns holds the state of the warnings between two calls of Warn.
type Countdowns map[*player.Player]countdown

// newCountdown starts the warnings of a player. No one is moved before a scheduled restart, so its
// first warning needs no grace.
func (end deadline) newCountdown(now time.Time) countdown {
	if end.restart {
		return countdown{server: end.server, restartAt: end.at}
	}
	return countdown{server: end.server, quietUntil: now.Add(warningGrace)}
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

// Warn sends the warnings that are due. It returns the countdowns for the next call.
func (d *Drainer) Warn(before Countdowns, now time.Time) Countdowns {
	ofProxy, ofServers := d.proxyDeadline(), d.serverDeadlines(now)
	if ofProxy.at.IsZero() && len(ofServers) == 0 {
		return nil
	}
	after := Countdowns{}
	for _, p := range d.Roster.All() {
		server := p.Server()
		end, draining := ofServers[server]
		if !draining || !ofProxy.at.IsZero() && ofProxy.at.Before(end.at) {
			end = ofProxy
		}
		// A player who is on no server has no chat.
		if end.at.IsZero() || server == "" {
			continue
		}
		state, known := before[p]
		if fresh := end.newCountdown(now); !known || !state.sameAs(fresh) {
			state = fresh
		}
		if state.due(end, now) {
			p.QueueChat(end.warning(now))
			state.warnedAt, state.quietUntil = now, now.Add(warningGrace)
		}
		after[p] = state
	}
	return after
}

// proxyDeadline returns the zero value unless the proxy is cordoned.
func (d *Drainer) proxyDeadline() deadline {
	cordonedAt := d.CordonedAt.Load()
	if cordonedAt == nil {
		return deadline{}
	}
	end := deadline{at: cordonedAt.Add(d.timeout()), horizon: warningHorizon}
	if transfer := d.Store.Settings().GetTransfer(); transfer.GetTakers() > 0 {
		// Even a short drain first gives the transfers their chance.
		afterTransfers := d.timeout() - time.Duration(transfer.GetWithdrawSeconds())*time.Second - warningGrace
		end.horizon = max(min(transferHorizon, afterTransfers), slices.Min(reminders))
	}
	return end
}

// serverDeadlines returns the deadlines of the draining servers and of the announced restarts. An
// older manager sends none.
func (d *Drainer) serverDeadlines(now time.Time) map[string]deadline {
	deadlines := map[string]deadline{}
	for _, group := range d.Store.Groups() {
		// A time that has passed would hide the warnings of the proxy's own drain.
		if server := group.GetRestartingServer(); server != "" && group.GetRestartTime().AsTime().After(now) {
			deadlines[server] = deadline{at: group.GetRestartTime().AsTime(), server: server, horizon: restartHorizon, restart: true}
		}
	}
	for _, server := range d.Store.View().Moving() {
		if at := server.GetDrainDeadline(); at != nil {
			deadlines[server.GetName()] = deadline{at: at.AsTime(), server: server.GetName(), horizon: warningHorizon}
		}
	}
	return deadlines
}

func (end deadline) warning(now time.Time) protocol.Text {
	key, unit, left := messages.TimeSeconds, time.Second, end.at.Sub(now)
	if left >= 2*time.Minute {
		key, unit = messages.TimeMinutes, time.Minute
	}
	remaining := messages.Text(key, protocol.Plain(strconv.Itoa(int(left.Round(unit)/unit))))
	if end.server == "" {
		return messages.Text(messages.DrainProxy, remaining)
	}
	if end.restart {
		return messages.Text(messages.DrainRestart, protocol.Plain(end.server), remaining)
	}
	return messages.Text(messages.DrainServer, protocol.Plain(end.server), remaining)
}
