// SPDX-License-Identifier: Apache-2.0

// Package backuprun holds what the controllers of Backups and Restores share. A run waits for its turn,
// gets at most one pod, and ends with that pod's result.
package backuprun

import (
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// Status is the status of a run. Only a Backup has addedBytes, content and earlierTerrainBytes, and only
// a Restore has the other fields.
type Status struct {
	v1alpha1.BackupStatus `json:",inline"`

	Worlds          []v1alpha1.StoredWorld `json:"worlds,omitempty"`
	Warning         string                 `json:"warning,omitempty"`
	JoinRulesOrigin string                 `json:"joinRulesOrigin,omitempty"`
}

// Run is a Backup or a Restore.
type Run struct {
	client.Object
	Kind podspec.Kind
	// Drill is true for a Restore with spec.drill. It has no claim, and no Backup or Restore waits for it.
	Drill bool
	// Group is the name in groupRef.
	Group  string
	Status Status
}

// OfBackup returns the run of a Backup.
func OfBackup(backup *v1alpha1.Backup) *Run {
	return &Run{Object: backup, Kind: podspec.KindBackup, Group: backup.Spec.GroupRef.Name, Status: Status{BackupStatus: backup.Status}}
}

// OfRestore returns the run of a Restore.
func OfRestore(restore *v1alpha1.Restore) *Run {
	s := restore.Status
	shared := v1alpha1.BackupStatus{
		Conditions: s.Conditions, ObservedGeneration: s.ObservedGeneration, Phase: s.Phase, BlockedSince: s.BlockedSince,
		PodName: s.PodName, StartedAt: s.StartedAt, CompletedAt: s.CompletedAt, SnapshotID: s.SnapshotID,
		SnapshotTime: s.SnapshotTime, SizeBytes: s.SizeBytes, Files: s.Files, ClaimName: s.ClaimName, Repository: s.Repository, RepositoryID: s.RepositoryID,
		Software: s.Software,
	}
	return &Run{Object: restore, Kind: podspec.KindRestore, Drill: restore.IsDrill(), Group: restore.Spec.GroupRef.Name, Status: Status{shared, s.Worlds, s.Warning, s.JoinRulesOrigin}}
}

// PodName returns the name of the run's pod, whether it exists or not.
func (r *Run) PodName() string { return podspec.RunPodName(r.Kind, r.Object) }

// FieldOwner returns the field manager of the writes for the run.
func (r *Run) FieldOwner() client.FieldOwner {
	return client.FieldOwner("spawnery-" + strings.ToLower(string(r.Kind)))
}

// Over reports whether the run has ended or is being deleted.
func (r *Run) Over() bool { return r.Status.Phase.Ended() || r.GetDeletionTimestamp() != nil }

// Waiting reports whether the run may still create its pod.
func (r *Run) Waiting() bool { return !r.Over() && r.Status.StartedAt == nil }

// Decision is the next state of a run.
type Decision struct {
	Phase v1alpha1.RunPhase
	// Reason and Message are those of the condition Succeeded.
	Reason, Message string
	// Start is true if the pod is to be created now.
	Start bool
	// Blocked is true for a wait that may never end. BlockedTimeout limits it.
	Blocked bool
	// Recheck is the delay after which the decision may differ without an event.
	Recheck time.Duration
	// Result is set after a success. After a failure, it may have the ID of the repository and the lost snapshots.
	Result job.Result
}

// BlockedTimeout is how long a run without a pod waits for anything but its turn.
const BlockedTimeout = 15 * time.Minute

// PollInterval is the delay between two checks of a run without a pod. Quotas, foreign pods and the
// claim of a repository trigger no reconcile.
const PollInterval = 5 * time.Second

// Made reports whether d is a decision. The zero value leaves the decision to the next rule.
func (d Decision) Made() bool { return d.Phase != "" }

// Irreversible reports whether the decision must not rest on the cache alone.
func (d Decision) Irreversible() bool { return d.Start || d.Phase.Ended() }

// Fail ends a run.
func Fail(reason, message string) Decision {
	return Decision{Phase: v1alpha1.RunFailed, Reason: reason, Message: message}
}

// Block lets a run wait for up to BlockedTimeout.
func Block(reason, message string) Decision {
	return Decision{Phase: v1alpha1.RunPending, Reason: reason, Message: message, Blocked: true, Recheck: PollInterval}
}

// Queue lets a run wait for other runs. Each of them has a time limit, so this wait needs none.
func Queue(message string) Decision {
	return Decision{Phase: v1alpha1.RunPending, Reason: v1alpha1.ReasonQueued, Message: message, Recheck: PollInterval}
}

// Start creates the pod.
func Start() Decision {
	return Decision{Phase: v1alpha1.RunPending, Reason: v1alpha1.ReasonPodStarting, Message: "the pod is starting", Start: true, Recheck: PollInterval}
}

func timeOf(at time.Time) *metav1.Time { return new(metav1.NewTime(at.Truncate(time.Second))) }

// FirstDecision returns the decision of the first rule that makes one.
func FirstDecision(rules ...func() Decision) Decision {
	for _, rule := range rules {
		if decision := rule(); decision.Made() {
			return decision
		}
	}
	return Decision{}
}
