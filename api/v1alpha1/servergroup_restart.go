// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ScheduledRestart defines when the servers of a Persistent group restart. They restart one at a
// time. Each is drained, so its players are moved to the fallback groups.
type ScheduledRestart struct {
	// schedule is a cron expression with five fields, such as "0 5 * * *". The first server restarts
	// at that time. A restart that cannot start within an hour is skipped.
	//
	// +required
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

	// warningSeconds is how long the players of a server are warned in chat before it restarts.
	// Defaults to 300.
	//
	// +optional
	// +default=300
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1800
	WarningSeconds *int32 `json:"warningSeconds,omitempty"`

	// onlyWhenEmpty delays the restart of a server until it has no players, without a time limit.
	// Defaults to false.
	//
	// +optional
	OnlyWhenEmpty *bool `json:"onlyWhenEmpty,omitempty"`

	// updateSoftware lets the first start of each world after a scheduled time install the newest software
	// that the spec allows, as kubectl spawnery update does. Defaults to false.
	//
	// +optional
	UpdateSoftware *bool `json:"updateSoftware,omitempty"`
}

// ScheduledRestartStatus is the state of a group's scheduled restarts.
//
// +kubebuilder:validation:MinProperties=1
type ScheduledRestartStatus struct {
	// lastScheduleTime is the last time at which a restart was due.
	//
	// +optional
	LastScheduleTime *metav1.Time `json:"lastScheduleTime,omitempty"`

	// nextScheduleTime is the next time at which a restart is due.
	//
	// +optional
	NextScheduleTime *metav1.Time `json:"nextScheduleTime,omitempty"`

	// lastRestartTime is the last time at which the schedule stopped a server.
	//
	// +optional
	LastRestartTime *metav1.Time `json:"lastRestartTime,omitempty"`

	// inProgress is true while servers still have to restart for lastScheduleTime.
	//
	// +optional
	InProgress *bool `json:"inProgress,omitempty"`

	// announcedServer is the server whose players are being warned of a restart. The cause is the
	// schedule or spec.deferUpdate.maxDelaySeconds.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	AnnouncedServer string `json:"announcedServer,omitempty"`

	// announcedTime is the time at which announcedServer restarts.
	//
	// +optional
	AnnouncedTime *metav1.Time `json:"announcedTime,omitempty"`
}
