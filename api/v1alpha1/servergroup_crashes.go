// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MaxRecentCrashes is the number of crashes that a group remembers.
const MaxRecentCrashes = 5

// CrashCause names a common cause of a crash. Later versions may add values.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=63
type CrashCause string

const (
	// CrashOutOfMemory means that Java or the container ran out of memory.
	CrashOutOfMemory CrashCause = "OutOfMemory"
	// CrashWrongJava means that the image's Java is too old or too new.
	CrashWrongJava CrashCause = "WrongJava"
	// CrashBrokenMod means that a mod is missing, has the wrong version or cannot be loaded.
	CrashBrokenMod CrashCause = "BrokenMod"
	// CrashDownloadFailed means that the image could not download or install the game or its content.
	CrashDownloadFailed CrashCause = "DownloadFailed"
	// CrashDiskFull means that a file could not be written for lack of space.
	CrashDiskFull CrashCause = "DiskFull"
	// CrashEULANotAccepted means that the game asked for the EULA, and the spec does not accept it.
	CrashEULANotAccepted CrashCause = "EULANotAccepted"
	// CrashBrokenDataPack means that the game could not load the data packs or the settings of its world.
	CrashBrokenDataPack CrashCause = "BrokenDataPack"
	// CrashUpgradeAborted means that the game could not move the files of its world into a new layout.
	CrashUpgradeAborted CrashCause = "UpgradeAborted"
	// CrashPortUnavailable means that the game could not open its port.
	CrashPortUnavailable CrashCause = "PortUnavailable"
	// CrashWatchdog means that the game ended itself, because one tick took too long.
	CrashWatchdog CrashCause = "Watchdog"
	// CrashTickingEntity means that the game crashed while it updated an entity or a block entity.
	CrashTickingEntity CrashCause = "TickingEntity"
	// CrashSuspectedMod means that the fatal error passed through a mod or plugin, which may not be at fault.
	CrashSuspectedMod CrashCause = "SuspectedMod"
	// CrashStopTimeout means that the game was killed at the end of a stop, before it had finished saving.
	CrashStopTimeout CrashCause = "StopTimeout"
	// CrashStopFailed means that the game exited with an error during a stop, before it had saved its world.
	CrashStopFailed CrashCause = "StopFailed"
)

// Crash records a run of a game that ended unexpectedly. It does not include the game's output.
type Crash struct {
	// time is when the run ended.
	//
	// +required
	Time metav1.Time `json:"time,omitzero"` //nolint:kubeapilinter // The linter takes Time for an object, but it is a string.

	// server is the name of the Server, which may no longer exist.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Server string `json:"server,omitempty"`

	// outcome says how the run ended. It is never Stop.
	//
	// +required
	Outcome RunOutcome `json:"outcome,omitempty"`

	// exitCode is the exit code of the game's container. It is unset if the game had not exited.
	//
	// +optional
	ExitCode *int32 `json:"exitCode,omitempty"`

	// cause is OutOfMemory, WrongJava, BrokenMod, DownloadFailed, DiskFull, EULANotAccepted,
	// BrokenDataPack, UpgradeAborted, PortUnavailable, Watchdog, TickingEntity, SuspectedMod,
	// StopTimeout or StopFailed. It is
	// unset if the cause is not known.
	//
	// +optional
	Cause CrashCause `json:"cause,omitempty"`

	// downloadOutage is true if the cause is DownloadFailed, and the download's service was unavailable.
	//
	// +optional
	DownloadOutage *bool `json:"downloadOutage,omitempty"`
}
