// SPDX-License-Identifier: Apache-2.0

package drain

import (
	"strconv"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/countdown"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/player"
)

// transferHorizon is the time before the deadline at which warnings start for players who wait for their
// transfer to another proxy. Most of them are never disconnected.
const transferHorizon = time.Minute

// Countdowns holds the state of the warnings between two calls of Warn.
type Countdowns map[*player.Player]countdown.State

// Warn sends the warnings that are due. It returns the countdowns for the next call.
func (d *Drainer) Warn(before Countdowns, now time.Time) Countdowns {
	ofProxy, ofServers := d.proxyDeadline(), d.serverDeadlines(now)
	if ofProxy.At.IsZero() && len(ofServers) == 0 {
		return nil
	}
	after := Countdowns{}
	for _, p := range d.Roster.All() {
		server := p.Server()
		end, draining := ofServers[server]
		if !draining || !ofProxy.At.IsZero() && ofProxy.At.Before(end.At) {
			end = ofProxy
		}
		// A player who is on no server has no chat.
		if end.At.IsZero() || server == "" {
			continue
		}
		var due bool
		if after[p], due = before[p].Next(end, now); due {
			p.QueueChat(warning(end, now))
		}
	}
	return after
}

// proxyDeadline returns the zero value unless the proxy is cordoned.
func (d *Drainer) proxyDeadline() countdown.Deadline {
	cordonedAt := d.CordonedAt.Load()
	if cordonedAt == nil {
		return countdown.Deadline{}
	}
	end := countdown.OfDrain("", cordonedAt.Add(d.timeout()))
	if transfer := d.Store.Settings().GetTransfer(); transfer.GetTakers() > 0 {
		// Even a short drain first gives the transfers their chance.
		afterTransfers := d.timeout() - time.Duration(transfer.GetWithdrawSeconds())*time.Second - countdown.Grace
		end.Horizon = max(min(transferHorizon, afterTransfers), countdown.LastReminder)
	}
	return end
}

// serverDeadlines returns the deadlines of the draining servers and of the announced restarts. An
// older manager sends none.
func (d *Drainer) serverDeadlines(now time.Time) map[string]countdown.Deadline {
	deadlines := map[string]countdown.Deadline{}
	for _, group := range d.Store.Groups() {
		// A time that has passed would hide the warnings of the proxy's own drain.
		if server := group.GetRestartingServer(); server != "" && group.GetRestartTime().AsTime().After(now) {
			deadlines[server] = countdown.OfRestart(server, group.GetRestartTime().AsTime())
		}
	}
	for _, server := range d.Store.View().Moving() {
		if at := server.GetDrainDeadline(); at != nil {
			deadlines[server.GetName()] = countdown.OfDrain(server.GetName(), at.AsTime())
		}
	}
	return deadlines
}

var timeUnits = map[time.Duration]messages.Key{time.Second: messages.TimeSeconds, time.Minute: messages.TimeMinutes}

func warning(end countdown.Deadline, now time.Time) protocol.Text {
	left, unit := end.Left(now)
	remaining := messages.Text(timeUnits[unit], protocol.Plain(strconv.Itoa(left)))
	if end.Server == "" {
		return messages.Text(messages.DrainProxy, remaining)
	}
	if end.Restart {
		return messages.Text(messages.DrainRestart, protocol.Plain(end.Server), remaining)
	}
	return messages.Text(messages.DrainServer, protocol.Plain(end.Server), remaining)
}
