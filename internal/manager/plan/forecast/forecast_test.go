// SPDX-License-Identifier: Apache-2.0

package forecast_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/forecast"
)

var start = time.Date(2026, 9, 18, 4, 0, 0, 0, time.UTC)

const day = 24 * time.Hour

// period is a time in which the number of players is constant.
type period struct {
	players int
	length  time.Duration
}

// record returns the history of the periods, with a count at every step.
func record(step time.Duration, periods []period) *forecast.History {
	history, now := &forecast.History{}, start
	for _, p := range periods {
		end := now.Add(p.length)
		for ; now.Before(end); now = now.Add(step) {
			history.Record(now, p.players)
		}
		now = end
		history.Record(now, p.players)
	}
	return history
}

// lobby returns a group with 50 seats per server and 30 spare seats.
func lobby() *v1alpha1.ServerGroup {
	return &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{
		Type: v1alpha1.GroupEphemeral, MaxPlayers: 50,
		Scaling: v1alpha1.Scaling{MinReplicas: new(int32(1)), MaxReplicas: 20, SpareSlots: new(int32(30))},
	}}
}

func TestStayingServersFollowThePlayers(t *testing.T) {
	for name, tt := range map[string]struct {
		periods []period
		want    int
	}{
		"a growing group keeps the servers for 90 % of its players": {[]period{{100, time.Hour}, {300, time.Minute}}, 6},
		"a small rise is no growth":                                 {[]period{{300, time.Hour}, {330, time.Minute}}, 1},
		"growth ends when the average has caught up":                {[]period{{100, time.Hour}, {300, 3 * time.Hour}}, 1},
		"a shrinking group keeps its minimum":                       {[]period{{300, time.Hour}, {200, time.Minute}}, 1},
		"the first reports to a new leader are no growth":           {[]period{{0, 45 * time.Second}, {300, 5 * time.Minute}}, 1},
		"a constant load keeps all servers after a day":             {[]period{{0, 45 * time.Second}, {300, day}}, 7},
		"a shrinking group keeps the servers of its daily low":      {[]period{{100, time.Hour}, {300, day}, {200, time.Hour}}, 3},
		"a new low applies at once":                                 {[]period{{300, day + time.Hour}, {60, time.Second}}, 2},
		"a low is forgotten after two days":                         {[]period{{10, time.Hour}, {300, 2 * day}}, 7},
	} {
		t.Run(name, func(t *testing.T) {
			for _, step := range []time.Duration{7 * time.Second, time.Hour, 3 * day} {
				if got := record(step, tt.periods).StayingServers(lobby()); got != tt.want {
					t.Errorf("StayingServers() with a count every %s = %d, want %d", step, got, tt.want)
				}
			}
		})
	}
}

func TestStayingServersRespectTheGroup(t *testing.T) {
	type group = v1alpha1.ServerGroup
	for name, tt := range map[string]struct {
		change func(*group)
		want   int
	}{
		"only demand":   {func(*group) {}, 3},
		"minReplicas":   {func(g *group) { g.Spec.Scaling.MinReplicas = new(int32(5)) }, 5},
		"maxReplicas":   {func(g *group) { g.Spec.Scaling.MaxReplicas = 2 }, 2},
		"spareSlots":    {func(g *group) { g.Spec.Scaling.SpareSlots = new(int32(51)) }, 4},
		"playableSlots": {func(g *group) { g.Spec.PlayableSlots = 10 }, 13},
		"a boost":       {func(g *group) { g.Status.BoostedReplicas = new(int32(6)) }, 7},
		"a pin":         {func(g *group) { g.Status.PinnedReplicas = new(int32(9)) }, 9},
		"Persistent":    {func(g *group) { g.Spec.Type, g.Spec.Replicas = v1alpha1.GroupPersistent, new(int32(8)) }, 8},
	} {
		t.Run(name, func(t *testing.T) {
			g := lobby()
			tt.change(g)
			if got := record(time.Hour, []period{{100, day}}).StayingServers(g); got != tt.want {
				t.Errorf("StayingServers() = %d, want %d", got, tt.want)
			}
		})
	}
}
