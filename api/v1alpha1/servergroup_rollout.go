// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// CrashSeries counts crashes and freezes that follow each other closely.
//
// +kubebuilder:validation:MinProperties=1
type CrashSeries struct {
	// lastCrashAt is the time of the latest crash. Earlier crashes are not counted again.
	//
	// +optional
	LastCrashAt *metav1.Time `json:"lastCrashAt,omitempty"`

	// crashes is the number of consecutive crashes. It is cleared when you request a retry or change the
	// pod settings.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	Crashes int32 `json:"crashes,omitempty"`

	// replacements is the number of servers that became Ready after a crash and then also crashed. Each
	// of them doubles the delay before an Ephemeral group creates its next server.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	Replacements int32 `json:"replacements,omitempty"`

	// lastReadySeconds is how long the server that crashed last had been Ready.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	LastReadySeconds int32 `json:"lastReadySeconds,omitempty"`
}

// MaxShortRuns is the maximum length of status.shortRuns.
const MaxShortRuns = 16

// ShortRuns counts the runs of a game that followed each other, and stopped or crashed soon after the
// game became Ready. A finished round is not counted, and neither is a stop that deletes the pod.
type ShortRuns struct {
	// ordinal is the ordinal of the world. It is unset in an Ephemeral group.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	Ordinal *int32 `json:"ordinal,omitempty"`

	// count is the number of runs. It is cleared when the game stays up.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	Count int32 `json:"count,omitempty"`

	// lastEndedAt is the time at which the latest of them ended.
	//
	// +required
	LastEndedAt *metav1.Time `json:"lastEndedAt,omitempty"`
}

// ServerPreference names the servers of a group that new players get first.
//
// +kubebuilder:validation:Enum=Current;Outdated
type ServerPreference string

const (
	// PreferCurrent prefers the servers with the group's current spec.
	PreferCurrent ServerPreference = "Current"
	// PreferOutdated prefers the servers with an earlier spec.
	PreferOutdated ServerPreference = "Outdated"
)
