// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"time"

	"github.com/dustin/go-humanize/english"
	"github.com/go-logr/logr"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/channel/countdown"
)

// warningTimeout limits the delivery of one warning.
const warningTimeout = 5 * time.Second

// nextStop returns the deadline in the manager's settings. A drain follows its announced restart.
func nextStop(settings *agentv1alpha1.ServerSettings) countdown.Deadline {
	if at := settings.GetDrainDeadline(); at != nil {
		return countdown.OfDrain(settings.GetServer(), at.AsTime())
	}
	if at := settings.GetRestartTime(); at != nil {
		return countdown.OfRestart(settings.GetServer(), at.AsTime())
	}
	return countdown.Deadline{}
}

// warnPlayers announces each stop in the game's chat, until ctx ends. No proxy can write to the players of a
// game that logs them in.
func (a *Agent) warnPlayers(ctx context.Context) {
	var warnings countdown.State
	for a.waitForState(ctx, nil, func(s state) bool { return s.stopsAt.At.After(a.clock.Now()) }) {
		s, _ := a.snapshot()
		var due bool
		if warnings, due = warnings.Next(s.stopsAt, a.clock.Now()); due {
			if err := a.broadcast(ctx, warningText(s.stopsAt, a.clock.Now())); err != nil {
				logr.FromContextOrDiscard(ctx).Info("could not warn the players", "cause", err.Error())
			}
		}
		if waiting.Sleep(ctx, a.clock, time.Second) != nil {
			return
		}
	}
}

func warningText(end countdown.Deadline, now time.Time) string {
	left, unit := end.Left(now)
	remaining := english.Plural(left, map[time.Duration]string{time.Second: "second", time.Minute: "minute"}[unit], "")
	if end.Restart {
		return "This server restarts in " + remaining + "."
	}
	return "This server shuts down in " + remaining + "."
}

// broadcast shows a line to all players, with the management protocol or else with RCON.
func (a *Agent) broadcast(ctx context.Context, line string) error {
	ctx, cancel := context.WithTimeout(ctx, warningTimeout)
	defer cancel()
	err := a.watcher.Broadcast(ctx, line)
	if needsRCON(err) {
		_, err = a.console.run(ctx, "say "+line)
	}
	return err
}
