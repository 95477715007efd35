// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// closeFirst holds back each action that relies on an empty server until its agent confirms that it admits
// nobody. If a player has joined meanwhile, the next plan lacks the action, and the server reopens.
func (p *Plan) closeFirst(in Input) {
	for i := range in.Servers {
		s := &in.Servers[i]
		named := func(a model.Action) bool { return a.Name == s.Name }
		switch chosen := p.reliesOnEmpty(&in, s); {
		case chosen && s.Admission.AwaitsClosing():
			p.Remove, p.Retire = slices.DeleteFunc(p.Remove, named), slices.DeleteFunc(p.Retire, named)
			p.Closed = append(p.Closed, s.Name)
		case s.Admission.ClosingBegun() && (chosen || s.Deletion == model.DeletionRequested || isLeavingDirectory(s)):
			p.Closed = append(p.Closed, s.Name)
		}
	}
}

// reliesOnEmpty reports whether the plan deletes or retires the server only because it has no players.
func (p *Plan) reliesOnEmpty(in *Input, s *model.Server) bool {
	if model.HasAction(p.Remove, s.Name) {
		return s.Phase != v1alpha1.ServerFailed && !s.MayHavePlayers(in.Now)
	}
	return in.Group.Spec.Update.Strategy == v1alpha1.UpdateWhenEmpty && model.HasAction(p.Rollout.Retirements, s.Name) && model.HasAction(p.Retire, s.Name)
}

// isLeavingDirectory reports whether the server is retired, but the proxies may still choose it.
func isLeavingDirectory(s *model.Server) bool {
	return s.Retire != v1alpha1.RetireNone && s.Registration == model.Registered
}
