// SPDX-License-Identifier: Apache-2.0

package listing

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestGroupProblemIsTruncated(t *testing.T) {
	var group v1alpha1.ServerGroup
	group.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionDegraded, Status: metav1.ConditionTrue, Message: strings.Repeat("ä", 2*maxProblemLength)}}
	if got, want := Group(&group).GetTrouble(), strings.Repeat("ä", maxProblemLength)+"…"; got != want {
		t.Errorf("trouble = %q, want %q", got, want)
	}
}

func TestOnlyDrainingServersHaveDeadline(t *testing.T) {
	now := time.Date(2026, 9, 18, 20, 0, 0, 0, time.UTC)
	status := v1alpha1.ServerStatus{Phase: v1alpha1.ServerRetiring, DrainTimeoutSeconds: 60}
	if got := Server(&v1alpha1.Server{Status: status}, nil).GetDrainDeadline(); got != nil {
		t.Errorf("deadline of a retiring server = %v, want none", got)
	}
	status.Phase, status.DrainStartedAt = v1alpha1.ServerDraining, new(metav1.NewTime(now))
	entry := Server(&v1alpha1.Server{Status: status}, nil)
	if got, want := entry.GetDrainDeadline().AsTime(), now.Add(time.Minute); !got.Equal(want) {
		t.Errorf("deadline of a draining server = %v, want %v", got, want)
	}
}
