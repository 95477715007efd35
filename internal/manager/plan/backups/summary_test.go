// SPDX-License-Identifier: Apache-2.0

package backups_test

import (
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
)

func TestBackupInAnotherPhaseIsNotQuotedAsTheFailure(t *testing.T) {
	g := newGroup(t)
	g.expect(g.nextDay())
	g.end(v1alpha1.RunFailed)
	g.expect()
	// The owner deletes the failed Backup, and starts another.
	g.world.Backups = []backups.Backup{{Name: "by-hand", Phase: v1alpha1.RunRunning, Message: "Running"}}
	g.expect()
	if got, want := g.plan.Summary.Message, "the last backup of survival-0 failed at 2027-01-02T04:01:00Z"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNewerBackupInAnotherPhaseHidesNoWarning(t *testing.T) {
	g := newGroup(t)
	g.expect(g.nextDay())
	g.end(v1alpha1.RunSucceeded)
	g.last().Warning = "It shrank."
	// This failure does not count against BackedUp.
	g.world.Backups = append(g.world.Backups, backups.Backup{Name: "update", Trigger: v1alpha1.TriggerImageChange})
	g.fail(v1alpha1.ReasonWorldEmpty)
	g.expect(g.nextDay())
	g.expectSummary(v1alpha1.ReasonBackedUp, "warns: It shrank.")
}
