// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"iter"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
)

// allFacts yields each place, phase, content, direction and choice, with each combination of what has run.
func allFacts() iter.Seq[facts] {
	phases := []record.Phase{record.New, record.Copying, record.HandedOver, record.Returning, record.Returned}
	contents := []record.Content{record.OwnFiles, record.ReturnedFiles, record.Partial, record.Nothing}
	return func(yield func(facts) bool) {
		for n := range 3 * 5 * 4 * 3 << 9 {
			bit := func(i int) bool { return n>>i&1 != 0 }
			rest := n >> 9
			f := facts{
				place: place(rest % 3), phase: phases[rest/3%5], oldHolds: contents[rest/15%4], choice: []side{noSide, oldSide, newSide}[rest/60],
				goingBack: bit(0), oldRuns: bit(1), oldRan: bit(2) || bit(1), newRan: bit(3), isArchived: bit(4), isSamePod: bit(5) && bit(1),
				keptOld: bit(6), isReplaced: bit(7), isRestored: bit(8),
			}
			if !yield(f) {
				return
			}
		}
	}
}

// rules report whether a decision breaks them.
var rules = map[string]func(facts, source) bool{
	"no server starts on a mixture": func(f facts, got source) bool {
		return f.place == hostFiles && f.oldHolds == record.Partial && got == fromOld
	},
	"no server starts on an unfinished copy": func(f facts, got source) bool {
		return f.place != sameClaim && (f.phase == record.New || f.phase == record.Copying) && got == fromClaim
	},
	"only the owner gives up what was played on the claim": func(f facts, got source) bool {
		return f.phase.HasOwnWorld() && f.newRan && f.choice != oldSide && (got == fromOld || got == fromOriginal)
	},
	"only the owner gives up what was played on the old server": func(f facts, got source) bool {
		return f.place == hostFiles && f.oldRan && f.choice != newSide && got == fromClaim
	},
	"a choice needs no second one": func(f facts, got source) bool {
		return f.choice != noSide && (got == twoWorlds || got == restartedPod)
	},
	"the new world is never passed over while the claim has it": func(f facts, got source) bool {
		return f.choice == newSide && f.phase.HasOwnWorld() && got != fromClaim
	},
	"a rollback to the old world never delivers the new one": func(f facts, got source) bool {
		hasNew := got == fromClaim && f.phase != record.New ||
			got == fromOld && f.place == hostFiles && f.phase == record.Returned && f.oldHolds == record.ReturnedFiles
		return f.goingBack && f.choice == oldSide && hasNew
	},
	"a pod gets no files back, and only a running one is read": func(f facts, got source) bool {
		return f.place == podFiles && (f.goingBack && got == fromOriginal || !f.goingBack && got == fromOld && !f.oldRuns)
	},
}

func TestEachDecisionKeepsTheRules(t *testing.T) {
	for rule, isBroken := range rules {
		for f := range allFacts() {
			if got := decide(f); isBroken(f, got) {
				t.Errorf("%s, but decide(%+v) = %d", rule, f, got)
				break
			}
		}
	}
}
