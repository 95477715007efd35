// SPDX-License-Identifier: Apache-2.0

package backups_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/calendar"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
)

func (g *group) passNights(nights int, history backups.History) {
	g.t.Helper()
	for range nights {
		g.expect(g.nextDay())
		g.end(v1alpha1.RunSucceeded)
		g.last().SnapshotTime, g.last().History = g.Now, history
	}
	g.expect()
}

func TestBackupsOfMonthlySnapshotsStay(t *testing.T) {
	// Each case begins on 2 April, with the Backups of 28 February, 31 March, and 1 and 2 April.
	for name, tt := range map[string]struct {
		change func(*group)
		want   string
	}{
		"two years":              {func(g *group) { g.passNights(731, backups.History{}) }, "0228 0331 0401 0402"},
		"the next month":         {func(g *group) { g.passNights(31, backups.History{}) }, "0331 0430 0502 0503"},
		"a restored claim":       {func(g *group) { g.world.Claim, g.world.Backups[0].Obsolete = "restored", true }, "0228 0331 0401 0402"},
		"a removed snapshot":     {func(g *group) { g.world.Backups[1].Reason = v1alpha1.ReasonSnapshotRemoved }, "0228 0401 0402"},
		"a lost snapshot":        {func(g *group) { g.Calendar.Monthly, g.world.Backups[1].Reason = 2, v1alpha1.ReasonSnapshotLost }, "0228 0331 0401 0402"},
		"one night elsewhere":    {func(g *group) { g.passNights(1, backups.History{RepositoryID: "other"}) }, "0228 0331 0402 0403"},
		"another player's world": {func(g *group) { g.passNights(3, backups.History{Title: "next"}) }, "0403 0404 0405"},
		"a mistyped zone":        {func(g *group) { g.Calendar.Monthly, g.Calendar.TimeZone = 1, "Nether" }, "0228 0331 0401 0402"},
		"no rule":                {func(g *group) { g.Calendar = calendar.Retention{} }, "0401 0402"},
	} {
		t.Run(name, func(t *testing.T) {
			g := newGroup(t)
			g.Calendar.Monthly = 3
			g.passNights(91, backups.History{})
			tt.change(g)
			g.expect()
			var got []string
			for _, backup := range g.world.Backups {
				got = append(got, backup.SnapshotTime.Format("0102"))
			}
			if !slices.Equal(got, strings.Fields(tt.want)) {
				t.Errorf("the Backups are from %v, want %s", got, tt.want)
			}
		})
	}
}
