// SPDX-License-Identifier: Apache-2.0

package backups_test

import (
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
)

// fallAsleep stops the world now. It does not reconcile.
func (g *group) fallAsleep() {
	g.world.Pod, g.world.Resting, g.world.StoppedAt = backups.PodNone, true, g.Now
}

// runLast starts the newest Backup now, and ends it after a minute.
func (g *group) runLast(phase v1alpha1.RunPhase) {
	g.last().StartedAt, g.last().Selection = g.Now, g.world.Selection
	g.end(phase)
	g.expect()
}

// newSleepingGroup returns a group whose world has fallen asleep, and has had a backup since.
func newSleepingGroup(t *testing.T) *group {
	t.Helper()
	g := newGroup(t)
	g.Keep = 1
	g.fallAsleep()
	g.expect()
	g.expect(g.nextDay())
	g.runLast(v1alpha1.RunSucceeded)
	return g
}

func TestSleepingWorldIsSkippedAndKeepsItsBackup(t *testing.T) {
	g := newSleepingGroup(t)
	for range 30 {
		g.nextDay()
		g.expect()
		g.wait(3 * time.Hour)
		g.expect()
		g.expectSummary(v1alpha1.ReasonBackedUp, "2027-01-02T04:01:00Z or later; worlds that have not run since their last backup: 1")
	}
	if due := g.world.Record.DueSince; !due.IsZero() || len(g.world.Backups) != 1 {
		t.Errorf("a backup is due since %s, and the Backups are %+v; want none due and one Backup", due, g.world.Backups)
	}
}

func TestSleepingWorldIsBackedUpOnceInCaseOfDoubt(t *testing.T) {
	for name, change := range map[string]func(*group){
		"it has run between two reconciles": (*group).fallAsleep,
		"a pod has run without a Server": func(g *group) {
			g.world.Pod = backups.PodOther
			g.expect()
			g.world.Pod = backups.PodNone
		},
		"its files were changed": func(g *group) {
			g.world.Edited = true
			g.expect()
			g.world.Edited = false
		},
		"other files are copied":  func(g *group) { g.world.Selection = "other" },
		"another claim":           func(g *group) { g.world.Claim = "restored" },
		"a claim that came back":  func(g *group) { g.world.Record.Claim = "other" },
		"another repository":      func(g *group) { g.world.Repository, g.last().Obsolete = "other", true },
		"the Backup was deleted":  func(g *group) { g.world.Backups = nil },
		"the snapshot is removed": func(g *group) { g.last().Reason = v1alpha1.ReasonSnapshotRemoved },
		"a backup by hand failed": func(g *group) {
			g.world.Backups = append(g.world.Backups, backups.Backup{Name: "by-hand"})
			g.runLast(v1alpha1.RunFailed)
		},
		"a drill failed": func(g *group) {
			g.world.Drills = []backups.Drill{{Name: "drill", Phase: v1alpha1.RunFailed, Reason: v1alpha1.ReasonSnapshotNotFound, CompletedAt: g.Now}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := newSleepingGroup(t)
			g.wait(time.Hour)
			change(g)
			g.expect()
			g.expect(g.nextDay())
			g.runLast(v1alpha1.RunSucceeded)
			g.nextDay()
			g.expect()
		})
	}
}

func TestBackupThatBeganBeforeTheStopDoesNotCount(t *testing.T) {
	for _, lead := range []time.Duration{time.Second, 0} {
		g := newGroup(t)
		g.expect(g.nextDay())
		g.last().StartedAt = g.Now
		g.wait(lead)
		g.fallAsleep()
		g.expect()
		g.end(v1alpha1.RunSucceeded)
		g.expect(g.nextDay())
	}
}

func TestWorldIsNotSkippedWithoutAStopInItsStatus(t *testing.T) {
	for _, change := range []func(*backups.World){
		func(w *backups.World) { w.StoppedAt = time.Time{} },
		func(w *backups.World) { w.Resting = false },
	} {
		g := newSleepingGroup(t)
		change(g.world)
		g.expect(g.nextDay())
	}
}

func TestSleepingWorldIsBackedUpAsSoonAsItsImageChanges(t *testing.T) {
	g := changeImage(t, backups.PodNone)
	g.fallAsleep()
	if plan := backups.Decide(g.Input); len(plan.Create) != 1 {
		t.Fatalf("the plan creates %+v without a request, want one Backup", plan.Create)
	}
	g.expect("image-00000b-1")
	g.runLast(v1alpha1.RunSucceeded)
	g.wait(30 * day)
	g.world.Resting = false
	g.expect()
	g.expectImage("b")
}

func TestSleepingWorldGetsItsDrills(t *testing.T) {
	g := newSleepingGroup(t)
	g.nextDay()
	g.DrillDue = g.Now
	if plan := backups.Decide(g.Input); len(plan.Drills.Create) != 1 || len(plan.Create) > 0 {
		t.Errorf("the plan creates the drills %+v and the Backups %+v, want only a drill", plan.Drills.Create, plan.Create)
	}
}
