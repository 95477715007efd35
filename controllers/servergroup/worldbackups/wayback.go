// SPDX-License-Identifier: Apache-2.0

package worldbackups

import (
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// DescribeWayBack names the newest Backup from before an update that a version can load. It returns "" if there is none.
func (s *State) DescribeWayBack(server *v1alpha1.Server, version string) string {
	var newest backups.Backup
	var saved string
	for i := range s.backups {
		object := &s.backups[i]
		backup, software := backupOf(object, server.Name), object.Status.Software
		isUsable := backup.Trigger == v1alpha1.TriggerImageChange && backup.Reason == v1alpha1.ReasonCompleted && software.Version != ""
		if isUsable && ptr.Equal(object.Spec.Ordinal, server.Spec.Ordinal) && !protocol.IsNewer(software.Version, version) &&
			!backup.SnapshotTime.Before(newest.SnapshotTime) {
			newest, saved = backup, software.Version
		}
	}
	if newest.Name == "" {
		return ""
	}
	return fmt.Sprintf("Backup %s of %s, version %s", newest.Name, model.FormatTime(newest.SnapshotTime), saved)
}
