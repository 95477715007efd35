// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// LabelBackupTrigger is set on each Backup that the operator creates. Its value is a BackupTrigger.
// The operator deletes only these Backups.
const LabelBackupTrigger = GroupName + "/trigger"

// BackupTrigger is the reason for which the operator created a Backup.
type BackupTrigger string

const (
	// TriggerSchedule means that backup.schedule was due.
	TriggerSchedule BackupTrigger = "Schedule"
	// TriggerImageChange means that backup.beforeImageChange required the backup.
	TriggerImageChange BackupTrigger = "ImageChange"
)

// BackupRepository is a restic repository, and the settings of the pods that use it.
type BackupRepository struct {
	// secretRef names a Secret whose keys become restic's environment variables. It needs
	// RESTIC_PASSWORD. Unless claimName is set, it also needs RESTIC_REPOSITORY and the credentials of
	// that storage, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. The operator does not read
	// the Secret.
	//
	// +required
	SecretRef LocalReference `json:"secretRef,omitzero"`

	// claimName names a PersistentVolumeClaim that holds the repository.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="claimName must be the name of a PersistentVolumeClaim: lower case letters, digits, dashes and dots"
	ClaimName string `json:"claimName,omitempty"`

	// image is a container image that has restic 0.14 or newer in its PATH. Defaults to a fixed
	// version of restic/restic.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Image string `json:"image,omitempty"`

	// resources are the compute resources of restic. Defaults to small requests and no limits.
	//
	// +optional
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`
}

// Key identifies the repository by the name of its Secret. If it has a claim, a slash and the claim's
// name follow.
func (r *BackupRepository) Key() string {
	if r.ClaimName == "" {
		return r.SecretRef.Name
	}
	return r.SecretRef.Name + "/" + r.ClaimName
}

// GuardsChanges reports whether a world is backed up before other software starts on it.
func (p *BackupPolicy) GuardsChanges() bool {
	if p.BeforeImageChange != nil {
		return *p.BeforeImageChange
	}
	return p.Repository.SecretRef.Name != ""
}

// BackupPolicy defines where and when the worlds of a Persistent group are backed up.
type BackupPolicy struct {
	// repository is the restic repository. The first backup initializes it. Several groups can share
	// one repository.
	//
	// +required
	Repository BackupRepository `json:"repository,omitzero"`

	// schedule is a cron expression with five fields, such as "0 4 * * *". At that time, each world gets
	// a Backup. If scheduled times were missed, one backup is made late. A failed backup is retried up
	// to four times. A world that sleeps, is stopped or is no longer included in replicas gets one
	// backup after it stops, and is then skipped. If unset, backups are made only on request.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	Schedule string `json:"schedule,omitempty"`

	// drillSchedule is a cron expression with five fields, such as "0 6 * * 0". At that time, each world
	// gets a drill, which verifies the newest snapshot without changing the world. If unset, drills are
	// made only on request.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	DrillSchedule string `json:"drillSchedule,omitempty"`

	// timeZone is the IANA name of the time zone for schedule, drillSchedule, keepDaily, keepWeekly and
	// keepMonthly. An example is Europe/Berlin. Defaults to UTC.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	TimeZone string `json:"timeZone,omitempty"`

	// keep is the number of most recent snapshots to keep for each world. Older snapshots are removed
	// after a successful backup. The exceptions are the snapshots that keepDaily, keepWeekly and
	// keepMonthly retain, the last three from before an image change, the last of each earlier claim,
	// and the last before the world shrank by more than half. Of the Backup objects that it creates, the
	// operator keeps this many successful and three failed Backups. Defaults to 7.
	//
	// +optional
	// +default=7
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	Keep int32 `json:"keep,omitempty"`

	// keepDaily is the number of days for which the day's last snapshot and its Backup object are also
	// kept. As with restic's --keep-daily, only days with a snapshot count. If schedule is set, and
	// keepDaily, keepWeekly and keepMonthly are not, it defaults to keep, so that backups on request do not
	// push out the scheduled ones. Otherwise no daily snapshots are kept if it is unset.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	KeepDaily int32 `json:"keepDaily,omitempty"`

	// keepWeekly is like keepDaily, for weeks from Monday to Sunday.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	KeepWeekly int32 `json:"keepWeekly,omitempty"`

	// keepMonthly is like keepDaily, for calendar months.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	KeepMonthly int32 `json:"keepMonthly,omitempty"`

	// beforeImageChange backs up each world before a server starts on it with a different value of
	// spec.image, or of a variable in spec.env that selects the game's version, such as VERSION or TYPE,
	// or that lists mods. A running server is replaced only after its backup has succeeded. If the world
	// cannot be backed up while it runs, the server stops first. Changing only the claim does not trigger
	// a backup. Defaults to true. If the field is set to true, a world whose last image is unknown is
	// backed up too. A world that gets no backup is copied on its claim instead.
	//
	// +optional
	BeforeImageChange *bool `json:"beforeImageChange,omitempty"`

	// exclude lists restic's patterns for files that are not backed up, such as logs or *.jar. A
	// pattern that starts with a slash is relative to server.dataDir.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=253
	Exclude []string `json:"exclude,omitempty"`
}

// BackupPolicyStatus summarizes the backups of a group.
//
// +kubebuilder:validation:MinProperties=1
type BackupPolicyStatus struct {
	// lastSuccessfulTime is the oldest lastSuccessfulTime of all worlds that spec.replicas includes. It
	// is unset while any of these worlds has no backup.
	//
	// +optional
	LastSuccessfulTime *metav1.Time `json:"lastSuccessfulTime,omitempty"`

	// lastScheduleTime is the last time at which scheduled backups were due.
	//
	// +optional
	LastScheduleTime *metav1.Time `json:"lastScheduleTime,omitempty"`

	// nextScheduleTime is the next time at which scheduled backups are due.
	//
	// +optional
	NextScheduleTime *metav1.Time `json:"nextScheduleTime,omitempty"`

	// lastDrillScheduleTime is the last time at which scheduled drills were due.
	//
	// +optional
	LastDrillScheduleTime *metav1.Time `json:"lastDrillScheduleTime,omitempty"`

	// nextDrillScheduleTime is the next time at which scheduled drills are due.
	//
	// +optional
	NextDrillScheduleTime *metav1.Time `json:"nextDrillScheduleTime,omitempty"`

	// failureReason is the reason of the failed Backup that the BackedUp condition reports, such as
	// WrongPassword.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	FailureReason string `json:"failureReason,omitempty"`

	// repositoryID is restic's ID of the repository, as reported by the last backup or restore. When it
	// changes, the entries in worlds are reset.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	RepositoryID string `json:"repositoryID,omitempty"`

	// repositorySeenAt is the start time of the backup or restore that reported repositoryID.
	//
	// +optional
	RepositorySeenAt *metav1.Time `json:"repositorySeenAt,omitempty"`

	// missedOrdinals lists the worlds that have missed two scheduled backups in a row, which is an Error.
	// A world stays listed until it has a successful backup from after missedSince.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=1000
	MissedOrdinals []int32 `json:"missedOrdinals,omitempty"`

	// missedSince is a scheduled time since which none of the worlds in missedOrdinals has had a
	// successful backup.
	//
	// +optional
	MissedSince *metav1.Time `json:"missedSince,omitempty"`

	// worlds has one entry for each ordinal that has a claim.
	//
	// +optional
	// +listType=map
	// +listMapKey=ordinal
	// +kubebuilder:validation:MaxItems=1000
	Worlds []WorldBackupStatus `json:"worlds,omitempty"`
}

// WorldBackupStatus summarizes the backups of one world in the group's repository. It remains when
// the Backup objects are deleted, and is reset when the claim, the repository or a private world's
// title changes. A failed drill outlasts a change of the claim or the repository.
type WorldBackupStatus struct {
	// ordinal is the ordinal of the world.
	//
	// +required
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=999
	Ordinal *int32 `json:"ordinal,omitempty"`

	// claimName is the claim that holds the world.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	ClaimName string `json:"claimName,omitempty"`

	// claimUID is the UID of the world's claim.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	ClaimUID string `json:"claimUID,omitempty"`

	// title is the world's title, if it is a private world.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	Title string `json:"title,omitempty"`

	// repository identifies the repository by the name of its Secret, or as SECRET/CLAIM if the
	// repository is on a claim.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=507
	Repository string `json:"repository,omitempty"`

	// image is the only image that may start on the world without another backup. It is set only with
	// beforeImageChange, and is unset while the world's last image is unknown.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Image string `json:"image,omitempty"`

	// versionDigest is a hash of the variables in spec.env that select the game's version, with the last request
	// for an update. It is set together with image. A change requires another backup. Only the operator reads it.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	VersionDigest string `json:"versionDigest,omitempty"`

	// lastSuccessfulTime is the time at which the last successful backup ended. It is unset while the
	// snapshot of that backup is lost.
	//
	// +optional
	LastSuccessfulTime *metav1.Time `json:"lastSuccessfulTime,omitempty"`

	// lastFailureTime is the time at which a backup last failed.
	//
	// +optional
	LastFailureTime *metav1.Time `json:"lastFailureTime,omitempty"`

	// lastScheduleTime is the last scheduled time for which the world's Backup was created or was not
	// needed.
	//
	// +optional
	LastScheduleTime *metav1.Time `json:"lastScheduleTime,omitempty"`

	// dueSince is the scheduled time since which the world has been waiting for a successful backup. It
	// is unset while no backup is due.
	//
	// +optional
	DueSince *metav1.Time `json:"dueSince,omitempty"`

	// stoppedAt is set while the world has no pod, because it sleeps, is stopped or is not included in
	// replicas. The schedule skips the world once it has a backup from after this time.
	//
	// +optional
	StoppedAt *metav1.Time `json:"stoppedAt,omitempty"`

	// drill summarizes the drills of the world.
	//
	// +optional
	Drill WorldDrillStatus `json:"drill,omitzero"`
}

// DrillResult is the outcome of a drill.
//
// +kubebuilder:validation:Enum=Passed;Failed;NoSnapshot
type DrillResult string

const (
	// DrillPassed means that the newest snapshot could be restored.
	DrillPassed DrillResult = "Passed"
	// DrillFailed means that the snapshot is damaged or lost, or that the drill could not read it.
	DrillFailed DrillResult = "Failed"
	// DrillNoSnapshot means that the world's current claim had no backup, or that the tested snapshot is now lost.
	DrillNoSnapshot DrillResult = "NoSnapshot"
)

// WorldDrillStatus summarizes the drills of one world. A drill that was interrupted does not count.
//
// +kubebuilder:validation:MinProperties=1
type WorldDrillStatus struct {
	// result is the outcome of the last drill: Passed, Failed or NoSnapshot.
	//
	// +optional
	Result DrillResult `json:"result,omitempty"`

	// reason is the reason of the last drill's Succeeded condition, such as RepositoryDamaged.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Reason string `json:"reason,omitempty"`

	// completedAt is the time at which the last drill ended.
	//
	// +optional
	CompletedAt *metav1.Time `json:"completedAt,omitempty"`

	// lastSuccessfulTime is the time at which a drill last passed.
	//
	// +optional
	LastSuccessfulTime *metav1.Time `json:"lastSuccessfulTime,omitempty"`

	// lastScheduleTime is the last scheduled time for which the world's drill was created or was not
	// needed.
	//
	// +optional
	LastScheduleTime *metav1.Time `json:"lastScheduleTime,omitempty"`

	// dueSince is the scheduled time since which the world has been waiting for a drill result. It is
	// unset while no drill is due.
	//
	// +optional
	DueSince *metav1.Time `json:"dueSince,omitempty"`
}
