// SPDX-License-Identifier: Apache-2.0

package scaling_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

func TestReversibleConsolidation(t *testing.T) {
	surplus := func(name string, players int, changes ...func(*model.Server)) model.Server {
		return serving(name, players, append(changes, consolidatedFor(time.Hour))...)
	}
	// short returns a group whose alive servers are full, so that it lacks all 30 spare seats.
	short := func(retiring []model.Server, changes ...func(*scaling.Input)) scaling.Input {
		in := group(append(full(2), retiring...), withSizes(func(s *scaling.Sizes) { s.Consolidation = v1alpha1.ConsolidationReversible }))
		for _, change := range changes {
			change(&in)
		}
		return in
	}
	one := func(changes ...func(*model.Server)) []model.Server {
		return []model.Server{surplus("a", 5, changes...)}
	}
	noSpare := withSizes(func(s *scaling.Sizes) { s.SpareSlots = 0 })
	creates, unretires := actionNames{Creates: 1}, actionNames{Unretired: []string{"a"}}
	for name, tt := range map[string]struct {
		in   scaling.Input
		want actionNames
	}{
		"unretires instead of creating":    {short(one()), unretires},
		"Enabled creates":                  {short(one(), withSizes(func(s *scaling.Sizes) { s.Consolidation = v1alpha1.ConsolidationEnabled })), creates},
		"does nothing with enough seats":   {short(one(), noSpare), actionNames{}},
		"unretires for a boost":            {short(one(), noSpare, boosted(1)), unretires},
		"unretires for a waiting player":   {short(one(), noSpare, waiting(1)), unretires},
		"prefers the fullest":              {short([]model.Server{surplus("a", 20), surplus("b", 5)}), unretires},
		"unretires until the seats return": {short([]model.Server{surplus("a", 30), surplus("b", 35), surplus("c", 1)}), actionNames{Unretired: []string{"b", "a"}}},
		"creates what is still missing":    {short([]model.Server{surplus("a", 21)}), actionNames{Creates: 1, Unretired: []string{"a"}}},
		"works during a backoff":           {short(one(), gated(model.GivenUp())), unretires},
		"respects the ceiling":             {short(one(), withSizes(func(s *scaling.Sizes) { s.MaxReplicas = 2 })), actionNames{}},
		"leaves a pinned group alone":      {short(one(), pinned(3)), creates},
		"skips an old spec":                {short(one(old)), creates},
		"skips a leaving node":             {short(one(departing)), creates},
		"skips a closed door":              {short(one(closed)), creates},
		"skips a pod that is not ready":    {short(one(func(s *model.Server) { s.Readiness = model.PodNotReady })), creates},
		"skips a stale count":              {short(one(staleCount)), creates},
		"skips a deleted server":           {short(one(deleted)), creates},
		"skips other retirements":          {short([]model.Server{serving("a", 5, retired(v1alpha1.RetireRequested))}), creates},
	} {
		t.Run(name, func(t *testing.T) { checkActions(t, tt.in, tt.want) })
	}
}
