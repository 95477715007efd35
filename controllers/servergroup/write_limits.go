// SPDX-License-Identifier: Apache-2.0

package servergroup

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/throttle"
)

// progressInterval is the time between two writes that only show a group's progress, while many
// servers start or stop.
const progressInterval = 5 * time.Second

// Each backup of a series changes one record, but a write stores all. From manyRecords on, these writes are
// therefore recordSpacing apart for each record.
const (
	manyRecords   = 100
	recordSpacing = 30 * time.Millisecond
)

// writeLimits limits the status writes that no decision depends on.
type writeLimits struct {
	// interval replaces throttle.CountInterval, unless it is zero.
	interval time.Duration
	pace     *throttle.CountPace
	// counts limits the count writes of all groups together.
	counts throttle.SharedBudget
	// progress permits writes before progressInterval has passed.
	progress throttle.Allowance
}

// writeHistory is what writeLimits needs to know about one group.
type writeHistory struct {
	pacer throttle.Pacer
	turn  throttle.Turn
}

// delay returns how long the write of a changed status must wait.
func (l *writeLimits) delay(group *writeHistory, previous, current v1alpha1.ServerGroupStatus, now time.Time) time.Duration {
	switch {
	case onlyCountsChanged(previous, current):
		if wait := l.countsWait(group, previous, current, now); wait > 0 && !crossesZero(previous, current) {
			return wait
		}
		return l.counts.Reserve(&group.turn, now)
	case onlyProgressChanged(previous, current):
		if wait := group.pacer.Wait(progressInterval, now); wait > 0 && !l.progress.Take(now) {
			return wait
		}
	case len(current.Backup.Worlds) >= manyRecords && onlyRunsAdvanced(previous, current):
		return group.pacer.Wait(time.Duration(len(current.Backup.Worlds))*recordSpacing, now)
	}
	return 0
}

// countsWait does not hasten a write that changes only the last decision.
func (l *writeLimits) countsWait(group *writeHistory, previous, current v1alpha1.ServerGroupStatus, now time.Time) time.Duration {
	if ptr.Equal(previous.OnlinePlayers, current.OnlinePlayers) && ptr.Equal(previous.FreeSlots, current.FreeSlots) &&
		previous.QueuedPlayers == current.QueuedPlayers {
		return group.pacer.Wait(l.interval, now)
	}
	return group.pacer.WaitForPlayers(l.pace, l.interval, now)
}

// record records a status write.
func (h *writeHistory) record(now time.Time) {
	h.pacer.RecordWrite(now)
	h.turn.RecordWrite(now)
}

// onlyCountsChanged reports whether the changes are limited to the player counts, the free seats and
// the last decision.
func onlyCountsChanged(previous, current v1alpha1.ServerGroupStatus) bool {
	previous.OnlinePlayers, previous.FreeSlots, previous.LastDecision = current.OnlinePlayers, current.FreeSlots, current.LastDecision
	previous.QueuedPlayers = current.QueuedPlayers
	return equality.Semantic.DeepEqual(previous, current)
}

// crossesZero reports whether the player count or the free seats changed to or from zero.
func crossesZero(previous, current v1alpha1.ServerGroupStatus) bool {
	return isZero(previous.FreeSlots) != isZero(current.FreeSlots) || isZero(previous.OnlinePlayers) != isZero(current.OnlinePlayers)
}

func isZero(n *int32) bool { return ptr.Deref(n, 0) == 0 }

// onlyProgressChanged is like onlyCountsChanged, but also permits changes in the numbers of servers
// and in the messages of conditions, which repeat those numbers. It also permits changes in why and
// until when a world is awake, which a plugin can cause at any rate, and in the measurements of worlds.
func onlyProgressChanged(previous, current v1alpha1.ServerGroupStatus) bool {
	sameConditions := slices.EqualFunc(previous.Conditions, current.Conditions, func(a, b metav1.Condition) bool {
		return a.Type == b.Type && a.Status == b.Status && a.Reason == b.Reason
	})
	previous.Replicas, previous.ReadyReplicas, previous.UpdatedReplicas = current.Replicas, current.ReadyReplicas, current.UpdatedReplicas
	previous.Conditions, previous.Integrity.Records = current.Conditions, current.Integrity.Records
	if slices.EqualFunc(previous.Worlds, current.Worlds, sameButForReason) {
		previous.Worlds, previous.SleepingReplicas = current.Worlds, current.SleepingReplicas
	}
	return sameConditions && onlyCountsChanged(previous, current)
}

func sameButForReason(a, b v1alpha1.WorldStatus) bool {
	// Nothing depends on the record of a new assignment before its world wakes.
	if a.State == v1alpha1.WorldUnassigned && b.State == v1alpha1.WorldAsleep {
		return true
	}
	return a.State == b.State && a.Delay == b.Delay && a.LastStartSeconds == b.LastStartSeconds && a.Title == b.Title && a.Failures == b.Failures &&
		a.OutageAttempts == b.OutageAttempts && a.Claim == b.Claim && a.StoppedAt.Equal(b.StoppedAt) && a.FailedAt.Equal(b.FailedAt)
}

// onlyRunsAdvanced is like onlyProgressChanged, but also permits what successful Backups and drills change.
// The next reconcile finds the same times in those objects, so no decision waits for the write.
func onlyRunsAdvanced(previous, current v1alpha1.ServerGroupStatus) bool {
	before, after := &previous.Backup, &current.Backup
	if !slices.EqualFunc(before.Worlds, after.Worlds, sameButForSuccess) {
		return false
	}
	before.Worlds, before.LastSuccessfulTime, before.RepositorySeenAt = after.Worlds, after.LastSuccessfulTime, after.RepositorySeenAt
	return onlyProgressChanged(previous, current)
}

func sameButForSuccess(a, b v1alpha1.WorldBackupStatus) bool {
	a.LastSuccessfulTime, a.LastScheduleTime, a.DueSince = b.LastSuccessfulTime, b.LastScheduleTime, b.DueSince
	a.Drill.LastScheduleTime, a.Drill.DueSince = b.Drill.LastScheduleTime, b.Drill.DueSince
	if b.Drill.Result == v1alpha1.DrillPassed {
		a.Drill = b.Drill
	}
	return equality.Semantic.DeepEqual(a, b)
}
