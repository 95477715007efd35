// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Decide returns the next step of the rollout. No server is retired before a server with the new
// spec has stayed up. The rollout pauses during a backoff, while most agents are unreachable, and
// while a new leader waits for the first player counts.
func Decide(in Input) Plan {
	g := newGroup(&in)
	plan := Plan{Unretirements: g.unretirements(), Recheck: g.recheck()}
	if len(g.old) > 0 {
		plan.OnTrial, plan.Preferred = g.onTrial, g.preferred()
		g.proceed(&plan)
		g.awaitTurn(&plan)
	} else if len(g.leaving) > 0 {
		plan.Note = pluralize(len(g.leaving), "the last old server is", "the last %d old servers are") + " being removed"
	}
	retired := len(plan.Retirements)
	plan.Progress = Progress{
		Updated: len(g.current) + len(g.returning) + g.PendingCreates,
		Old:     len(g.old) - retired - len(plan.Removals),
		Leaving: len(g.leaving) + retired,
	}
	return plan
}

// proceed requests the first server with the new spec. Once that server has stayed up, it retires the
// old servers. Those that were never Ready are deleted first, because a new one may need their room.
func (g *group) proceed(plan *Plan) {
	if plan.Note = g.pauseReason(); plan.Note != "" {
		return
	}
	if !g.SpecInvalid {
		for _, s := range g.unstarted() {
			plan.Removals = append(plan.Removals, model.Action{Name: s.Name, Note: s.Name + " has an old spec and was never Ready"})
		}
	}
	switch {
	case !g.hasNewServer():
		g.requestFirstServer(plan)
	case !g.hasReadyNewServer():
		plan.Note = "waiting for a server with the new spec to become Ready"
	case g.onTrial:
		plan.Note = g.trialNote()
	default:
		g.retire(plan)
	}
}

// pauseReason explains why the rollout must pause. It returns "" if it may continue.
func (g *group) pauseReason() string {
	switch {
	case g.Channel == model.ChannelDegraded:
		return "most agents are unreachable, so no server is retired"
	case g.syncState == model.Syncing:
		return "waiting for the servers to report to a new leader"
	case !g.noticeDeadline().IsZero():
		return "waiting until " + model.FormatTime(g.noticeDeadline()) + " at the latest for the other servers to detect the ConfigMap change"
	}
	switch g.Gate.State() {
	case model.GateWaiting:
		return g.Gate.WaitNote() + "; the old servers keep running"
	case model.GateGivenUp:
		return "too many starts have failed; the old servers keep running until you edit the group or change its " + v1alpha1.AnnotationRetry + " annotation"
	case model.GateOpen:
	}
	return ""
}

// requestFirstServer requests the first server with the new spec.
func (g *group) requestFirstServer(plan *Plan) {
	plan.Surge = 1
	if g.count()-len(plan.Removals) < g.Ceiling {
		plan.Note = "creating the first server with the new spec"
		return
	}
	plan.Note = "there is no room for the first server with the new spec; raise maxReplicas or, if a boost pins the group, the size of that boost"
}

// retire selects the servers to retire within maxUnavailable and sets the note.
func (g *group) retire(plan *Plan) {
	candidates := g.candidates()
	budget := g.Update.MaxUnavailable - len(g.leaving)
	for i, next := range candidates {
		if len(plan.Retirements) >= budget {
			break
		}
		if !g.canRetire(plan, candidates[:i], next) {
			return
		}
		plan.Retirements = append(plan.Retirements, g.retirement(next))
	}
	plan.Note = g.waitNote(plan, len(candidates))
}

func (g *group) retirement(s *model.Server) model.Action {
	note := s.Name + " has an old spec and is empty"
	if s.MayHavePlayers(g.Now) {
		note = s.Name + " has an old spec; it accepts no new players, and its players stay until they leave"
	}
	return model.Action{Name: s.Name, Reason: v1alpha1.RetireChangeover, Note: note}
}

// canRetire reports whether next can be retired in addition to the servers in removed. If too few
// free seats or joinable servers would remain, it returns false and waits for another new server,
// which it requests through plan.Surge if necessary. At the ceiling it accepts too few free seats,
// because the rollout could not finish otherwise. It never violates minAvailable.
func (g *group) canRetire(plan *Plan, removed []*model.Server, next *model.Server) bool {
	left := g.capacityWithout(append(slices.Clone(removed), next))
	count := g.count() - len(removed) - len(plan.Removals)
	switch {
	case left.joinable >= g.Update.MinAvailable && left.seats >= g.MinFreeSeats:
		return true
	case g.hasStartingNewServer():
		plan.Note = "waiting for a new server to become Ready before retiring " + next.Name
		return false
	case count < g.Ceiling:
		plan.Surge = 1
		plan.Note = "creating another server with the new spec before retiring " + next.Name
		return false
	case left.joinable < g.Update.MinAvailable:
		plan.Note = fmt.Sprintf("minAvailable requires %d joinable servers besides %s", g.Update.MinAvailable, next.Name)
		return false
	}
	return true
}

// waitNote describes what the rollout waits for after this step.
func (g *group) waitNote(plan *Plan, candidates int) string {
	leaving := len(g.leaving) + len(plan.Retirements)
	switch {
	case leaving > 0 && len(plan.Retirements) < candidates:
		return pluralize(leaving, "1 server is", "%d servers are") + " being removed, and maxUnavailable does not allow more"
	case leaving > 0:
		return pluralize(leaving, "1 server is", "%d servers are") + " being removed"
	case candidates == 0 && len(plan.Removals) < len(g.old):
		return "waiting for an old server to become empty (strategy WhenEmpty)"
	}
	return ""
}

func (g *group) unretirements() []model.Action {
	var actions []model.Action
	for _, s := range g.unretired {
		actions = append(actions, model.Action{Name: s.Name, Note: s.Name + " matches the group's spec again"})
	}
	slices.SortFunc(actions, func(a, b model.Action) int { return cmp.Compare(a.Name, b.Name) })
	return actions
}

// recheck returns the earliest time at which a deadline expires and the plan must be computed
// again.
func (g *group) recheck() time.Time {
	var first time.Time
	if len(g.old) > 0 {
		first = model.Earliest(g.Gate.OpensAt(), g.syncDeadline, g.noticeDeadline(), g.trialEnd)
	}
	for _, s := range slices.Concat(g.old, g.returning) {
		first = model.Earliest(first, s.ClearsAt(g.Now))
	}
	return first
}

func pluralize(n int, singular, pluralFormat string) string {
	if n == 1 {
		return singular
	}
	return fmt.Sprintf(pluralFormat, n)
}
