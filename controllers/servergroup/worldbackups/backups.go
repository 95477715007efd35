// SPDX-License-Identifier: Apache-2.0

package worldbackups

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/backups"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// +kubebuilder:rbac:groups=spawnery.cloud,resources=backups,verbs=get;list;watch;create;delete

// runKind holds what differs between the Backups and the drills that a group creates.
type runKind struct {
	// noun names a run in an error, and subject names it in a condition.
	noun, subject string
	event         status.Event
	// build returns a run and the note for its event.
	build func(*v1alpha1.ServerGroup, backups.Creation) (client.Object, string)
}

var (
	backupEvent = status.Event{Reason: v1alpha1.EventBackupCreated, Action: v1alpha1.EventActionCreate}
	drillEvent  = status.Event{Reason: v1alpha1.EventDrillCreated, Action: v1alpha1.EventActionCreate}

	backupRuns = runKind{noun: "backup", subject: "Backup", event: backupEvent, build: buildBackup}
	drillRuns  = runKind{noun: "drill", subject: "the Restore for drill", event: drillEvent, build: buildDrill}
	checkRuns  = runKind{noun: "check", subject: "the Restore for check", event: drillEvent, build: buildCheck}
)

// Writer creates and deletes runs.
type Writer struct {
	Client client.Client
	Events recorder.EventRecorder
	Owner  client.FieldOwner
}

// Act carries out the plan, and records in s what the API server has refused. Its outcome has no reason,
// because a problem with backups does not affect the servers.
func (w Writer) Act(ctx context.Context, s *State, decided *backups.Plan) result.Outcome {
	var errs []error
	var backupOutcome, drillOutcome result.Outcome
	oldBackups, oldDrills := sets.New(decided.Delete...), sets.New(decided.Drills.Delete...)
	for i := range s.backups {
		if backup := &s.backups[i]; oldBackups.Has(backup.Name) {
			errs = append(errs, kube.DeleteChild(ctx, w.Client, backup))
		}
	}
	if len(decided.Create) == 0 && decided.Check != "" {
		backupOutcome, s.backupRefusal = w.createRuns(ctx, s.Group, checkRuns, []backups.Creation{{Name: decided.Check}})
	} else {
		backupOutcome, s.backupRefusal = w.createRuns(ctx, s.Group, backupRuns, decided.Create)
	}
	for i := range s.restores {
		if drill := &s.restores[i]; oldDrills.Has(drill.Name) {
			errs = append(errs, kube.DeleteChild(ctx, w.Client, drill))
		}
	}
	drillOutcome, s.drillRefusal = w.createRuns(ctx, s.Group, drillRuns, decided.Drills.Create)
	return result.Join(result.FromError(errors.Join(errs...)), backupOutcome, drillOutcome, w.actOnSearch(ctx, s))
}

// createRuns stops at the first error. The returned string is the API server's refusal.
func (w Writer) createRuns(ctx context.Context, group *v1alpha1.ServerGroup, kind runKind, creations []backups.Creation) (result.Outcome, string) {
	for _, creation := range creations {
		run, note := kind.build(group, creation)
		switch err := w.Client.Create(ctx, run, w.Owner); {
		case err == nil:
			kind.event.Record(ctx, w.Events, group, run, note)
		case apierrors.IsAlreadyExists(err):
			// The cache will show the run soon.
		case kube.IsRejected(err):
			return result.Wait(kube.RejectedRetryDelay, "", ""), fmt.Sprintf("%s %s could not be created: %v", kind.subject, creation.Name, err)
		default:
			return result.Retry(fmt.Errorf("create %s %s: %w", kind.noun, creation.Name, err)), ""
		}
	}
	return result.Continue(), ""
}

var backupNotes = map[v1alpha1.BackupTrigger]string{
	v1alpha1.TriggerSchedule:    "backup.schedule is due",
	v1alpha1.TriggerImageChange: "backup.beforeImageChange requires a backup before this world starts with the group's current image or game version",
}

// buildBackup builds a Backup without an owner, so that it still names its snapshot after the group
// was deleted by mistake.
func buildBackup(group *v1alpha1.ServerGroup, creation backups.Creation) (client.Object, string) {
	labels := naming.LabelsForGroup(group)
	labels[v1alpha1.LabelBackupTrigger] = string(creation.Trigger)
	return &v1alpha1.Backup{
		Namespace: group.Namespace, Name: creation.Name, Labels: labels,
		Spec: v1alpha1.BackupSpec{GroupRef: v1alpha1.GroupReference{Name: group.Name}, Ordinal: new(int32(creation.Ordinal))},
	}, backupNotes[creation.Trigger]
}

// Report sets the conditions BackedUp and Restorable, and returns status.backup.
func (s *State) Report(conditions *status.Conditions, decided plan.Plan) v1alpha1.BackupPolicyStatus {
	if !s.hasPolicy() {
		return v1alpha1.BackupPolicyStatus{}
	}
	switch summary := decided.Backups.Summary; {
	case s.invalidBackups != nil:
		conditions.False(v1alpha1.ConditionBackedUp, v1alpha1.ReasonInvalidSchedule, "spec.backup."+s.invalidBackups.Error())
	case s.backupRefusal != "":
		conditions.False(v1alpha1.ConditionBackedUp, v1alpha1.ReasonBackupFailed, s.backupRefusal)
	case summary.Reason == v1alpha1.ReasonBackedUp:
		conditions.True(v1alpha1.ConditionBackedUp, summary.Reason, summary.Message)
	default:
		conditions.False(v1alpha1.ConditionBackedUp, summary.Reason, summary.Message)
	}
	s.reportDrills(conditions, &decided.Backups)
	built := v1alpha1.BackupPolicyStatus{
		LastSuccessfulTime: model.ToAPITime(decided.Backups.Summary.Oldest),
		LastScheduleTime:   model.ToAPITime(decided.BackupTimes.Last),
		NextScheduleTime:   model.ToAPITime(decided.BackupTimes.Next),

		LastDrillScheduleTime: model.ToAPITime(decided.DrillTimes.Last),
		NextDrillScheduleTime: model.ToAPITime(decided.DrillTimes.Next),

		RepositoryID: s.repository.id, RepositorySeenAt: model.ToAPITime(s.repository.seenAt),
	}
	if s.invalidBackups == nil && s.backupRefusal == "" {
		built.FailureReason = decided.Backups.Summary.Failure
	}
	for i := range decided.Backups.Records {
		built.Worlds = append(built.Worlds, worldStatus(&decided.Backups.Records[i]))
	}
	reportMisses(&built, decided.Backups.Records)
	return built
}
