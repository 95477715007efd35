// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"fmt"
	"time"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/backuprun"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// decideDrill returns the next state of a drill that has not ended.
func decideDrill(o *observation) backuprun.Decision {
	if !o.Started() {
		return backuprun.FirstDecision(o.awaitGroup, o.CheckRepository, o.TakeTurn)
	}
	decision := o.FollowPod(startTimeout)
	if decision.Phase == v1alpha1.RunSucceeded {
		warning := decision.Message
		decision.Reason, decision.Message = v1alpha1.ReasonDrillPassed, fmt.Sprintf("%s of %s was read completely and is intact; nothing was restored",
			backuprun.Describe(decision.Result), model.FormatTime(decision.Result.SnapshotTime))
		if warning != "" {
			decision.Message += ". " + warning
		}
	}
	if end := o.GiveWay(); end.Made() && !decision.Phase.Ended() {
		return end
	}
	return decision
}

// drillInputs describes the pod of a drill. Its job is that of the Restore which it stands for.
func drillInputs(o *observation) podspec.Run {
	inputs := podInputs(o, podspec.BuildRestoredClaim(o.restore, o.Group))
	inputs.Job.LastBackup = o.lastBackup()
	return inputs
}

// lastBackup returns the time of the newest snapshot that a Backup of the drill's world has reported
// in the same repository, or zero.
func (o *observation) lastBackup() time.Time {
	var last time.Time
	for i := range o.Backups {
		spec, status := &o.Backups[i].Spec, &o.Backups[i].Status
		same := spec.GroupRef.Name == o.Run.Group && podspec.DrillsWorld(o.restore, ptr.Deref(spec.Ordinal, -1)) && status.Repository == o.Repository.Key()
		if same && status.SnapshotTime != nil && status.SnapshotTime.After(last) {
			last = status.SnapshotTime.UTC()
		}
	}
	return last
}
