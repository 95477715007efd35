// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"cmp"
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
		switch w := in.checkAmong(&s, forNodeMove, staysOnNode); {
		case stays || s.Leaving() || s.Ordinal >= in.Replicas || held[s.Ordinal] != 1:
		case w.found():
			p.NodeWait = w.note()
		default:
			servers = append(servers, s)
		}
	}
	if len(servers) == 0 || p.hasNext() {
		return
	}
	next := slices.MinFunc(servers, func(a, b model.Server) int {
		return cmp.Or(model.FalseFirst(a.MayHavePlayers(in.Now), b.MayHavePlayers(in.Now)), cmp.Compare(b.Ordinal, a.Ordinal))
	})
	note := next.Name + " is on a node that is being drained and will be recreated on another node; its claim is kept"
	if w := p.tryStop(in, &next, forNodeMove, note); w.found() {
		p.NodeWait = w.moveNote(in, next.Name)
	}
}
