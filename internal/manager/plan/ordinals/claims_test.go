// SPDX-License-Identifier: Apache-2.0

package ordinals_test

import (
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

func TestOrdinalChangesItsClaim(t *testing.T) {
	changed := func(names ...string) func(*ordinals.Input) {
		return func(in *ordinals.Input) { in.Claims.Changed = names }
	}
	first := changed("survival-0")
	missing := func(in *ordinals.Input) {
		in.Claims.Problems = map[string]string{"survival-0": "claim new does not exist"}
	}
	const kept = "survival-0 is not recreated yet: claim new does not exist"
	both := func(changes ...func(*model.Server)) []model.Server {
		return with(with(ready(0, 1), 0, old), 1, changes...)
	}
	tests := map[string]struct {
		in            ordinals.Input
		removal, note string
	}{
		"only that ordinal":                {group(2, both(), first), "survival-0", "survival-0 is being recreated on another claim"},
		"before an update":                 {group(2, both(old), first), "survival-0", "on another claim"},
		"the highest first":                {group(2, both(old), changed("survival-0", "survival-1")), "survival-1", "on another claim"},
		"a failed server":                  {group(1, with(ready(0), 0, old, failedMinuteAgo), first), "survival-0", "on another claim"},
		"although another ordinal failed":  {group(2, both(failedMinuteAgo), first), "survival-0", "on another claim"},
		"although another waits for it":    {group(2, both(withoutClaim), first), "survival-0", "on another claim"},
		"not while another server leaves":  {group(2, both(deleted), first), "", "waiting for survival-1, which is being removed"},
		"not if it cannot be recreated":    {group(2, both(), first, invalidSpec), "", "a mount is invalid"},
		"not if the old claim is deleted":  {group(1, with(ready(0), 0, old, claimTerminating), first), "", "its world will be lost"},
		"not to a claim that is unusable":  {group(2, both(), first, missing), "", kept},
		"no update with an unusable claim": {group(2, both(), missing), "", kept},
		"no resize with an unusable claim": {group(1, with(ready(0), 0, resized), missing), "", ""},
		"no move with an unusable claim":   {group(1, with(ready(0), 0, onLeavingNode), missing), "", ""},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			plan, removal := ordinals.DecidePersistentSize(test.in), ""
			if plan.Removal != nil {
				removal = plan.Removal.Name
			}
			if removal != test.removal || !strings.Contains(plan.Update.Note, test.note) {
				t.Errorf("the plan deletes %q with the note %q, want %q and %q", removal, plan.Update.Note, test.removal, test.note)
			}
		})
	}
}
