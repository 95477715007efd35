// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

const (
	// turnTimeout is how long a group keeps its turn after the last step of its rollout. Old servers may
	// keep their players for hours, and a new one may never find a node.
	turnTimeout = 10 * time.Minute
	// maxNamedGroups is the number of groups that a note names.
	maxNamedGroups = 5
)

// awaitTurn drops a step that adds pods, if other groups are ahead. A retirement adds pods too, because
// the retired server keeps running and is replaced.
func (g *group) awaitTurn(plan *Plan) {
	surges := plan.Surge > 0 && g.count()-len(plan.Removals) < g.Ceiling
	plan.NeedsTurn = surges || len(plan.Retirements) > 0
	if !plan.NeedsTurn || len(g.Ahead) == 0 {
		return
	}
	ahead := strings.Join(g.Ahead[:min(len(g.Ahead), maxNamedGroups)], ", ")
	if more := len(g.Ahead) - maxNamedGroups; more > 0 {
		ahead += fmt.Sprintf(" and %d more", more)
	}
	plan.Surge, plan.Retirements, plan.Queued = 0, nil, true
	plan.Note = "waiting for the rollout of " + ahead + ", because of the Network's maxConcurrentRollouts"
}

// HoldsTurn reports whether a group's servers show a rollout that runs extra servers and makes progress.
// surge names the servers that were created for a rollout. Those that were created for players or for a
// node drain give a group no turn.
func HoldsTurn(servers []model.Server, surge []string, now time.Time) bool {
	unfinished, progresses := false, false
	for i := range servers {
		switch s := &servers[i]; {
		case s.Phase == v1alpha1.ServerFailed:
		case !s.Current() && s.Retire == v1alpha1.RetireChangeover:
			// A Ready server was retired so recently that its status does not show it yet.
			unfinished = true
			progresses = progresses || s.Phase == v1alpha1.ServerReady || recent(now, s.RetiringSince, s.DrainStartedAt)
		case !s.Alive():
		case !s.Current():
			unfinished = true
		case slices.Contains(surge, s.Name):
			progresses = progresses || surgeProgresses(s, now)
		}
	}
	return unfinished && progresses
}

// surgeProgresses is true for the whole start of a slow game, which its startup deadline limits.
func surgeProgresses(s *model.Server, now time.Time) bool {
	return (s.FirstStart() && s.Phase == v1alpha1.ServerStarting) || recent(now, s.CreatedAt, s.ReadySince)
}

func recent(now time.Time, steps ...time.Time) bool {
	return slices.ContainsFunc(steps, func(step time.Time) bool { return now.Before(step.Add(turnTimeout)) })
}

// Ahead returns the groups that keep a group from its next step, or nil if it may take it. waiting lists
// the groups that want a step, in the order in which they asked, and includes this group. If there are
// more holders than the limit allows, for example because it was lowered, they go on by name.
func Ahead(group string, holders, waiting []string, limit int) []string {
	order := slices.Sorted(slices.Values(holders))
	for _, name := range waiting {
		if !slices.Contains(holders, name) {
			order = append(order, name)
		}
	}
	if position := slices.Index(order, group); position >= limit {
		return order[:position]
	}
	return nil
}
