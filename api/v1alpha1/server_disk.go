// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// DiskNearlyFullPercent is the use of a world's disk from which its group warns.
const DiskNearlyFullPercent = 90

// DiskUsage describes how full the file system of a world is.
type DiskUsage struct {
	// usedPercent is the used share of the file system's space or of its inodes, whichever is higher,
	// rounded up. It is updated when it changes by at least 5 percentage points, and on every increase
	// to a value of 90 or more.
	//
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	UsedPercent int32 `json:"usedPercent,omitempty"`

	// shared is true if the file system is more than twice as large as the claim. The volume is then
	// probably a directory on a larger disk, and usedPercent describes that whole disk.
	//
	// +optional
	Shared *bool `json:"shared,omitempty"`

	// lacksRoomForCopy is true if a copy of the worlds would not fit. A change of the software that needs
	// one is then held.
	//
	// +optional
	LacksRoomForCopy *bool `json:"lacksRoomForCopy,omitempty"`

	// unused is true if the game runs, and has written nothing to the claim.
	//
	// +optional
	Unused *bool `json:"unused,omitempty"`

	// lostMods is a digest of the mods that have left the claim since the game started. It is set only
	// with lacksRoomForCopy, because the next start would then be held.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	LostMods string `json:"lostMods,omitempty"`

	// copies lists the largest folders of replaced-worlds, while space is short or a new copy would not fit.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Copies []WorldCopy `json:"copies,omitempty"`

	// removedCopies lists the expired copies that this server has removed.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	RemovedCopies []WorldCopy `json:"removedCopies,omitempty"`
}

// WorldCopy is a folder with worlds that an update, an import, a restore or a removal has kept.
type WorldCopy struct {
	// folder is its path in the data directory.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	Folder string `json:"folder,omitempty"`

	// bytes is the space that it takes.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	Bytes int64 `json:"bytes,omitempty"`

	// madeAt is when it was made.
	//
	// +optional
	MadeAt *metav1.Time `json:"madeAt,omitempty"`
}
