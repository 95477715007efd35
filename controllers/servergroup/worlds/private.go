// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// +kubebuilder:rbac:groups=spawnery.cloud,resources=worldassignments,verbs=get;list;watch

// maxListedAssignments limits the invalid assignments in a condition, because each has a remedy.
const maxListedAssignments = 3

// checkPrivacy tells the plan which worlds are assigned. A pool that has only lost spec.privateWorlds would
// give each free ordinal a claim, so it starts nothing until its assignments and titles are gone too.
func (s *State) checkPrivacy() {
	s.sleep.Titles = s.pool.Titles()
	if s.Group.HasPrivateWorlds() {
		return
	}
	// One wrong entry in storage.existingClaims blocks only its own ordinal.
	at := slices.IndexFunc(s.Worlds, func(w claims.World) bool { return w.Wanted && !w.Next.Existing && claims.TitleOf(w.NextClaim) != "" })
	if at >= 0 && len(s.pool.Invalid) == 0 {
		s.pool.Invalid = []claims.Problem{{
			Reason: v1alpha1.ReasonNoPrivateWorlds, Message: "no server is created, because " + claims.CheckTitle(s.Worlds[at].NextClaim, "").Message,
		}}
	}
	s.sleep.PartlyPublic = len(s.pool.Invalid) > 0
}

// reportPool sets the condition AssignmentsEnforced.
func (s *State) reportPool(conditions *status.Conditions) {
	const kind = v1alpha1.ConditionAssignmentsEnforced
	switch pool := &s.pool; {
	case len(pool.Invalid) > 0:
		messages := make([]string, len(pool.Invalid))
		for i, problem := range pool.Invalid {
			messages[i] = problem.Message
		}
		conditions.False(kind, pool.Invalid[0].Reason, strings.Join(shorten.List(messages, maxListedAssignments), "; "))
	case !s.Group.HasPrivateWorlds(), !s.assignmentsKnown:
	default:
		conditions.True(kind, v1alpha1.ReasonAssignmentsValid, fmt.Sprintf(
			"assigned worlds: %d, free: %d, with a claim and no assignment: %d", len(pool.Valid), len(pool.Free), pool.Kept))
	}
}
