// SPDX-License-Identifier: Apache-2.0

package backups

import (
	"fmt"
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// updateStop records since when no game and no owner could write to a world's claim. A new record begins now, because
// the ordinal's own stop says nothing about a claim that it has just been given.
func (r *Record) updateStop(in *Input, world *World) {
	switch {
	case world.Pod != PodNone || world.Edited || world.Ordinal < in.Replicas && !world.Resting:
		r.StoppedAt = time.Time{}
	case r.StoppedAt.IsZero():
		r.StoppedAt = model.Later(in.Now.Truncate(time.Second), world.StoppedAt)
	default:
		r.StoppedAt = model.Later(r.StoppedAt, world.StoppedAt)
	}
}

// isUnchanged reports whether the last successful backup holds the world as it is now. Any doubt
// means no: a failure since, other settings, or a Backup object that is gone, without which no check
// looks for the snapshot.
func isUnchanged(in *Input, world *World, record *Record) bool {
	last := newest(world, v1alpha1.RunSucceeded)
	switch {
	case record.StoppedAt.IsZero(), record.Failing(), record.LastSuccess.Before(record.StoppedAt), !last.hasSnapshot(), last.Selection != world.Selection:
		return false
	case world.Ordinal >= in.Replicas:
		return !last.CompletedAt.Before(record.StoppedAt)
	case world.StoppedAt.IsZero():
		return false
	case record.Drill.Result == v1alpha1.DrillFailed && !record.Drill.CompletedAt.Before(record.LastSuccess):
		return false
	}
	// Both times are whole seconds, so a backup from the second of the stop may have begun before it.
	return last.StartedAt.After(record.StoppedAt) && last.Members == world.Members
}

// describeUnchanged explains why the backups of some worlds below replicas may be old.
func describeUnchanged(in *Input, records []Record) string {
	count := 0
	for i := range records {
		if records[i].Ordinal < in.Replicas && isUnchanged(in, &in.Worlds[i], &records[i]) {
			count++
		}
	}
	if count == 0 {
		return ""
	}
	return fmt.Sprintf("; worlds that have not run since their last backup: %d", count)
}
