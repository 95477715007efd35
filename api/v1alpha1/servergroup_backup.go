// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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

// BackupPolicy defines where and when the worlds of a Persistent group are backed up.
type BackupPolicy struct {
	// repository is the restic repository. The first backup initializes it. Several groups can share
	// one repository.
	//
	// +required
	Repository BackupRepository `json:"repository,omitzero"`

	// schedule is a cron expression with five fields, such as "0 4 * * *". If unset, backups are made
	// only on request.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	Schedule string `json:"schedule,omitempty"`

	// timeZone is the IANA name of the time zone of the schedule, such as Europe/Berlin. Defaults to
	// UTC.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	TimeZone string `json:"timeZone,omitempty"`

	// keep is the number of snapshots to keep for each world. Older snapshots are removed from the
	// repository after each successful backup. Defaults to 7.
	//
	// +optional
	// +default=7
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	Keep int32 `json:"keep,omitempty"`

	// beforeImageChange backs up each world before a server starts on it with another image. Defaults
	// to false.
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
	// lastSuccessfulTime is the time of the last good backup of the world that has gone longest
	// without one. It is unset while a world has no backup.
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
}
