// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// DeferUpdate makes the servers of a Persistent group keep an old spec until a good moment.
type DeferUpdate struct {
	// until is Empty or Asleep. With Empty, a server is recreated when it has no players. With Asleep,
	// it keeps running, and gets the new spec when its world next wakes.
	//
	// +required
	Until UpdateMoment `json:"until,omitempty"`

	// maxDelaySeconds is how long a server may keep an old spec. It is then drained and recreated, even
	// if it has players. The players are warned in chat first. If unset, there is no limit.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=2592000
	MaxDelaySeconds int32 `json:"maxDelaySeconds,omitempty"`
}

// UpdateMoment selects when a server of a Persistent group gets a new spec.
//
// +kubebuilder:validation:Enum=Empty;Asleep
type UpdateMoment string

const (
	// UntilEmpty recreates a server when it has no players.
	UntilEmpty UpdateMoment = "Empty"
	// UntilAsleep lets a server run until its world sleeps.
	UntilAsleep UpdateMoment = "Asleep"
)
