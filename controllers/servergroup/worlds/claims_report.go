// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"fmt"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/status/causes"
)

// ClaimState returns the state of a world's next claim.
func (s *State) ClaimState(world *claims.World) v1alpha1.WorldClaimState {
	switch {
	case s.isLost(world):
		return v1alpha1.WorldClaimLost
	case world.Wanted && (world.Problem.Found() || s.claims.Problems[world.Name] != ""):
		return v1alpha1.WorldClaimUnusable
	case world.NextClaim != nil || world.Mounted != "":
		return v1alpha1.WorldClaimUsable
	}
	return ""
}

// isLost reports whether a world had a claim, and its next start creates an empty one.
func (s *State) isLost(world *claims.World) bool {
	previous := claims.WorldStatus(s.Group, world.Ordinal)
	// An unusable claim may be one that never existed.
	hadClaim := previous.Claim != "" && (previous.Claim != v1alpha1.WorldClaimUnusable || previous.LastStartSeconds > 0)
	gone := world.NextClaim == nil && !world.Problem.Found() || world.Problem.Reason == v1alpha1.ReasonClaimTerminating && !world.Next.Existing
	return world.Wanted && world.Mounted == "" && hadClaim && gone && previous.Title == s.sleep.Titles[int(world.Ordinal)]
}

// Blocked names the worlds that could not start on their next claims, with the cause of the first. A
// Server that waits for its pod reports its own cause.
func (s *State) Blocked() causes.Cause {
	var names []string
	for i := range s.Worlds {
		if name := s.Worlds[i].Name; s.claims.Problems[name] != "" {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return causes.Cause{}
	}
	return causes.OfClaim(shorten.Join(names, maxListedServers), s.claims.Problems[names[0]])
}

// describeLostClaims names the worlds whose claims were deleted, or returns "".
func (s *State) describeLostClaims(entries []v1alpha1.WorldStatus) string {
	names := worldNames(s.Group, entries, func(world *v1alpha1.WorldStatus) bool { return world.Claim == v1alpha1.WorldClaimLost })
	if names == "" {
		return ""
	}
	return fmt.Sprintf("the claim of %s is gone, and the next start creates a new world. If this was not intended, check storage.existingClaims, "+
		"or restore the last backup with: kubectl spawnery recover %s -n %s", names, s.Group.Name, s.Group.Namespace)
}
