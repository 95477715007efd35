// SPDX-License-Identifier: Apache-2.0

package ordinals_test

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
)

func TestRestartWarningSkipsAnUpdatedWorld(t *testing.T) {
	in := deferredGroup(latestIn(0))
	in.Servers[1].Spec = model.SpecCurrent
	if got := ordinals.DecidePersistentSize(in).Deferred.Announced.Server; got != "survival-0" {
		t.Errorf("the players of %q are warned, want those of survival-0", got)
	}
}
