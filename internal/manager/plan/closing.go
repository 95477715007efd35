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
	whenEmpty := in.Group.Spec.Update.Strategy == v1alpha1.UpdateWhenEmpty
	for i := range in.Servers {
		s := &in.Servers[i]
		named := func(a model.Action) bool { return a.Name == s.Name }
		retiredAsEmpty := whenEmpty && model.HasAction(p.Rollout.Retirements, s.Name) && model.HasAction(p.Retire, s.Name)
		removedAsEmpty := model.HasAction(p.Remove, s.Name) && s.Phase != v1alpha1.ServerFailed && !s.MayHavePlayers(in.Now)
		switch chosen := retiredAsEmpty || removedAsEmpty; {
		case chosen && s.Admission.AwaitsClosing():
			p.Remove, p.Retire = slices.DeleteFunc(p.Remove, named), slices.DeleteFunc(p.Retire, named)
			p.Closed = append(p.Closed, s.Name)
		case s.Admission.ClosingBegun() && (chosen || s.Deletion == model.DeletionRequested || isLeavingDirectory(s)):
			p.Closed = append(p.Closed, s.Name)
		}
	}
}

// isLeavingDirectory reports whether the server is retired, but the proxies may still choose it.
func isLeavingDirectory(s *model.Server) bool {
	return s.Retire != v1alpha1.RetireNone && s.Registration == model.Registered
}
