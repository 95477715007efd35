// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/installation"
)

func TestTheSecondFailedBackupFailsTheCheck(t *testing.T) {
	first := metav1.Date(2027, 1, 1, 4, 0, 0, 0, time.UTC)
	for days, want := range []Result{Warning, Failed} {
		now := first.AddDate(0, 0, days)
		var group v1alpha1.ServerGroup
		group.Spec.Backup.Schedule = "0 4 * * *"
		group.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionBackedUp, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonBackupFailed}}
		group.Status.Backup.Worlds = []v1alpha1.WorldBackupStatus{{DueSince: &first, LastFailureTime: &metav1.Time{Time: now}}}
		got := Diagnose(&Facts{Installation: &installation.Installation{Now: now}, Namespaces: []*Namespace{{ServerGroups: []v1alpha1.ServerGroup{group}}}}).Findings
		if !slices.ContainsFunc(got, func(f Finding) bool { return f.Check == "backups" && f.Result == want }) {
			t.Errorf("after %d days: got %+v, want backups %s", days, got, want)
		}
	}
}
