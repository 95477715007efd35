// SPDX-License-Identifier: Apache-2.0

package entrance

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// The checker of permissions reads the store and the clock after the caller has taken its view.
func TestMaintenanceThatChangesDuringADecisionIsNoMissingPermission(t *testing.T) {
	now := time.Now()
	closed := &agentv1alpha1.JoinRules{Rules: []*agentv1alpha1.JoinRule{
		{Type: joinrules.Maintenance, Group: "survival", ExpiresAt: timestamppb.New(now)},
	}}
	before, after := now.Add(-time.Second), now.Add(time.Second)
	rows := map[string]struct {
		inView, inStore       *agentv1alpha1.JoinRules
		rulesTime, grantsTime time.Time
		want                  Obstacle
	}{
		"it lasts":   {closed, closed, before, before, Maintenance},
		"it begins":  {nil, closed, before, before, None},
		"it ends":    {closed, nil, before, before, Maintenance},
		"it expires": {closed, closed, after, before, None},
	}
	for name, row := range rows {
		t.Run(name, func(t *testing.T) {
			store := directory.NewStore()
			store.SetRules(row.inView)
			grants := &permissions.Checker{Network: store, Clock: clocktesting.NewFakePassiveClock(row.grantsTime)}
			rules := Rules{View: store.View(), Grants: grants, Clock: clocktesting.NewFakePassiveClock(row.rulesTime)}
			store.SetRules(row.inStore)
			if got := rules.Decide(permissions.Player{Name: "Ada"}, "survival", ""); got.Obstacle != row.want {
				t.Errorf("Decide() = obstacle %d with %q, want obstacle %d", got.Obstacle, got.Reason, row.want)
			}
		})
	}
}
