// SPDX-License-Identifier: Apache-2.0

package phase_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/phase"
)

func TestPhaseEndsExactlyAtItsDeadline(t *testing.T) {
	for name, row := range map[string]struct {
		in          phase.Input
		hasDeadline bool
	}{
		"Pending":                   {server(neverReady(v1alpha1.ServerPending, phase.PodWaiting)), true},
		"Starting":                  {server(neverReady(v1alpha1.ServerStarting, phase.PodRunning)), true},
		"Ready":                     {server(), false},
		"retired by a pin":          {server(inPhase(v1alpha1.ServerRetiring), retire(v1alpha1.RetirePin, 0)), true},
		"retired by a rollout":      {server(inPhase(v1alpha1.ServerRetiring), retire(v1alpha1.RetireChangeover, 0)), true},
		"retired on request":        {server(inPhase(v1alpha1.ServerRetiring), retire(v1alpha1.RetireRequested, 0)), false},
		"Draining":                  {server(inPhase(v1alpha1.ServerDraining), drainingFor(0)), true},
		"Failed":                    {server(neverReady(v1alpha1.ServerFailed, phase.PodGameExited), failedFor(0)), true},
		"Pending before its clocks": {server(neverReady(v1alpha1.ServerPending, phase.PodNameTaken), func(in *phase.Input) { in.StartedAt = time.Time{} }), false},
	} {
		t.Run(name, func(t *testing.T) {
			endsBy := func(instant time.Time) bool {
				in := row.in
				in.Now = instant
				return phase.Decide(in).Next != in.Phase
			}
			switch deadline := phase.Deadline(row.in); {
			case deadline.IsZero() == row.hasDeadline:
				t.Errorf("Deadline() = %v, want a deadline: %t", deadline, row.hasDeadline)
			case !row.hasDeadline && endsBy(now.Add(1000*time.Hour)):
				t.Error("the phase ends although it has no deadline")
			case row.hasDeadline && (endsBy(deadline.Add(-time.Second)) || !endsBy(deadline)):
				t.Errorf("the phase does not end at %v", deadline)
			}
		})
	}
}
