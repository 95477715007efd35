// SPDX-License-Identifier: Apache-2.0

package worldbackups

import (
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
)

// recordOf reads a world's entry in the group's status. worldStatus writes it.
func recordOf(world *v1alpha1.WorldBackupStatus) backups.Record {
	return backups.Record{
		Ordinal: int(*world.Ordinal), Claim: world.ClaimName, ClaimUID: world.ClaimUID, Title: world.Title, Repository: world.Repository,
		Clearance:   backups.ClearanceOf(world),
		LastSuccess: model.FromAPITime(world.LastSuccessfulTime), LastFailure: model.FromAPITime(world.LastFailureTime),
		LastSchedule: model.FromAPITime(world.LastScheduleTime),
		DueSince:     model.FromAPITime(world.DueSince), StoppedAt: model.FromAPITime(world.StoppedAt),
		Drill: drillRecordOf(&world.Drill),
	}
}

func worldStatus(record *backups.Record) v1alpha1.WorldBackupStatus {
	return v1alpha1.WorldBackupStatus{
		Ordinal: new(int32(record.Ordinal)), ClaimName: record.Claim, ClaimUID: record.ClaimUID, Title: record.Title, Repository: record.Repository,
		Image: record.Image, VersionDigest: record.Packed(),
		LastSuccessfulTime: model.ToAPITime(record.LastSuccess), LastFailureTime: model.ToAPITime(record.LastFailure),
		LastScheduleTime: model.ToAPITime(record.LastSchedule),
		DueSince:         model.ToAPITime(record.DueSince), StoppedAt: model.ToAPITime(record.StoppedAt),
		Drill: drillStatus(&record.Drill),
	}
}

// drillRecordOf reads a world's drills in the group's status. drillStatus writes them.
func drillRecordOf(drill *v1alpha1.WorldDrillStatus) backups.DrillRecord {
	return backups.DrillRecord{
		Result: drill.Result, Reason: drill.Reason,
		CompletedAt: model.FromAPITime(drill.CompletedAt), LastSuccess: model.FromAPITime(drill.LastSuccessfulTime),
		LastSchedule: model.FromAPITime(drill.LastScheduleTime), DueSince: model.FromAPITime(drill.DueSince),
	}
}

func drillStatus(record *backups.DrillRecord) v1alpha1.WorldDrillStatus {
	return v1alpha1.WorldDrillStatus{
		Result: record.Result, Reason: record.Reason,
		CompletedAt: model.ToAPITime(record.CompletedAt), LastSuccessfulTime: model.ToAPITime(record.LastSuccess),
		LastScheduleTime: model.ToAPITime(record.LastSchedule), DueSince: model.ToAPITime(record.DueSince),
	}
}

// readMisses adds to the records which worlds have missed their backups. reportMisses writes that.
func readMisses(histories map[int32]*history, recorded *v1alpha1.BackupPolicyStatus) {
	for _, ordinal := range recorded.MissedOrdinals {
		if h := histories[ordinal]; h != nil {
			h.record.MissedSince = model.FromAPITime(recorded.MissedSince)
		}
	}
}

// reportMisses stores only the latest time, because a large group has no room for one in each entry.
func reportMisses(built *v1alpha1.BackupPolicyStatus, records []backups.Record) {
	for i := range records {
		if record := &records[i]; !record.MissedSince.IsZero() {
			built.MissedOrdinals = append(built.MissedOrdinals, int32(record.Ordinal))
			built.MissedSince = model.ToAPITime(model.Later(record.MissedSince, model.FromAPITime(built.MissedSince)))
		}
	}
}
