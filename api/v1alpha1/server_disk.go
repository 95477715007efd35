// SPDX-License-Identifier: Apache-2.0

package v1alpha1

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
}
