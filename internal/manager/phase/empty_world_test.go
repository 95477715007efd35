// SPDX-License-Identifier: Apache-2.0

package phase_test

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

func TestExitEmptiesAWorldOnlyIfThePodAgrees(t *testing.T) {
	for name, tt := range map[string]struct {
		pod       phase.Pod
		wantDrain bool
	}{
		"the game is loading again":   {phase.PodRunning, false},
		"the pod is Ready":            {phase.PodReady, true},
		"the pod is not in the cache": {phase.PodNotObserved, true},
	} {
		in := server(world, inPhase(draining), drainingFor(0), restarting, pod(tt.pod), agent(phase.AgentNotReady))
		in.Counts = model.Counts{}
		if got := phase.Decide(in).Next; (got == draining) != tt.wantDrain {
			t.Errorf("%s: next phase = %s, want a drain: %t", name, got, tt.wantDrain)
		}
	}
}

func TestEmptyUnretiredWorldStopsIfItIsNotReady(t *testing.T) {
	in := server(world, inPhase(retiring), empty, pod(phase.PodRunning), agent(phase.AgentNotReady))
	in.Stop = phase.StopAfterClosing
	if got := phase.Decide(in).Next; got != terminating {
		t.Errorf("next phase = %s, want Terminating", got)
	}
}
