// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// createNote says in words why the plan creates servers.
func (g *group) createNote(missing int, plan *Plan) string {
	switch {
	case plan.Creates == 0:
		return ""
	case plan.Creates > missing:
		return "a rollout needs a server with the new spec"
	case g.Boosts.Pin.Active():
		return fmt.Sprintf("boost %s pins the group to %s", g.Boosts.Pin.Name, formatServers(g.ceiling))
	case plan.Wanted > g.floor-g.count && len(g.withoutRoom) > 0:
		return fmt.Sprintf("a party of %d fits on no server", g.withoutRoom[0].Size)
	case plan.Wanted > g.floor-g.count:
		return fmt.Sprintf("the group has %d of the %d free seats that it needs", g.provisional, g.minFree)
	case g.Boosts.Added > 0:
		return fmt.Sprintf("minReplicas and boosts require %s, and the group has %d", formatServers(g.floor), g.count)
	}
	return fmt.Sprintf("minReplicas requires %s, and the group has %d", formatServers(g.floor), g.count)
}

// outcome describes the decision for the status. The text must not change unless the decision changes.
func (g *group) outcome(missing int, plan *Plan) string {
	actions := describeActions(missing, plan)
	switch {
	case g.Channel == model.ChannelDegraded:
		return "most agents are unreachable, so no server is created or removed"
	case actions != "":
		return actions
	case missing > 0 && g.Gate.State() == model.GateWaiting:
		return fmt.Sprintf("%d missing; %s", missing, g.Gate.WaitNote())
	case missing > 0 && g.Gate.State() == model.GateGivenUp:
		return fmt.Sprintf("%d missing; the group has given up after too many failed starts", missing)
	case plan.Limit.Cause != NotLimited:
		return plan.Limit.Note
	case g.syncState == model.Syncing:
		return "waiting for the servers to report to a new leader"
	}
	return "no change needed"
}

// describeActions describes the actions of a plan. For each kind of action it includes the note of
// the first server.
func describeActions(missing int, plan *Plan) string {
	var parts []string
	if n := len(plan.Unretirements); n > 0 {
		parts = append(parts, fmt.Sprintf("unretire %d, %s", n, plan.Unretirements[0].Note))
	}
	switch {
	case plan.Creates > max(0, missing):
		parts = append(parts, fmt.Sprintf("create %d for a rollout", plan.Creates))
	case plan.Creates > 0 && plan.PartiesWithoutRoom > 0:
		parts = append(parts, fmt.Sprintf("create %d for a party that fits on no server", plan.Creates))
	case plan.Creates > 0:
		parts = append(parts, fmt.Sprintf("create %d", plan.Creates))
	}
	if n := len(plan.Removals); n > 0 {
		parts = append(parts, fmt.Sprintf("remove %d, %s", n, plan.Removals[0].Note))
	}
	if n := len(plan.Retirements); n > 0 {
		parts = append(parts, fmt.Sprintf("retire %d, %s", n, plan.Retirements[0].Note))
	}
	return strings.Join(parts, "; ")
}

func (l Limit) note(pin model.Pin) string {
	switch {
	case l.Cause == Rollout && l.By == ByPin:
		return fmt.Sprintf("the rollout needs %s, boost %s pins the group to %d; a new server must start before an old server can retire",
			formatServers(l.Wanted), pin.Name, l.Allowed)
	case l.Cause == Rollout:
		return fmt.Sprintf("the rollout needs %s, maxReplicas allows %d; a new server must start before an old server can retire",
			formatServers(l.Wanted), l.Allowed)
	case l.Cause == Demand && l.By == ByPin:
		return fmt.Sprintf("demand requires %s, boost %s pins the group to %d", formatServers(l.Wanted), pin.Name, l.Allowed)
	case l.Cause == Demand:
		return fmt.Sprintf("demand requires %s, maxReplicas allows %d", formatServers(l.Wanted), l.Allowed)
	case l.Cause == Boost && pin.Active():
		return fmt.Sprintf("boost %s requests exactly %s, maxReplicas allows %d", pin.Name, formatServers(l.Wanted), l.Allowed)
	case l.Cause == Boost:
		return fmt.Sprintf("minReplicas and boosts require %d servers, maxReplicas allows %d", l.Wanted, l.Allowed)
	}
	return ""
}

// describePlayers describes the players of an occupied server.
func describePlayers(s *model.Server) string {
	switch n := s.Counts.Players(); {
	case s.Counts.State() != model.CountsFresh:
		return "an unknown number of players"
	case n == 0:
		return "a connecting player"
	case n == 1:
		return "1 player"
	default:
		return fmt.Sprintf("%d players", n)
	}
}

func formatServers(n int) string {
	if n == 1 {
		return "1 server"
	}
	return fmt.Sprintf("%d servers", n)
}
