// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"slices"
	"sort"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Projection is what becomes of a group's size if its players stay where they are.
type Projection struct {
	// Present is the size now, and Next is the size after the next decision.
	Present, Next int
	// Created, Deleted and Retired count the actions of that decision.
	Created, Deleted, Retired int
	// Settled is the size after the scale-down of the servers that are empty now.
	Settled int
	// OneMore is the smallest further boost that makes the group larger than Next. It is 0 if there is none.
	OneMore int
}

// Project runs Decide on the input and on variations of it. It assumes that servers can be created.
func Project(in Input) Projection {
	in.Trigger, in.Gate = OnEvent, model.Gate{}
	plan := Decide(in)
	p := Projection{Next: plan.size(), Created: plan.Creates, Deleted: len(plan.Removals), Retired: len(plan.Retirements)}
	for i := range in.Servers {
		if in.Servers[i].Alive() {
			p.Present++
		}
	}
	if p.Settled = p.Next; p.Next == p.Present {
		p.Settled = settledSize(in)
	}
	room := max(0, plan.Ceiling-plan.Floor)
	if i := sort.Search(room, func(i int) bool {
		boosted := in
		boosted.Boosts.Added += i + 1
		return new(Decide(boosted)).size() > p.Next
	}); i < room {
		p.OneMore = i + 1
	}
	return p
}

func (p *Plan) size() int { return p.Alive + p.Creates - len(p.Removals) - len(p.Retirements) }

// settledSize repeats the scale-down as if every start and every stabilization time had ended.
func settledSize(in Input) int {
	in.Trigger, in.Sizes.Stabilization, in.Sizes.Consolidation = OnResync, 0, ""
	in.Servers = slices.Clone(in.Servers)
	for i := range in.Servers {
		s := &in.Servers[i]
		if s.EmptySince = in.Now; s.FirstStart() {
			s.Phase, s.ReadySince, s.Pod = v1alpha1.ServerReady, in.Now, model.PodObserved
			s.Presence = model.Presence{Registration: model.Registered, Counts: model.Fresh(0, in.Now)}
		}
	}
	for {
		plan := Decide(in)
		if len(plan.Removals) == 0 {
			return plan.Alive
		}
		in.Servers = slices.DeleteFunc(in.Servers, func(s model.Server) bool { return model.HasAction(plan.Removals, s.Name) })
	}
}
