// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AnnotationAcknowledgeLoss on a ServerGroup accepts the loss of worlds. Its value lists entries of
// status.integrity.losses, separated by commas. Each is ORDINAL@TIME, with the time in Unix seconds,
// so the annotation has no effect on a later loss.
const AnnotationAcknowledgeLoss = GroupName + "/acknowledge-loss"

// WorldIntegrity is what the operator remembers in order to notice the loss of a world.
type WorldIntegrity struct {
	// groupUID is the UID of the group that the other fields describe. A status that was copied from
	// another group, for example by a backup tool, is discarded.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	GroupUID string `json:"groupUID,omitempty"`

	// losses lists the worlds that were lost, until they are restored or their loss is acknowledged.
	// A loss at or above replicas is not an Error.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=1000
	Losses []WorldLoss `json:"losses,omitempty"`

	// records identifies the claim of each ordinal, and holds the size of its terrain. The entries are
	// packed, so that 1,000 worlds fit into one object. Only the operator reads them.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=1000
	// +kubebuilder:validation:items:MaxLength=256
	Records []string `json:"records,omitempty"`
}

// WorldLoss describes a world that was lost.
type WorldLoss struct {
	// ordinal is the number of the world.
	//
	// +required
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=999
	Ordinal *int32 `json:"ordinal,omitempty"`

	// reason is ClaimLost, WorldShrunk, WorldNotOnClaim or EarlierWorldExists. Later versions may add values.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Reason string `json:"reason,omitempty"`

	// time is when the loss was noticed.
	//
	// +required
	Time metav1.Time `json:"time,omitzero"` //nolint:kubeapilinter // The linter takes Time for an object, but it is a string.
}

// ID returns the entry of AnnotationAcknowledgeLoss that accepts this loss.
func (l WorldLoss) ID() string {
	if l.Ordinal == nil {
		return ""
	}
	return fmt.Sprintf("%d@%d", *l.Ordinal, l.Time.Unix())
}

// WorldContent is a measurement of the main world in a data directory.
type WorldContent struct {
	// terrainBytes is the size of the overworld's region files.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	TerrainBytes int64 `json:"terrainBytes,omitempty"`

	// folder is a digest of the name of the main world's folder.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	Folder string `json:"folder,omitempty"`

	// id identifies the data directory. A copy of the directory has the same ID.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	ID string `json:"id,omitempty"`

	// imported is true if kubectl spawnery files has replaced the main world, and has changed the ID.
	//
	// +optional
	Imported *bool `json:"imported,omitempty"`

	// edit identifies the last change of the terrain by kubectl spawnery files.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	Edit string `json:"edit,omitempty"`

	// editedBytes is the size of the terrain after that change.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	EditedBytes int64 `json:"editedBytes,omitempty"`
}
