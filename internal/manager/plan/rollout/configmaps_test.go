// SPDX-License-Identifier: Apache-2.0

package rollout_test

import (
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/rollout"
)

func TestRolloutWaitsUntilAllServersHaveNoticedAnEdit(t *testing.T) {
	noticed := func(d time.Duration) change {
		return func(s *model.Server) { s.Spec, s.ConfigChange.NoticedAt = model.SpecOld, ago(d) }
	}
	for name, tt := range map[string]struct {
		first time.Duration
		other change
		want  string
	}{
		"the other has not noticed it":         {119 * time.Second, aged(time.Hour), "waiting until 2026-09-18T20:00:01Z at the latest"},
		"the other has noticed it":             {time.Minute, noticed(0), "creating the first server"},
		"the other was created after the edit": {time.Minute, aged(30 * time.Second), "1 server is being removed"},
		"the other does not use that key":      {2 * time.Minute, aged(time.Hour), "1 server is being removed"},
	} {
		t.Run(name, func(t *testing.T) {
			plan := rollout.Decide(group([]model.Server{serving("a", 0, noticed(tt.first)), serving("b", 0, tt.other)}))
			if !strings.HasPrefix(plan.Note, tt.want) {
				t.Errorf("note = %q, want %q", plan.Note, tt.want)
			}
		})
	}
}
