// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestScheduleLimit(t *testing.T) {
	for replicas, want := range map[int32]string{6: "", 7: "maxReplicas 8 limits it to +6"} {
		if got := ScheduleLimit(ephemeralGroup(), v1alpha1.BoostSchedule{Replicas: replicas}); got != want {
			t.Errorf("limit of +%d = %q, want %q", replicas, got, want)
		}
	}
}
