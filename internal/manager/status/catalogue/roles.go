// SPDX-License-Identifier: Apache-2.0

package catalogue

import (
	"cmp"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Gate says when a condition sets Reconciling or Stalled.
type Gate int

// The gates.
const (
	// Never is for a problem that must not hold up the owner's other changes.
	Never Gate = iota
	// WhileShort applies while the group is below its minimum, or awaits its rollout.
	WhileShort
	// DuringRollout applies while the group awaits its rollout.
	DuringRollout
	// AfterRollout is for a problem that a rollout may repair. Until then, the rollout itself sets Reconciling.
	AfterRollout
	// Always applies whatever else the object reports.
	Always
)

// role is what all entries of a condition type have in common.
type role struct {
	explains int
	blocks   Gate
}

// roles lists the types that differ from the default: an Error always blocks, and explains no outage.
var roles = map[string]role{
	v1alpha1.ConditionStartBlocked:     {explains: 6, blocks: WhileShort},
	v1alpha1.ConditionDegraded:         {explains: 5, blocks: Always},
	v1alpha1.ConditionAccepted:         {explains: 4, blocks: Always},
	v1alpha1.ConditionCrashing:         {explains: 3, blocks: DuringRollout},
	v1alpha1.ConditionReachable:        {explains: 2, blocks: Always},
	v1alpha1.ConditionForwardingActive: {explains: 1, blocks: Always},

	v1alpha1.ConditionBackedUp:                 {blocks: Never},
	v1alpha1.ConditionRestorable:               {blocks: Never},
	v1alpha1.ConditionWorldsIntact:             {blocks: Never},
	v1alpha1.ConditionJoinRulesEnforced:        {blocks: Never},
	v1alpha1.ConditionForwardingSecretRotating: {blocks: Never},
}

// inherit fills in what follows from the entry's type, reason and severity. An outage always blocks.
func (e *Entry) inherit() {
	of, listed := roles[e.Type]
	e.Explains, e.Headline = of.explains, cmp.Or(e.Headline, headlines[e.Reason])
	switch {
	case e.Severity == Outage:
		e.Blocks = max(of.blocks, AfterRollout)
	case e.Severity < Error && !e.Temporary:
		e.Blocks = Never
	case listed:
		e.Blocks = of.blocks
	default:
		e.Blocks = Always
	}
}
