// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ServerSpec is the desired state of a Server. Only the operator writes it.
type ServerSpec struct {
	// groupRef names the ServerGroup that this server belongs to. It is immutable.
	//
	// +required
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="groupRef is immutable"
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Group"
	GroupRef GroupReference `json:"groupRef,omitzero"`

	// networkRef names the Network that this server belongs to. It is immutable.
	//
	// +required
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="networkRef is immutable"
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Network"
	NetworkRef NetworkReference `json:"networkRef,omitzero"`

	// ordinal is the number of the server in a Persistent group, starting at 0. The field is unset
	// in an Ephemeral group.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=999
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Ordinal",xDescriptors={"urn:alm:descriptor:com.tectonic.ui:number"}
	Ordinal *int32 `json:"ordinal,omitempty"`

	// claimName is the claim of the group's storage.existingClaims that the server's pod mounts. If
	// it is unset, a server with an ordinal mounts the claim <group>-<ordinal>-data.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Existing claim",xDescriptors={"urn:alm:descriptor:io.kubernetes:PersistentVolumeClaim"}
	ClaimName string `json:"claimName,omitempty"`

	// groupGeneration is the generation of the group when this server was created. It is
	// informational. Rollouts compare podHash instead.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Group generation",xDescriptors={"urn:alm:descriptor:com.tectonic.ui:number","urn:alm:descriptor:com.tectonic.ui:advanced"}
	GroupGeneration *int64 `json:"groupGeneration,omitempty"`

	// podHash is a digest of the settings that the server's pod is built from. The server is
	// outdated when the group's current digest differs.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Pod hash",xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text","urn:alm:descriptor:com.tectonic.ui:advanced"}
	PodHash string `json:"podHash,omitempty"`

	// retireReason is the reason why the server stopped accepting new players. It is unset unless
	// the server is retired.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Retire reason",xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	RetireReason RetireReason `json:"retireReason,omitempty"`
}

// ServerStatus is the observed state of a Server. Player counts can lag by 15 seconds, and
// longer in a large network. Important changes are written immediately.
//
// +kubebuilder:validation:MinProperties=1
type ServerStatus struct {
	// conditions describe the state of the server. The types are Accepted, Ready, ForwardingActive,
	// ForwardingSecretCurrent, ConfigMapsCurrent, TemplateCopied, SettingsRestored, CountsAgree, Lagging,
	// DrainProgressing, FieldsIgnored, FoldersWritable and SidecarsRunning.
	//
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Conditions",xDescriptors={"urn:alm:descriptor:io.kubernetes.conditions"}
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// phase is the current stage in the server's lifecycle.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Phase",xDescriptors={"urn:alm:descriptor:io.kubernetes.phase"}
	Phase ServerPhase `json:"phase,omitempty"`

	// podName is the name of the server's pod.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Pod",xDescriptors={"urn:alm:descriptor:io.kubernetes:Pod"}
	PodName string `json:"podName,omitempty"`

	// podUID is the UID of the server's pod.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Pod UID"
	PodUID string `json:"podUID,omitempty"`

	// address is the IP address and port at which the proxies reach the game.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=259
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Address in the cluster"
	Address string `json:"address,omitempty"`

	// authentication is Game if the game in this server's pod authenticates players itself. Otherwise it
	// is unset.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Authentication"
	Authentication Authentication `json:"authentication,omitempty"`

	// game is the version of the game. It is unset until the agent has reported it. Older agents do not
	// report it.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Game"
	Game GameVersion `json:"game,omitzero"`

	// software is what is installed on the server.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Software"
	Software InstalledSoftware `json:"software,omitzero"`

	// players is the number of players on the server. It is unset while the count is unknown.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Players"
	Players *int32 `json:"players,omitempty"`

	// slots is the maximum number of players that the game accepts. It is unset while the number is
	// unknown.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Seats"
	Slots *int32 `json:"slots,omitempty"`

	// playableSlots is the number of slots that count as capacity, as set by a plugin. If unset,
	// the group's value applies.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Playable seats"
	PlayableSlots *int32 `json:"playableSlots,omitempty"`

	// joinsOpen is false while a plugin has closed the server to new players, for example during a
	// round. It is unset while the state is unknown.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Open for joins"
	JoinsOpen *bool `json:"joinsOpen,omitempty"`

	// labels are the labels that the server's plugins have published, such as its map. Like the player
	// count, they can be updated with a delay.
	//
	// +optional
	// +kubebuilder:validation:MinProperties=1
	// +kubebuilder:validation:MaxProperties=8
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Published labels"
	Labels map[string]string `json:"labels,omitempty"`

	// roundEndedAt is the time at which a plugin reported the end of the round. After that, an exit
	// with code 0 is not a failure, even if the server was ready only briefly. It is unset if no
	// round has ended, or if the plugin reopened the server.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Round ended"
	RoundEndedAt *metav1.Time `json:"roundEndedAt,omitempty"`

	// emptySince is the start of the current period without players. The period starts with the
	// first report of an empty server after the server became joinable or its last player left. It
	// is unset while the server has players or the count is unknown.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Empty since"
	EmptySince *metav1.Time `json:"emptySince,omitempty"`

	// servedAt is the time at which the first player joined this server.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="First player joined"
	ServedAt *metav1.Time `json:"servedAt,omitempty"`

	// registered is true while the proxies may send players to this server.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Registered with the proxies"
	Registered *bool `json:"registered,omitempty"`

	// wasRegistered is true if the server has ever been registered with the proxies. It is set just
	// before the first registration and is never cleared.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Was registered"
	WasRegistered *bool `json:"wasRegistered,omitempty"`

	// startedAt is the time from which the startup deadline is measured.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Started"
	StartedAt *metav1.Time `json:"startedAt,omitempty"`

	// readySince is the time at which this server last became ready.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Ready since"
	ReadySince *metav1.Time `json:"readySince,omitempty"`

	// drainStartedAt is the time at which the operator started to move players off this server.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Drain started"
	DrainStartedAt *metav1.Time `json:"drainStartedAt,omitempty"`

	// retiringSince is the time at which this server stopped accepting new players because it was
	// retired.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Retiring since"
	RetiringSince *metav1.Time `json:"retiringSince,omitempty"`

	// failedAt is the time at which this server failed.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Failed"
	FailedAt *metav1.Time `json:"failedAt,omitempty"`

	// readinessLosses is the number of times that this server has lost readiness. It is reset after
	// the server has been ready for ten minutes.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Readiness losses"
	ReadinessLosses *int32 `json:"readinessLosses,omitempty"`

	// readyRestartCount is the restart count of the game's container when the game was last ready. The
	// operator uses it to distinguish a crash from a failed restart. It is unset until a restarted game
	// has become ready.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Restarts when last ready"
	ReadyRestartCount int32 `json:"readyRestartCount,omitempty"`

	// lastRun describes the game's latest failed start, crash, freeze or intended stop, or a loss of
	// readiness that made the server fail. It is kept when the game restarts.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Last run"
	LastRun GameRun `json:"lastRun,omitzero"`

	// disk describes the file system that holds a persistent world. It is unset until the agent has
	// reported it. Older agents do not report it.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Disk"
	Disk DiskUsage `json:"disk,omitzero"`

	// content describes a persistent world. It is unset until the agent has reported it.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Content of the world"
	Content WorldContent `json:"content,omitzero"`

	// tickRate describes how fast the game runs. It is unset while the game or its agent does not
	// answer. Like the player count, it can be updated with a delay.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Tick rate"
	TickRate TickRate `json:"tickRate,omitzero"`

	// upgradeProgressAt is the time at which a world upgrade last made progress. It is unset unless
	// the game is upgrading its world.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Last progress of the world upgrade"
	UpgradeProgressAt *metav1.Time `json:"upgradeProgressAt,omitempty"`

	// storageResizePending is true if the server must restart to complete the expansion of its
	// claim.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Storage resize pending"
	StorageResizePending *bool `json:"storageResizePending,omitempty"`

	// storageResizeError is the error from the attempt to expand the server's claim.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Storage resize error"
	StorageResizeError string `json:"storageResizeError,omitempty"`

	// drainTimeoutSeconds is the last observed value of the group's drain.timeoutSeconds. It
	// applies after the group is deleted.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Drain timeout in seconds"
	DrainTimeoutSeconds int32 `json:"drainTimeoutSeconds,omitempty"`

	// failedRetentionSeconds is the last observed value of the group's failedRetentionSeconds. It
	// applies after the group is deleted.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Retention after failure in seconds"
	FailedRetentionSeconds *int32 `json:"failedRetentionSeconds,omitempty"`
}

// Server is a single Minecraft server of a ServerGroup. The operator creates it. Deleting a Server
// moves its players to other servers, and the group creates a replacement if needed.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=mcsrv,categories=minecraft
// +kubebuilder:printcolumn:name="Group",type=string,JSONPath=`.spec.groupRef.name`
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Players",type=integer,JSONPath=`.status.players`
// +kubebuilder:printcolumn:name="Slots",type=integer,JSONPath=`.status.slots`
// +kubebuilder:printcolumn:name="Registered",type=boolean,JSONPath=`.status.registered`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +operator-sdk:csv:customresourcedefinitions:displayName="Server",resources={{Pod,v1,""},{PersistentVolumeClaim,v1,""}}
type Server struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	//
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`

	// spec is the desired state of the Server. Only the operator writes it.
	//
	// +required
	Spec ServerSpec `json:"spec,omitzero"`

	// status is the observed state of the Server.
	//
	// +optional
	Status ServerStatus `json:"status,omitzero"`
}

// ServerList is a list of Servers.
//
// +kubebuilder:object:root=true
type ServerList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []Server `json:"items"`
}
