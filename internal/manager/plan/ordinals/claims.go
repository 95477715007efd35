// SPDX-License-Identifier: Apache-2.0

package ordinals

import (
	"fmt"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Claims describes the claims that the next pods of a group's servers would mount.
type Claims struct {
	// Changed names the servers whose ordinal has been given another claim.
	Changed []string
	// Problems explains, by server name, why the next pod could not mount its claim. Such a server
	// keeps running.
	Problems map[string]string
}

// claimBlocker explains why a server must not be recreated because of a claim, or returns "".
func claimBlocker(in *Input, s *model.Server) string {
	if s.Claim == model.ClaimTerminating {
		return s.Name + noteClaimTerminating
	}
	if problem := in.Claims.Problems[s.Name]; problem != "" {
		return s.Name + " is not recreated yet: " + problem
	}
	return ""
}

// changeClaim deletes a server whose ordinal has been given another claim, and returns a note. Unlike
// an update, it also replaces a server that is not Ready, and another ordinal's failure does not
// block it. A user may be replacing damaged worlds.
func (p *Plan) changeClaim(in *Input, held map[int]int) string {
	var next *model.Server
	note := ""
	for i := range in.Servers {
		s := &in.Servers[i]
		switch blocker := claimBlocker(in, s); {
		case !slices.Contains(in.Claims.Changed, s.Name) || !required(in, held, s) || s.Leaving():
		case blocker != "":
			note = blocker
		case s.Node == model.NodeDepartingVolumeBound:
			note = s.Name + noteVolumeBound
		case next == nil || model.FalseFirst(s.MayHavePlayers(in.Now), next.MayHavePlayers(in.Now)) <= 0:
			next = s
		}
	}
	if next == nil || p.Removal != nil {
		return note
	}
	if other := nodeMoveBlocker(in, held, *next); other != "" {
		p.Recheck = model.Earliest(p.Recheck, in.Gate.OpensAt())
		return fmt.Sprintf("%s has been given another claim and is waiting %s", next.Name, other)
	}
	p.Removal = &model.Action{
		Name: next.Name,
		Note: next.Name + " has been given another claim and will be recreated on it; its old claim is kept",
	}
	return next.Name + " is being recreated on another claim"
}
