// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"cmp"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Prospect is what decides whether one world can come back after a stop. The Server controller and the
// kubectl plugin use it, because they do not see the whole group. With the zero value, the world can.
type Prospect struct {
	Claim model.ClaimState
	Node  model.NodeState
	Gate  model.Gate
	// These explain what Claims.Problems, Claims.Held and Input.InvalidSpec do.
	ClaimProblem, NextStart, InvalidSpec string
	// PartlyPublic is Worlds.PartlyPublic.
	PartlyPublic bool
	// Upgrading and OffClaim are those of model.Server.
	Upgrading, OffClaim bool
	Trial               Trial
}

// Obstacle returns why the world must not stop for a cause, or "".
func (p Prospect) Obstacle(why Cause) string {
	if p == (Prospect{}) {
		return ""
	}
	s := model.Server{Claim: p.Claim, Node: p.Node, Upgrading: p.Upgrading, Disk: model.Disk{OffClaim: p.OffClaim}}
	in := Input{Gate: p.Gate, InvalidSpec: cmp.Or(p.InvalidSpec, when(p.PartlyPublic, notePartlyPublic)), Claims: Claims{
		Problems: map[string]string{s.Name: p.ClaimProblem}, Held: map[string]string{s.Name: p.NextStart},
	}}
	in.Trials = map[string]Trial{s.Name: p.Trial}
	return in.checkStop(&s, why).reason
}
