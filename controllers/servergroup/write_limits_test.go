// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/throttle"
)

func TestStatusWritesWaitByKindOfChange(t *testing.T) {
	previous := v1alpha1.ServerGroupStatus{
		ReadyReplicas: new(int32(1)), OnlinePlayers: new(int32(5)), FreeSlots: new(int32(45)),
		Conditions: []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionFalse, Message: "ready servers: 1"}},
		Worlds:     []v1alpha1.WorldStatus{{State: v1alpha1.WorldAwake, Reason: v1alpha1.AwakeIdle}},
	}
	tests := map[string]struct {
		change func(*v1alpha1.ServerGroupStatus)
		// wantAlone is the delay after a write, and wantBusy the same after many groups had this change.
		wantAlone, wantBusy time.Duration
	}{
		"players":           {func(s *v1alpha1.ServerGroupStatus) { s.OnlinePlayers = new(int32(6)) }, throttle.MinCountInterval, throttle.MinCountInterval},
		"the last decision": {func(s *v1alpha1.ServerGroupStatus) { s.LastDecision = "new" }, throttle.CountInterval, throttle.CountInterval},
		"no free seats":     {func(s *v1alpha1.ServerGroupStatus) { s.FreeSlots = new(int32(0)) }, 0, throttle.SharedSpacing},
		"one more ready server": {func(s *v1alpha1.ServerGroupStatus) {
			s.ReadyReplicas, s.Conditions[0].Message = new(int32(2)), "ready servers: 2"
		}, 0, progressInterval},
		"why a world is awake":   {func(s *v1alpha1.ServerGroupStatus) { s.Worlds[0].Reason = v1alpha1.AwakePlugin }, 0, progressInterval},
		"a world that stops":     {func(s *v1alpha1.ServerGroupStatus) { s.Worlds[0].State = v1alpha1.WorldStopping }, 0, 0},
		"a condition":            {func(s *v1alpha1.ServerGroupStatus) { s.Conditions[0].Status = metav1.ConditionTrue }, 0, 0},
		"a failure":              {func(s *v1alpha1.ServerGroupStatus) { s.ConsecutiveFailures = new(int32(1)) }, 0, 0},
		"a new generation":       {func(s *v1alpha1.ServerGroupStatus) { s.ObservedGeneration = new(int64(2)) }, 0, 0},
		"the first registration": {func(s *v1alpha1.ServerGroupStatus) { s.FirstRegisteredAt = &metav1.Time{Time: now} }, 0, 0},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			var limits writeLimits
			current := *previous.DeepCopy()
			tt.change(&current)
			var delays []time.Duration
			for range throttle.SharedBurst + 1 {
				group := &writeHistory{}
				group.record(now)
				delays = append(delays, limits.delay(group, previous, current, now))
			}
			if delays[0] != tt.wantAlone || delays[throttle.SharedBurst] != tt.wantBusy {
				t.Errorf("delays = %v, want %s first and %s last", delays, tt.wantAlone, tt.wantBusy)
			}
		})
	}
}

func TestSuccessesOfALargeSeriesAreWrittenTogether(t *testing.T) {
	now := time.Date(2027, 1, 1, 4, 0, 0, 0, time.UTC)
	at := new(metav1.NewTime(now))
	for name, test := range map[string]struct {
		worlds int
		change func(*v1alpha1.WorldBackupStatus)
		want   time.Duration
	}{
		"a backup among 1,000 worlds": {1000, func(w *v1alpha1.WorldBackupStatus) { w.LastSuccessfulTime = at }, 30 * time.Second},
		"a drill among 100":           {100, func(w *v1alpha1.WorldBackupStatus) { w.Drill.Result = v1alpha1.DrillPassed }, 3 * time.Second},
		"a backup among 99":           {99, func(w *v1alpha1.WorldBackupStatus) { w.LastSuccessfulTime = at }, 0},
		"a failed backup":             {1000, func(w *v1alpha1.WorldBackupStatus) { w.LastFailureTime = at }, 0},
		"a failed drill":              {1000, func(w *v1alpha1.WorldBackupStatus) { w.Drill.Result = v1alpha1.DrillFailed }, 0},
		"an image that may start":     {1000, func(w *v1alpha1.WorldBackupStatus) { w.Image = "new" }, 0},
		"a stop":                      {1000, func(w *v1alpha1.WorldBackupStatus) { w.StoppedAt = at }, 0},
	} {
		var limits writeLimits
		var previous, current v1alpha1.ServerGroupStatus
		previous.Backup.Worlds, current.Backup.Worlds = make([]v1alpha1.WorldBackupStatus, test.worlds), make([]v1alpha1.WorldBackupStatus, test.worlds)
		test.change(&current.Backup.Worlds[0])
		var group writeHistory
		group.record(now)
		if got := limits.delay(&group, previous, current, now); got != test.want {
			t.Errorf("%s waits %s, want %s", name, got, test.want)
		}
	}
}
