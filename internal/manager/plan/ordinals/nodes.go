// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// moveOffNode deletes a server on a leaving node, so that it is recreated on another node. It
// prefers an empty server, then the highest ordinal. An occupied server waits while another ordinal
// is missing or starting, so that a node drain never stops two worlds at once.
func (p *Plan) moveOffNode(in *Input, held map[int]int) {
	var servers []model.Server
	for _, s := range in.Servers {
		stays := s.Node != model.NodeDeparting || s.Phase == v1alpha1.ServerFailed
		switch {
		case stays || s.Leaving() || s.Ordinal >= in.Replicas || held[s.Ordinal] != 1:
		case claimBlocker(in, &s) != "":
			p.NodeWait = claimBlocker(in, &s)
		default:
			servers = append(servers, s)
		}
	}
	if len(servers) == 0 || p.Removal != nil {
		return
	}
	next := slices.MinFunc(servers, func(a, b model.Server) int {
		return cmp.Or(model.FalseFirst(a.MayHavePlayers(in.Now), b.MayHavePlayers(in.Now)), cmp.Compare(b.Ordinal, a.Ordinal))
	})
	if other := nodeMoveBlocker(in, held, next); other != "" {
		p.NodeWait = fmt.Sprintf("%s is waiting %s", next.Name, other)
		p.Recheck = model.Earliest(p.Recheck, in.Gate.OpensAt())
		return
	}
	p.Removal = &model.Action{
		Name: next.Name,
		Note: next.Name + " is on a leaving node and will be recreated on another node; its claim is kept",
	}
}

// nodeMoveBlocker describes what the given server must wait for before it can move. It returns ""
// if the server can move now. Every server waits until other removals have finished and it can be
// recreated. An occupied server also waits for ordinals that are missing or starting.
func nodeMoveBlocker(in *Input, held map[int]int, next model.Server) string {
	if name := leavingServer(in); name != "" {
		return "for " + name + ", which is being removed"
	}
	if reason := createBlocker(in); reason != "" {
		return "until it can be recreated: " + reason
	}
	if !next.MayHavePlayers(in.Now) {
		return ""
	}
	for _, s := range in.Servers {
		if s.Name != next.Name && s.Ordinal < in.Replicas && startsSoon(&s) {
			return "for " + s.Name + ", which is starting"
		}
	}
	for ordinal := range in.requiredOrdinals {
		if held[ordinal] == 0 || slices.Contains(in.PendingCreates, ordinal) {
			return fmt.Sprintf("for ordinal %d, which has no server yet", ordinal)
		}
	}
	return ""
}

// startsSoon reports whether a server is starting for the first time and is not blocked by an
// unavailable claim, a backup or a node that is down. Those waits may never end.
func startsSoon(s *model.Server) bool {
	return s.FirstStart() && !claimUnavailable(s) && s.Pod != model.PodAwaitsBackup && s.Outage == model.OutageNone
}
