// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// LabelRestoring on a PersistentVolumeClaim names the Restore that has not finished filling it. No
	// server starts on such a claim. The operator removes the label when the files are verified.
	LabelRestoring = GroupName + "/restoring"
	// AnnotationRestoreUID on a PersistentVolumeClaim holds the UID of the Restore that created it.
	AnnotationRestoreUID = GroupName + "/restore-uid"
	// AnnotationRecovering on a ServerGroup, with any value, keeps it from creating or assigning a new
	// world. kubectl spawnery recover sets it until the group's worlds are restored.
	AnnotationRecovering = GroupName + "/recovering"
)

// RestoreSource selects a snapshot in a repository.
//
// +kubebuilder:validation:MinProperties=1
// +kubebuilder:validation:XValidation:rule="has(self.snapshotID) != has(self.ordinal)",message="set either snapshotID or ordinal"
// +kubebuilder:validation:XValidation:rule="!has(self.snapshotID) || !(has(self.before) || has(self.group) || has(self.__namespace__))",message="before, group and namespace are only allowed with ordinal"
type RestoreSource struct {
	// snapshotID is restic's ID of the snapshot, or at least its first eight characters.
	//
	// +optional
	// +kubebuilder:validation:MinLength=8
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[0-9a-f]+$`
	SnapshotID string `json:"snapshotID,omitempty"`

	// ordinal selects the newest snapshot of the world of this ordinal.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=999
	Ordinal *int32 `json:"ordinal,omitempty"`

	// title is the title of a private world. A snapshot that has a title is restored only if this field
	// matches. The new claim gets the same title. If the ordinal has no snapshot with the title, the
	// other ordinals are searched.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^[a-z0-9_][a-z0-9_-]*$`
	Title string `json:"title,omitempty"`

	// before ignores snapshots that are newer than this time.
	//
	// +optional
	Before *metav1.Time `json:"before,omitempty"`

	// group is the group in which the snapshot was made. Defaults to groupRef.name.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	Group string `json:"group,omitempty"`

	// namespace is the namespace in which the snapshot was made. Defaults to the Restore's namespace.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Namespace string `json:"namespace,omitempty"`
}

// RestoreSpec defines which snapshot is restored, and to which new claim.
type RestoreSpec struct {
	// groupRef names the ServerGroup that may use the new claim. The group does not have to exist if
	// repository and size are set.
	//
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Group"
	GroupRef GroupReference `json:"groupRef,omitzero"`

	// source selects the snapshot.
	//
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Source"
	Source RestoreSource `json:"source,omitzero"`

	// repository is the restic repository. Defaults to the group's backup.repository.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Repository"
	Repository BackupRepository `json:"repository,omitzero"`

	// claimName is the name of the new claim. The claim must not exist yet. Suffixes such as -0-data are
	// reserved for the default claims of ordinals. Defaults to the name of the Restore.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="claimName must be the name of a PersistentVolumeClaim: lower case letters, digits, dashes and dots"
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="New claim"
	ClaimName string `json:"claimName,omitempty"`

	// size is the size of the new claim. Defaults to the group's storage.size.
	//
	// +optional
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).isGreaterThan(quantity('0'))",message="size must be greater than zero"
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Size"
	Size *resource.Quantity `json:"size,omitempty"`

	// storageClassName names the StorageClass of the new claim. Defaults to the group's
	// storage.storageClassName.
	//
	// +optional
	// +kubebuilder:validation:MinLength=0
	// +kubebuilder:validation:MaxLength=253
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Storage class"
	StorageClassName *string `json:"storageClassName,omitempty"`

	// drill makes this Restore test the snapshot without restoring it. A drill reads the whole snapshot,
	// compares it with what the backup recorded, and checks that it fits into spec.size. A drill does
	// not create a claim, so claimName and storageClassName have no effect. Defaults to false.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Drill"
	Drill *bool `json:"drill,omitempty"`

	// targetOrdinal is the ordinal that will use the restored world. Without claimName, the new claim is
	// that ordinal's default claim, such as survival-0-data, which needs no entry in
	// storage.existingClaims. That claim must not exist.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=999
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Target ordinal"
	TargetOrdinal *int32 `json:"targetOrdinal,omitempty"`

	// listWorlds makes this Restore only list the source group's worlds in status.worlds, starting at
	// source.ordinal. The Restore runs as a drill, but does not read the files in any snapshot. Defaults
	// to false.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="List worlds"
	ListWorlds *bool `json:"listWorlds,omitempty"`

	// paths makes this Restore a drill that reads only these files, and sends them to "kubectl spawnery
	// restore --file". The paths are relative to the data directory. The Restore fails if no client
	// fetches the files.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=1024
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Single files"
	Paths []string `json:"paths,omitempty"`

	// stage makes this Restore write the snapshot to a folder in replaced-worlds on the existing claim of
	// targetOrdinal, while the game keeps running. "kubectl spawnery restore --restart" then swaps that
	// folder with the world. It has no effect on a drill. Defaults to false.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Stage"
	Stage *bool `json:"stage,omitempty"`
}

// StoredWorld is the newest snapshot of an ordinal in a repository.
type StoredWorld struct {
	// ordinal is the number of the world.
	//
	// +required
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=999
	Ordinal *int32 `json:"ordinal,omitempty"`

	// snapshotID is a prefix of restic's ID of the snapshot.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	SnapshotID string `json:"snapshotID,omitempty"`

	// title is the title of a private world.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	Title string `json:"title,omitempty"`

	// players are the members of a private world at the time of the snapshot. They are unset if the world
	// had no assignment, or if the snapshot does not record them.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=36
	Players []string `json:"players,omitempty"`
}

// RestoreStatus is the observed state of a Restore.
//
// +kubebuilder:validation:MinProperties=1
type RestoreStatus struct {
	// conditions describe the state of the restore. Succeeded is Unknown until the restore has ended.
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

	// blockedSince is when the restore became unable to create its pod. If it is still blocked 15
	// minutes later, it fails. Waiting in the queue does not count as blocked.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Blocked since"
	BlockedSince *metav1.Time `json:"blockedSince,omitempty"`

	// podName is the name of the pod of the restore. The pod is deleted when the restore has ended.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Pod"
	PodName string `json:"podName,omitempty"`

	// startedAt is the time at which the pod of the restore was created.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Started"
	StartedAt *metav1.Time `json:"startedAt,omitempty"`

	// completedAt is the time at which the restore succeeded or failed.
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

	// software describes the server software that last ran the world in the snapshot, if known. With
	// spec.listWorlds, it refers to the group's newest snapshot.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Software"
	Software WorldSoftware `json:"software,omitzero"`

	// joinRulesOrigin identifies the network whose JoinRules are stored with the snapshot. It is unset if
	// there are none. With spec.listWorlds, this field and snapshotID refer to the group's newest snapshot.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Origin of the join rules"
	JoinRulesOrigin string `json:"joinRulesOrigin,omitempty"`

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

	// claimName is the claim that was created. With spec.stage, it is the claim of the world.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Created claim"
	ClaimName string `json:"claimName,omitempty"`

	// repository identifies the repository by the name of its Secret, or as SECRET/CLAIM if the
	// repository is on a claim.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=507
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Used repository"
	Repository string `json:"repository,omitempty"`

	// repositoryID is restic's ID of the repository. It is set when the restore ends, if the repository
	// could be opened.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Repository ID"
	RepositoryID string `json:"repositoryID,omitempty"`

	// warning explains why a successful Restore may have used the wrong snapshot, for example because an
	// older snapshot is much larger. The Succeeded condition includes this warning.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=2048
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Warning"
	Warning string `json:"warning,omitempty"`

	// worlds is the result of spec.listWorlds, lowest ordinal first. A long list is truncated. To get
	// the rest, repeat the Restore with the next ordinal in source.ordinal until the result is empty.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=100
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Listed worlds"
	Worlds []StoredWorld `json:"worlds,omitempty"`
}

// Restore fills a new PersistentVolumeClaim from a snapshot and verifies the files. It never
// overwrites a world. To use the restored world, name the claim in the group's
// storage.existingClaims. Deleting a Restore does not delete the claim. With spec.drill, it only
// tests the snapshot, and creates no claim.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=mcrestore,categories=minecraft
// +kubebuilder:printcolumn:name="Group",type=string,JSONPath=`.spec.groupRef.name`
// +kubebuilder:printcolumn:name="Drill",type=boolean,JSONPath=`.spec.drill`
// +kubebuilder:printcolumn:name="Claim",type=string,JSONPath=`.status.claimName`
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Succeeded")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.size() <= 63",message="the name must have at most 63 characters"
// +kubebuilder:validation:XValidation:rule="has(self.spec.claimName) ? !self.spec.claimName.matches('-[0-9]+-data$') : !self.metadata.name.matches('-[0-9]+-data$')",message="the new claim must not be named like <group>-<ordinal>-data, because a server creates that claim itself; set another spec.claimName and name it in the group's storage.existingClaims"
// +operator-sdk:csv:customresourcedefinitions:displayName="Restore",resources={{Pod,v1,""},{PersistentVolumeClaim,v1,""}}
type Restore struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	//
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`

	// spec defines the restore. It is immutable.
	//
	// +required
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="spec is immutable; create another Restore"
	Spec RestoreSpec `json:"spec,omitzero"`

	// status is the observed state of the Restore.
	//
	// +optional
	Status RestoreStatus `json:"status,omitzero"`
}

// IsDrill reports whether the Restore only reads the repository.
func (r *Restore) IsDrill() bool {
	return r.Spec.Drill != nil && *r.Spec.Drill || r.ListsWorlds() || r.FetchesFiles()
}

// Stages reports whether the Restore writes to a folder on the claim of a world.
func (r *Restore) Stages() bool { return r.Spec.Stage != nil && *r.Spec.Stage && !r.IsDrill() }

// FetchesFiles reports whether the Restore only hands single files to a client.
func (r *Restore) FetchesFiles() bool { return len(r.Spec.Paths) > 0 }

// ListsWorlds reports whether the Restore only lists the worlds in the repository.
func (r *Restore) ListsWorlds() bool { return r.Spec.ListWorlds != nil && *r.Spec.ListWorlds }

// RestoreList is a list of Restores.
//
// +kubebuilder:object:root=true
type RestoreList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []Restore `json:"items"`
}
