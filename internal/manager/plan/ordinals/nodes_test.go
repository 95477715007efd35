// SPDX-License-Identifier: Apache-2.0

package ordinals_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

// with applies the changes to the servers with the given ordinal.
func with(servers []model.Server, ordinal int, changes ...func(*model.Server)) []model.Server {
	for i := range servers {
		for _, change := range changes {
			if servers[i].Ordinal == ordinal {
				change(&servers[i])
			}
		}
	}
	return servers
}

func onLeavingNode(s *model.Server) { s.Node = model.NodeDeparting }

func empty(s *model.Server) { s.Counts = model.Fresh(0, now) }

func inPhase(p v1alpha1.ServerPhase) func(*model.Server) {
	return func(s *model.Server) {
		s.Phase = p
		if p == v1alpha1.ServerReady {
			s.ReadySince = now.Add(-time.Hour)
		}
	}
}

func TestOrdinalMovesOffLeavingNode(t *testing.T) {
	all := func(o ...int) []model.Server {
		servers := ready(o...)
		for i := range servers {
			inPhase(v1alpha1.ServerReady)(&servers[i])
		}
		return servers
	}
	tests := map[string]struct {
		in       ordinals.Input
		want     string
		nodeWait string
	}{
		"does nothing if no node is leaving":                          {group(2, all(0, 1)), "", ""},
		"moves a server on a leaving node":                            {group(2, with(all(0, 1), 0, onLeavingNode)), "survival-0", ""},
		"moves the highest ordinal first":                             {group(3, with(with(all(0, 1, 2), 0, onLeavingNode), 1, onLeavingNode)), "survival-1", ""},
		"prefers an empty server":                                     {group(3, with(with(all(0, 1, 2), 0, onLeavingNode, empty), 1, onLeavingNode)), "survival-0", ""},
		"an occupied server waits for a starting server":              {group(2, with(with(all(0, 1), 0, onLeavingNode), 1, func(s *model.Server) { s.Phase, s.ReadySince = v1alpha1.ServerStarting, time.Time{} })), "", "survival-0 is waiting for survival-1, which is starting"},
		"does not wait for a server without a claim":                  {group(2, with(with(all(0, 1), 0, onLeavingNode), 1, withoutClaim)), "survival-0", ""},
		"an empty server does not wait for a starting server":         {group(2, with(with(all(0, 1), 0, onLeavingNode, empty), 1, func(s *model.Server) { s.Phase, s.ReadySince = v1alpha1.ServerStarting, time.Time{} })), "survival-0", ""},
		"a starting server does not wait for itself":                  {group(1, with(all(0), 0, onLeavingNode, func(s *model.Server) { s.Phase, s.ReadySince = v1alpha1.ServerStarting, time.Time{} })), "survival-0", ""},
		"does not wait for a failed server":                           {group(2, with(with(all(0, 1), 0, onLeavingNode), 1, inPhase(v1alpha1.ServerFailed))), "survival-0", ""},
		"does not wait for a server that waits for a node":            {group(2, with(with(all(0, 1), 0, onLeavingNode), 1, waitingForNode)), "survival-0", ""},
		"does not move a failed server":                               {group(2, with(all(0, 1), 0, onLeavingNode, inPhase(v1alpha1.ServerFailed))), "", ""},
		"waits for a Draining server":                                 {group(2, with(with(all(0, 1), 0, onLeavingNode), 1, inPhase(v1alpha1.ServerDraining))), "", "survival-0 is waiting for survival-1, which is being removed"},
		"does not delete a Draining server again":                     {group(2, with(all(0, 1), 0, onLeavingNode, inPhase(v1alpha1.ServerDraining))), "", ""},
		"waits for a pending delete":                                  {group(2, with(with(all(0, 1), 0, onLeavingNode), 1, deleted)), "", "survival-0 is waiting for survival-1, which is being removed"},
		"waits for a missing ordinal":                                 {group(2, with(all(0), 0, onLeavingNode)), "", "survival-0 is waiting for ordinal 1, which has no server yet"},
		"waits for a pending create":                                  {group(2, with(all(0), 0, onLeavingNode), pendingCreates(1)), "", "survival-0 is waiting for ordinal 1, which has no server yet"},
		"waits until the server can be recreated":                     {group(1, with(all(0), 0, onLeavingNode, empty), gate(model.GivenUp())), "", "survival-0 is waiting until it can be recreated: too many starts have failed, and no server is created until you edit the group or change its spawnery.cloud/retry annotation"},
		"keeps a server whose claim is being deleted":                 {group(1, with(all(0), 0, onLeavingNode, claimTerminating)), "", "survival-0 is not recreated because its claim is being deleted; its world will be lost when its pod is deleted"},
		"deletes a surplus ordinal first":                             {group(1, with(all(0, 1), 0, onLeavingNode)), "survival-1", ""},
		"deletes a surplus ordinal on a leaving node":                 {group(1, with(all(0, 1), 1, onLeavingNode)), "survival-1", ""},
		"waits while the channel is degraded":                         {group(1, with(all(0), 0, onLeavingNode), func(in *ordinals.Input) { in.Channel = model.ChannelDegraded }), "", ""},
		"waits while a new leader is syncing":                         {group(1, with(all(0), 0, onLeavingNode, func(s *model.Server) { s.Counts = model.Counts{} }), func(in *ordinals.Input) { in.LeaderSince = now }), "", ""},
		"moves a server with an unknown count after the sync timeout": {group(1, with(all(0), 0, onLeavingNode, func(s *model.Server) { s.Counts = model.Counts{} })), "survival-0", ""},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			plan := ordinals.DecidePersistentSize(tt.in)
			got := ""
			if plan.Removal != nil {
				got = plan.Removal.Name
			}
			if got != tt.want || plan.NodeWait != tt.nodeWait {
				t.Errorf("deleted %q with NodeWait %q, want %q and %q", got, plan.NodeWait, tt.want, tt.nodeWait)
			}
		})
	}
}
