// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// RunOutcome says how one run of a game ended.
//
// +kubebuilder:validation:Enum=FailedStart;Crash;Freeze;Stop;Unready
type RunOutcome string

const (
	// RunFailedStart means that the game exited, crashed or missed its deadline before it became Ready.
	RunFailedStart RunOutcome = "FailedStart"
	// RunCrash means that the game was Ready, and then exited unexpectedly, or crashed without an exit.
	RunCrash RunOutcome = "Crash"
	// RunFreeze means that the game was Ready, and then gave its agent no answer for the whole startup deadline.
	RunFreeze RunOutcome = "Freeze"
	// RunStop means that the game was stopped on purpose, or has finished its round.
	RunStop RunOutcome = "Stop"
	// RunUnready means that a server that was Ready has failed without evidence of a crash or a freeze.
	RunUnready RunOutcome = "Unready"
)

// GameRun describes the end of one run of the game's container.
type GameRun struct {
	// outcome says how the run ended.
	//
	// +required
	Outcome RunOutcome `json:"outcome,omitempty"`

	// endedAt is the time at which the game exited, or at which its deadline passed.
	//
	// +optional
	EndedAt *metav1.Time `json:"endedAt,omitempty"`

	// exitCode is the exit code of the game. It is unset if the game did not exit.
	//
	// +optional
	ExitCode *int32 `json:"exitCode,omitempty"`

	// downloadOutage is true for a start that failed because a download service was unavailable. Such a
	// start does not count as a failure of the group.
	//
	// +optional
	DownloadOutage *bool `json:"downloadOutage,omitempty"`

	// restartCount is the container's restart count during the run. It is unset for the first run.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	RestartCount int32 `json:"restartCount,omitempty"`
}
