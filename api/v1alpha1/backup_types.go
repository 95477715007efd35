// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// AnnotationOriginalUID on a Backup holds the UID that the Backup had when the operator first saw it.
// A copy of the object has another UID, and does not run. Only the operator writes it.
const AnnotationOriginalUID = GroupName + "/original-uid"

// RunPhase summarizes the conditions of a Backup or a Restore.
//
// +kubebuilder:validation:Enum=Pending;Running;Succeeded;Failed
type RunPhase string

const (
	// RunPending means that the run has not started. The condition Succeeded explains the wait.
	RunPending RunPhase = "Pending"
	// RunRunning means that the pod of the run is working.
	RunRunning RunPhase = "Running"
	// RunSucceeded means that the run is complete. This phase is final.
	RunSucceeded RunPhase = "Succeeded"
	// RunFailed means that the run has failed. This phase is final.
	RunFailed RunPhase = "Failed"
)

// Ended reports whether the phase is final.
func (p RunPhase) Ended() bool { return p == RunSucceeded || p == RunFailed }

// BackupSpec defines which world is backed up.
//
// +kubebuilder:validation:XValidation:rule="has(self.ordinal) != has(self.claimName)",message="set either ordinal or claimName"
type BackupSpec struct {
	// groupRef names the Persistent ServerGroup of the world. The group does not have to exist if
	// claimName and repository are set.
	//
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Group"
	GroupRef GroupReference `json:"groupRef,omitzero"`

	// ordinal is the number of the world to back up. Its server may be running or stopped.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=999
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Ordinal"
	Ordinal *int32 `json:"ordinal,omitempty"`

	// claimName selects the world on this claim, for example an orphaned claim. The claim must belong
	// to the group.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="claimName must be the name of a PersistentVolumeClaim: lower case letters, digits, dashes and dots"
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Claim"
	ClaimName string `json:"claimName,omitempty"`

	// repository is the restic repository. Defaults to the group's backup.repository.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Repository"
	Repository BackupRepository `json:"repository,omitzero"`

	// keepAs is a name for the snapshot. Retention never removes a snapshot that has a name.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^[a-zA-Z0-9][a-zA-Z0-9._-]*$`
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Keep as"
	KeepAs string `json:"keepAs,omitempty"`
}

// BackupStatus is the observed state of a Backup.
//
// +kubebuilder:validation:MinProperties=1
type BackupStatus struct {
	// conditions describe the state of the backup. Succeeded is Unknown until the backup has ended.
	// Its message explains each wait and each failure.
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

	// phase summarizes the conditions as Pending, Running, Succeeded or Failed.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Phase"
	Phase RunPhase `json:"phase,omitempty"`

	// blockedSince is when the backup became unable to create its pod. If it is still blocked 15 minutes
	// later, it fails. Waiting in the queue does not count as blocked.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Blocked since"
	BlockedSince *metav1.Time `json:"blockedSince,omitempty"`

	// podName is the name of the pod of the backup. The pod is deleted when the backup has ended.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Pod"
	PodName string `json:"podName,omitempty"`

	// startedAt is the time at which the pod of the backup was created.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Started"
	StartedAt *metav1.Time `json:"startedAt,omitempty"`

	// completedAt is the time at which the backup succeeded or failed.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Completed"
	CompletedAt *metav1.Time `json:"completedAt,omitempty"`

	// snapshotID is restic's ID of the snapshot.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Snapshot ID"
	SnapshotID string `json:"snapshotID,omitempty"`

	// snapshotTime is the time at which the snapshot was taken.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Snapshot time"
	SnapshotTime *metav1.Time `json:"snapshotTime,omitempty"`

	// software describes the server software that last ran the world in the snapshot, if known.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Software"
	Software WorldSoftware `json:"software,omitzero"`

	// content describes the world on the claim at the time of the backup.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Content of the world"
	Content WorldContent `json:"content,omitzero"`

	// earlierTerrainBytes is the size of the main world's terrain in the previous snapshot. It is set only
	// if that snapshot is of another claim, and has more than twice as much terrain.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Earlier terrain in bytes"
	EarlierTerrainBytes int64 `json:"earlierTerrainBytes,omitempty"`

	// sizeBytes is the total size of the snapshot's files.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Size in bytes"
	SizeBytes *int64 `json:"sizeBytes,omitempty"`

	// files is the number of files in the snapshot.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Files"
	Files *int64 `json:"files,omitempty"`

	// addedBytes is the amount of new data that the backup added to the repository.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Added bytes"
	AddedBytes *int64 `json:"addedBytes,omitempty"`

	// claimName is the claim that is backed up.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Backed-up claim"
	ClaimName string `json:"claimName,omitempty"`

	// repository identifies the repository by the name of its Secret, or as SECRET/CLAIM if the
	// repository is on a claim.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=507
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Used repository"
	Repository string `json:"repository,omitempty"`

	// repositoryID is restic's ID of the repository. It is set when the backup ends, if the repository
	// could be opened.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Repository ID"
	RepositoryID string `json:"repositoryID,omitempty"`
}

// Backup copies one world to a restic repository, once. Players stay connected. Deleting a Backup
// does not delete its snapshot.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=mcbackup,categories=minecraft
// +kubebuilder:printcolumn:name="Group",type=string,JSONPath=`.spec.groupRef.name`
// +kubebuilder:printcolumn:name="Claim",type=string,JSONPath=`.status.claimName`
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Succeeded")].reason`
// +kubebuilder:printcolumn:name="Bytes",type=integer,JSONPath=`.status.sizeBytes`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.size() <= 63",message="the name must have at most 63 characters"
// +operator-sdk:csv:customresourcedefinitions:displayName="Backup",resources={{Pod,v1,""}}
type Backup struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	//
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`

	// spec defines the backup. It is immutable.
	//
	// +required
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="spec is immutable; create another Backup"
	Spec BackupSpec `json:"spec,omitzero"`

	// status is the observed state of the Backup.
	//
	// +optional
	Status BackupStatus `json:"status,omitzero"`
}

// BackupList is a list of Backups.
//
// +kubebuilder:object:root=true
type BackupList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []Backup `json:"items"`
}
