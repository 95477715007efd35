// SPDX-License-Identifier: Apache-2.0

package server

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/starts"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// diskStep is the change of a disk's use, in percent, that is worth a status write.
const diskStep = 5

// nextDiskUsage returns status.disk. A use that goes up and down causes no writes, even at the limit of
// the warning. claimBytes is 0 if the claim was not read.
func nextDiskUsage(disk v1alpha1.DiskUsage, report *agentv1alpha1.DiskUsage, claimBytes int64) v1alpha1.DiskUsage {
	used := min(report.GetUsedPercent(), 100)
	if used <= 0 {
		return disk
	}
	change := used - disk.UsedPercent
	if disk.UsedPercent == 0 || max(change, -change) >= diskStep || (change > 0 && used >= v1alpha1.DiskNearlyFullPercent) {
		disk.UsedPercent = used
	}
	disk.LacksRoomForCopy, disk.Unused = trueOrNil(report.GetLacksRoomForCopy()), trueOrNil(report.GetUnused())
	disk.LostMods, disk.Copies, disk.RemovedCopies = clean(report.GetLostMods(), maxWordLength), copiesOf(report.GetCopies()), copiesOf(report.GetRemovedCopies())
	if claimBytes != 0 {
		disk.Shared = trueOrNil(volume.Space{Size: volume.Amount{Bytes: report.GetSizeBytes()}}.IsShared(claimBytes))
	}
	return disk
}

func copiesOf(reported []*agentv1alpha1.WorldCopy) []v1alpha1.WorldCopy {
	copies := make([]preflight.KeptCopy, len(reported))
	for i, copied := range reported {
		copies[i] = preflight.KeptCopy{Folder: copied.GetFolder(), Bytes: copied.GetBytes(), MadeAt: copied.GetMadeAt()}
	}
	return starts.CopiesToAPI(copies)
}

// recordRemovals records an event for each expired copy that is new in the status.
func (r *Reconciler) recordRemovals(rs *reconcileState, before, after v1alpha1.DiskUsage) {
	for _, removed := range after.RemovedCopies {
		kept := starts.CopyOf(removed)
		isKnown := slices.ContainsFunc(before.RemovedCopies, func(other v1alpha1.WorldCopy) bool { return starts.CopyOf(other) == kept })
		if !isKnown && rs.observed.group != nil {
			r.Events.Eventf(rs.observed.group, rs.server, corev1.EventTypeNormal, v1alpha1.EventCopyRemoved, v1alpha1.EventActionDelete,
				"%s has removed the expired copy %s", rs.server.Name, kept.Describe(rs.observed.now))
		}
	}
}

func trueOrNil(value bool) *bool {
	if value {
		return &value
	}
	return nil
}

// nextContent returns status.content. It keeps the last measurement while the agent reports none.
func nextContent(last v1alpha1.WorldContent, c *agentv1alpha1.WorldContent) v1alpha1.WorldContent {
	return cmp.Or(claims.ContentOf(worldmark.Content{
		TerrainBytes: c.GetTerrainBytes(), Folder: c.GetFolder(), ID: c.GetId(), Imported: c.GetImported(), Edit: c.GetEdit(), EditedBytes: c.GetEditedBytes(),
	}), last)
}
