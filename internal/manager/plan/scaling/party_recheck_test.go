// SPDX-License-Identifier: Apache-2.0

package scaling_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

func TestPartyWithoutRoomGetsAServerAtTheRecheck(t *testing.T) {
	small := func(s *model.Server) { s.Playable = 4 }
	in := group([]model.Server{serving("hub-a", 4, small), pendingServer("hub-b", aged(time.Second))}, parties(4, 4))
	plan, want := scaling.Decide(in), now.Add(resyncInterval-time.Second)
	if plan.Creates != 0 || !plan.Recheck.Equal(want) {
		t.Fatalf("%d creates and a recheck at %s, want none and %s", plan.Creates, plan.Recheck, want)
	}
	in.Now = plan.Recheck
	if got := scaling.Decide(in).Creates; got != 1 {
		t.Errorf("%d creates at the recheck, want 1", got)
	}
}
