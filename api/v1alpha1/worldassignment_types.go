// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// AnnotationWorldTitle on a PersistentVolumeClaim holds the title of the private world on it. Only a
// WorldAssignment with the same title can use the claim. The operator sets it when it creates the claim.
const AnnotationWorldTitle = GroupName + "/world-title"

// WorldAssignmentSpec gives one world of a group to some players.
type WorldAssignmentSpec struct {
	// groupRef names a ServerGroup that has spec.privateWorlds.
	//
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Group"
	GroupRef GroupReference `json:"groupRef,omitzero"`

	// ordinal is the number of the world. It must be below the group's replicas.
	//
	// +required
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=999
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Ordinal"
	Ordinal *int32 `json:"ordinal,omitempty"`

	// title identifies the world within its group, on its claim and in its backups. Players and plugins
	// reach the world as GROUP/TITLE. It is immutable.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^[a-z0-9_][a-z0-9_-]*$`
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="title is immutable, because the world's claim and its backups have it too"
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Title"
	Title string `json:"title,omitempty"`

	// players lists who may join the world, by UUID or by name. Prefer UUIDs, because another player can
	// later take a name. A player who is removed stays in the world until they leave it.
	//
	// +required
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=36
	// +kubebuilder:validation:items:Pattern=`^([!-~]{1,16}|[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})$`
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Players"
	Players []string `json:"players,omitempty"`
}

// WorldAssignment gives one world of a ServerGroup to a player or a party. It must be named after
// the world, such as islands-17, so each world has at most one assignment. It has no status. The
// group's AssignmentsEnforced condition reports problems. Deleting the assignment stops the world
// and keeps the world's claim.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:categories=minecraft
// +kubebuilder:selectablefield:JSONPath=`.spec.groupRef.name`
// +kubebuilder:selectablefield:JSONPath=`.spec.title`
// +kubebuilder:printcolumn:name="Title",type=string,JSONPath=`.spec.title`
// +kubebuilder:printcolumn:name="Players",type=string,JSONPath=`.spec.players`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="self.metadata.name.startsWith(self.spec.groupRef.name + '-') && self.metadata.name.substring(self.spec.groupRef.name.size() + 1) == string(self.spec.ordinal)",message="the name must be GROUP-ORDINAL, such as islands-17"
// +operator-sdk:csv:customresourcedefinitions:displayName="World assignment",resources={{ServerGroup,v1alpha1,""}}
type WorldAssignment struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	//
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`

	// spec defines the world and its members.
	//
	// +required
	Spec WorldAssignmentSpec `json:"spec,omitzero"`
}

// WorldAssignmentList is a list of WorldAssignments.
//
// +kubebuilder:object:root=true
type WorldAssignmentList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []WorldAssignment `json:"items"`
}
