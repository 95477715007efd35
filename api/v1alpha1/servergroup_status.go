// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ServerGroupStatus is the observed state of a ServerGroup.
//
// +kubebuilder:validation:MinProperties=1
type ServerGroupStatus struct {
	// conditions describe the state of the group. Available says whether it has servers, and Progressing
	// whether it is changing. Most other types report a wait or a problem, and many are present only
	// while they apply. The manual's reference of conditions lists every type with its reasons.
	//
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Conditions",xDescriptors={"urn:alm:descriptor:io.kubernetes.conditions"}
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// observedGeneration is the generation of the spec that this status is based on.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Observed generation"
	ObservedGeneration *int64 `json:"observedGeneration,omitempty"`

	// phase summarizes the conditions as Pending, Ready or Degraded.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Phase",xDescriptors={"urn:alm:descriptor:io.kubernetes.phase"}
	Phase GroupPhase `json:"phase,omitempty"`

	// address is where players reach the Service of spec.expose. It is unset while a load balancer has
	// no address. With NodePort, it is unset while the world has no pod.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=300
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Address"
	Address string `json:"address,omitempty"`

	// replicas is the current number of servers.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Servers"
	Replicas *int32 `json:"replicas,omitempty"`

	// readyReplicas is the number of servers that accept players.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Ready servers"
	ReadyReplicas *int32 `json:"readyReplicas,omitempty"`

	// sleepingReplicas is the number of worlds that are asleep. It is unset unless spec.sleep is set.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Sleeping worlds"
	SleepingReplicas *int32 `json:"sleepingReplicas,omitempty"`

	// updatedReplicas is the number of servers that were created from the current spec.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Up-to-date servers"
	UpdatedReplicas *int32 `json:"updatedReplicas,omitempty"`

	// onlinePlayers is the total number of players on the servers of this group.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Players online"
	OnlinePlayers *int32 `json:"onlinePlayers,omitempty"`

	// freeSlots is the number of free seats that the proxies can send players to. Autoscaling uses
	// decision.provisional instead, which also accounts for reserved seats and starting servers.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Free seats"
	FreeSlots *int32 `json:"freeSlots,omitempty"`

	// queuedPlayers is the number of players in the group's queue. It is unset if there are none.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Queued players"
	QueuedPlayers int32 `json:"queuedPlayers,omitempty"`

	// boostedReplicas is the sum of the replicas of all active Add boosts, even if maxReplicas
	// limits their effect. It is 0 while the group is pinned.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Boosted servers"
	BoostedReplicas *int32 `json:"boostedReplicas,omitempty"`

	// pinnedReplicas is the replicas value of the newest active Exact boost of an Ephemeral group,
	// before maxReplicas is applied. It is unset unless the group is pinned.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Pinned servers"
	PinnedReplicas *int32 `json:"pinnedReplicas,omitempty"`

	// pinnedUntil is the time at which the Exact boost that pins the group expires. It is unset if
	// the group is not pinned or the boost never expires.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Pinned until"
	PinnedUntil *metav1.Time `json:"pinnedUntil,omitempty"`

	// consecutiveFailures is the number of failed server starts since the last successful start. It
	// leaves out those that failed because a download service was unavailable.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Consecutive failed starts"
	ConsecutiveFailures *int32 `json:"consecutiveFailures,omitempty"`

	// lastFailureAt is the time of the most recent failed start. It is unset until a start fails.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Last failure"
	LastFailureAt *metav1.Time `json:"lastFailureAt,omitempty"`

	// outageAttempts is the number of attempts since the last counted failure that failed because a
	// download service was unavailable. They delay the next start, but the group never gives up on them.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Attempts in a download outage"
	OutageAttempts int32 `json:"outageAttempts,omitempty"`

	// lastHungDownloadAt is the time of the latest missed startup deadline that was taken out of
	// consecutiveFailures, because the server's output showed a download that hung.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Last hung download"
	LastHungDownloadAt *metav1.Time `json:"lastHungDownloadAt,omitempty"`

	// observedRetry is the last value of the annotation spawnery.cloud/retry that the operator has
	// handled, truncated to 253 characters.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Observed retry"
	ObservedRetry string `json:"observedRetry,omitempty"`

	// recentCrashes lists the last five crashes, freezes and failed starts of the group's games, newest
	// first. The games' own error lines are in the ConfigMap spawnery-crashes.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=5
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Recent crashes"
	RecentCrashes []Crash `json:"recentCrashes,omitempty"`

	// observedPodHash is a digest of the pod settings that this status is based on. Restarting the group
	// also changes it. A new digest resets consecutiveFailures and crashSeries.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Observed pod digest"
	ObservedPodHash string `json:"observedPodHash,omitempty"`

	// crashSeries counts the recent crashes and freezes of servers that had the current spec and had
	// been Ready. It is removed after ten minutes without a crash or freeze.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Series of crashes"
	CrashSeries CrashSeries `json:"crashSeries,omitzero"`

	// shortRuns counts the consecutive runs of the game that ended soon after it became Ready. A
	// Persistent group has an entry for each such world, and an Ephemeral group has at most one.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Short runs"
	ShortRuns []ShortRuns `json:"shortRuns,omitempty"`

	// preferredServers says which servers receive new players first during a RollingUpdate. It is
	// Current once a server with the new spec has been Ready for update.minReadySeconds, and Outdated
	// while a crash has paused the rollout. Otherwise it is unset.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Preferred servers"
	PreferredServers ServerPreference `json:"preferredServers,omitempty"`

	// firstRegisteredAt is the time at which a server of this group was first registered with the
	// proxies. It is never cleared.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="First registered"
	FirstRegisteredAt *metav1.Time `json:"firstRegisteredAt,omitempty"`

	// game has the version of a Ready server, and the protocols of all Ready servers. While no server
	// runs, the field keeps its last value until the spec changes.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Game"
	Game GameVersion `json:"game,omitzero"`

	// software is what is installed on the newest Ready server, and stays while none runs. New servers of an
	// Ephemeral group get the same, until the spec selects other software or an update is requested.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Software"
	Software InstalledSoftware `json:"software,omitzero"`

	// allowedVersion records the value of the VERSION variable with which the worlds of a Persistent
	// group may start.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Allowed version"
	AllowedVersion AllowedVersion `json:"allowedVersion,omitzero"`

	// lastStart describes the last game that started in a Persistent group, even if it never became Ready.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Last start"
	LastStart GameStart `json:"lastStart,omitzero"`

	// identitySource records how the last Ready server of a Persistent group obtained its players'
	// UUIDs. The value Name means that it derived them from player names. In online mode, you must
	// confirm a change to or from Name.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Source of UUIDs"
	IdentitySource IdentitySource `json:"identitySource,omitempty"`

	// backup summarizes the backups. It is unset unless spec.backup is set.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Backups"
	Backup BackupPolicyStatus `json:"backup,omitzero"`

	// scheduledRestart is the state of the scheduled restarts. It is unset unless spec.scheduledRestart
	// is set and valid.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Scheduled restarts"
	ScheduledRestart ScheduledRestartStatus `json:"scheduledRestart,omitzero"`

	// worlds has the state of each ordinal below spec.replicas, in order. It is unset unless spec.sleep,
	// spec.privateWorlds or spec.stoppedOrdinals is set.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=1000
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Worlds"
	Worlds []WorldStatus `json:"worlds,omitempty"`

	// integrity lists the worlds of a Persistent group that were lost.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Integrity of the worlds"
	Integrity WorldIntegrity `json:"integrity,omitzero"`

	// boostSchedules has the state of each entry of spec.scaling.schedules.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Boost schedules"
	BoostSchedules []BoostScheduleStatus `json:"boostSchedules,omitempty"`

	// updateDeferredSince is the time from which spec.deferUpdate.maxDelaySeconds is measured. It is
	// set while the group has spec.deferUpdate and a server has an old spec.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Update deferred since"
	UpdateDeferredSince *metav1.Time `json:"updateDeferredSince,omitempty"`

	// lastDecision describes the latest scaling decision, with its reason and the numbers that it
	// is based on. It is updated when the decision changes.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Last decision",xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	LastDecision string `json:"lastDecision,omitempty"`

	// startProblem explains why a Persistent group could not start a world again: its spec is invalid, or
	// the API server has refused the next pod in a dry run. While it is set, running worlds are not replaced,
	// except as refusedServer describes.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Start problem",xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	StartProblem string `json:"startProblem,omitempty"`

	// refusedServer is the Server whose next pod startProblem is about. Another world may still stop if a
	// dry run of its own next pod passes. It is unset if startProblem applies to every world.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Refused server",xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	RefusedServer string `json:"refusedServer,omitempty"`

	// decision is the structured form of an Ephemeral group's lastDecision, including why a scale-down
	// keeps each server. It is updated only when another status field changes, so the reasons
	// CountUnknown, Occupied, Consolidating and Stabilizing can lag behind the status of a Server.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Decision"
	Decision ScalingDecision `json:"decision,omitzero"`
}

// GroupPhase summarizes the conditions of a group.
//
// +kubebuilder:validation:Enum=Pending;Ready;Degraded
type GroupPhase string

const (
	// GroupPending means that the group has fewer ready servers or proxies than its minimum.
	GroupPending GroupPhase = "Pending"
	// GroupReady means that the group has at least its minimum of ready servers or proxies.
	GroupReady GroupPhase = "Ready"
	// GroupDegraded means that the group has a problem that a user must fix.
	GroupDegraded GroupPhase = "Degraded"
)
