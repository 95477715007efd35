// SPDX-License-Identifier: Apache-2.0

package backups_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
)

func every(period time.Duration) func(time.Time) time.Time {
	return func(after time.Time) time.Time { return after.Add(period) }
}

func (g *group) expectMissedSince(want time.Time) {
	g.t.Helper()
	if got := g.world.Record.MissedSince; !got.Equal(want) {
		g.t.Fatalf("at %s, backups are missed since %s, want %s", g.Now, got, want)
	}
}

// backedUpGroup has a nightly schedule and one good backup.
func backedUpGroup(t *testing.T) *group {
	t.Helper()
	g := newGroup(t)
	g.NextDue = every(day)
	g.expect(g.nextDay())
	g.end(v1alpha1.RunSucceeded)
	g.expect()
	return g
}

func (g *group) backUpByHand(phase v1alpha1.RunPhase) {
	g.t.Helper()
	g.world.Backups = append(g.world.Backups, backups.Backup{Name: "by-hand"})
	g.end(phase)
	g.expect()
}

func TestOnlyABackupEndsTwoFailedNights(t *testing.T) {
	obsolete := func(g *group) {
		for i := range g.world.Backups {
			g.world.Backups[i].Obsolete = true
		}
	}
	for name, edit := range map[string]func(*group){
		"a rarer schedule":   func(g *group) { g.NextDue = every(30 * day) },
		"no schedule":        func(g *group) { g.NextDue, g.Due = nil, time.Time{} },
		"deleted Backups":    func(g *group) { g.world.Backups = nil },
		"another repository": func(g *group) { g.world.Repository = "other"; obsolete(g) },
		"another claim":      func(g *group) { g.world.ClaimUID = "other"; obsolete(g) },
		"a repository with an old success": func(g *group) {
			g.world.Repository, g.world.Backups = "first", g.world.Backups[:1]
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := backedUpGroup(t)
			g.expect(g.nextDay())
			first := g.Due
			g.end(v1alpha1.RunFailed)
			g.expect()
			g.expectMissedSince(time.Time{})
			g.expect(g.nextDay())
			g.end(v1alpha1.RunFailed)
			g.expect()
			g.expectMissedSince(first)

			edit(g)
			g.expect()
			g.expectMissedSince(first)
			g.expectSummary(v1alpha1.ReasonBackupFailed, "the last backup of survival-0 failed")
			g.backUpByHand(v1alpha1.RunSucceeded)
			g.expectMissedSince(time.Time{})
			g.expectSummary(v1alpha1.ReasonBackedUp, "")
		})
	}
}

func TestTwoOverdueNightsOutlastTheScheduleButNotTheWorld(t *testing.T) {
	g := backedUpGroup(t)
	g.expect(g.nextDay())
	first := g.Due
	g.nextDay()
	g.expect()
	g.expectMissedSince(time.Time{})
	if want := g.Due.Add(2 * time.Hour); !g.plan.Recheck.Equal(want) {
		t.Fatalf("recheck at %s, want %s", g.plan.Recheck, want)
	}
	g.Now = g.plan.Recheck
	g.expect()
	g.NextDue, g.Due, g.world.Backups = nil, time.Time{}, nil
	g.expect()
	g.expectMissedSince(first)
	g.expectSummary(v1alpha1.ReasonBackupOverdue, "due since 2027-01-03T04:00:00Z")
	g.world.Title = "next-owner"
	g.expect()
	g.expectMissedSince(time.Time{})
}

func TestNightsWithoutAManagerAreMissed(t *testing.T) {
	g := backedUpGroup(t)
	g.PlannedDue = g.Due.Add(day)
	name := g.nextDay()
	g.wait(time.Hour)
	g.expect(name)
	g.expectMissedSince(time.Time{})
	g.end(v1alpha1.RunSucceeded)

	g.PlannedDue = g.Due.Add(day)
	g.nextDay()
	name = g.nextDay()
	g.wait(time.Hour)
	g.expect(name)
	g.expectMissedSince(g.PlannedDue)
	g.end(v1alpha1.RunSucceeded)
	g.expect()
	g.expectMissedSince(time.Time{})
}
