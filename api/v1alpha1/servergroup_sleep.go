// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Sleep defines when the worlds of a Persistent group sleep. A sleeping world has no Server and no
// pod, and keeps its claim. A player who joins it wakes it.
type Sleep struct {
	// afterSeconds is how long a world must be without players before it saves and stops.
	//
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=604800
	AfterSeconds int32 `json:"afterSeconds,omitempty"`

	// awake lists recurring windows in which all worlds of the group run, even without players.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Awake []Window `json:"awake,omitempty"`
}

// Sleeps reports whether the group is Persistent and has spec.sleep or spec.privateWorlds.
func (g *ServerGroup) Sleeps() bool { return !g.IsEphemeral() && g.SleepSeconds() > 0 }

// SleepSeconds returns how long a world must be empty to fall asleep, or 0 if it never does.
func (g *ServerGroup) SleepSeconds() int32 {
	if g.Spec.Sleep.AfterSeconds == 0 && g.HasPrivateWorlds() {
		return DefaultPrivateSleepSeconds
	}
	return g.Spec.Sleep.AfterSeconds
}

// Window is a period that recurs on a schedule.
type Window struct {
	// schedule is a cron expression with five fields, such as "30 18 * * 5". The window starts at
	// that time.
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

	// durationSeconds is the length of the window, at most seven days.
	//
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=604800
	DurationSeconds int32 `json:"durationSeconds,omitempty"`
}

// WorldStatus is the state of one ordinal of a Persistent group.
type WorldStatus struct {
	// ordinal is the number of the world.
	//
	// +required
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=999
	Ordinal *int32 `json:"ordinal,omitempty"`

	// title is the title of a private world. It is unset while the world has no valid WorldAssignment.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	Title string `json:"title,omitempty"`

	// state is Awake, Waking, Stopping, Failed, Asleep, Stopped or Unassigned. Later versions may add values.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	State WorldState `json:"state,omitempty"`

	// reason says why an Awake or Waking world runs: Players, Window, Requested, Plugin, FirstStart,
	// InvalidSchedule or Idle. It is unset if the group has no spec.sleep. Later versions may add
	// values.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Reason AwakeReason `json:"reason,omitempty"`

	// awakeUntil is the earliest time at which the world may sleep. It is unset if that time is
	// unknown, for example while the world has players.
	//
	// +optional
	AwakeUntil *metav1.Time `json:"awakeUntil,omitempty"`

	// delay says why a Waking world does not start yet: Backup, BackOff, Failed or MaxAwake. It is
	// unset if nothing delays the start. Later versions may add values.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Delay WakeDelay `json:"delay,omitempty"`

	// waitingSince is set while the delay is MaxAwake. The world that has waited longest starts next.
	//
	// +optional
	WaitingSince *metav1.Time `json:"waitingSince,omitempty"`

	// stoppedAt is set while the world has no Server. The world has not run since that time.
	//
	// +optional
	StoppedAt *metav1.Time `json:"stoppedAt,omitempty"`

	// failedAt is the time at which the world's last server failed. The group's back-off delays only
	// worlds that have this field. The field is cleared when the world is Ready or the back-off is
	// reset. It is set only in groups whose worlds can sleep.
	//
	// +optional
	FailedAt *metav1.Time `json:"failedAt,omitempty"`

	// failures counts the consecutive failed starts of a private world. Each private world has its own
	// back-off.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	Failures int32 `json:"failures,omitempty"`

	// outageAttempts is like the group's status.outageAttempts, for a private world.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	OutageAttempts int32 `json:"outageAttempts,omitempty"`

	// lastStartSeconds is how long the world's last start took, from the creation of its pod until it
	// was Ready. It is unset until a start has succeeded.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	LastStartSeconds int32 `json:"lastStartSeconds,omitempty"`

	// diskUsedPercent is the last status.disk.usedPercent of the world's Server. It is kept while the
	// world sleeps. It is unset if the disk is shared, or the world is stopped.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	DiskUsedPercent int32 `json:"diskUsedPercent,omitempty"`

	// protocol is the only protocol number that the game accepted when it last ran with the current
	// spec. It is set only if VERSION is a fixed version. Clients with a different protocol do not wake
	// the world.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	Protocol int32 `json:"protocol,omitempty"`

	// claim is the state of the claim that the world will start on: Usable, Unusable or Lost. Lost means
	// that the claim was deleted, so the next start creates a new world. The field is unset before the
	// first start. Later versions may add values.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Claim WorldClaimState `json:"claim,omitempty"`
}

// WorldState says whether a world runs. It is no enum, because OLM v1 refuses an upgrade that changes
// the validation of a field.
type WorldState string

const (
	// WorldAwake means that the world has a Ready server.
	WorldAwake WorldState = "Awake"
	// WorldWaking means that the world must run, and has no Ready server yet.
	WorldWaking WorldState = "Waking"
	// WorldStopping means that the world's server saves and stops. It will not be recreated.
	WorldStopping WorldState = "Stopping"
	// WorldFailed means that the world's server has failed and is kept for diagnosis, and that the
	// world is not needed now.
	WorldFailed WorldState = "Failed"
	// WorldAsleep means that the world has no Server, and that a player can wake it.
	WorldAsleep WorldState = "Asleep"
	// WorldStopped means that the world has no Server, because spec.stoppedOrdinals lists it.
	WorldStopped WorldState = "Stopped"
	// WorldUnassigned means that a private world has no Server, because it has no valid WorldAssignment.
	WorldUnassigned WorldState = "Unassigned"
)

// AwakeReason says why a world of a group with spec.sleep runs.
type AwakeReason string

const (
	// AwakePlayers means that the world has players, that players wait for it, or that their number
	// is unknown.
	AwakePlayers AwakeReason = "Players"
	// AwakeWindow means that a window of spec.sleep.awake is open.
	AwakeWindow AwakeReason = "Window"
	// AwakeRequested means that an annotation with the prefix awake.spawnery.cloud/ names the world.
	AwakeRequested AwakeReason = "Requested"
	// AwakePlugin means that a plugin keeps its server awake.
	AwakePlugin AwakeReason = "Plugin"
	// AwakeFirstStart means that a new world starts once, so that a wrong spec shows at once.
	AwakeFirstStart AwakeReason = "FirstStart"
	// AwakeInvalidSchedule means that a window of spec.sleep.awake cannot be read.
	AwakeInvalidSchedule AwakeReason = "InvalidSchedule"
	// AwakeIdle means that the world is empty, and waits for spec.sleep.afterSeconds to pass.
	AwakeIdle AwakeReason = "Idle"
)

// WakeDelay says why a world that must run does not start yet.
type WakeDelay string

const (
	// WakeAfterBackup means that a backup of the world must end first.
	WakeAfterBackup WakeDelay = "Backup"
	// WakeAfterBackOff means that a start has failed, and that the group tries again soon.
	WakeAfterBackOff WakeDelay = "BackOff"
	// WakeFailed means that the world does not start until its owner acts.
	WakeFailed WakeDelay = "Failed"
	// WakeAfterOtherWorld means that privateWorlds.maxAwake worlds run, so that one must stop first.
	WakeAfterOtherWorld WakeDelay = "MaxAwake"
)

// WorldClaimState describes the claim of a world's next start.
type WorldClaimState string

const (
	// WorldClaimUsable means that the claim exists, and that nothing is known to be wrong with it.
	WorldClaimUsable WorldClaimState = "Usable"
	// WorldClaimUnusable means that the world cannot start. The condition StartBlocked gives the cause.
	WorldClaimUnusable WorldClaimState = "Unusable"
	// WorldClaimLost means that the world had a claim, and that its next start creates an empty one.
	WorldClaimLost WorldClaimState = "Lost"
)
