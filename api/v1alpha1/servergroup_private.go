// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// DefaultPrivateSleepSeconds is the sleep.afterSeconds of a group with private worlds and without spec.sleep.
const DefaultPrivateSleepSeconds = 300

// PrivateWorlds makes a Persistent group a pool of worlds. A world runs only while it has a
// WorldAssignment and is visited, and admits only the players of that assignment.
type PrivateWorlds struct {
	// maxAwake is the maximum number of worlds that may run at the same time. At this limit, a player
	// whose world is asleep waits until another world stops. Lowering the limit does not stop running
	// worlds.
	//
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	MaxAwake int32 `json:"maxAwake,omitempty"`

	// assignedBy names the ServerGroups whose plugins may assign worlds. If unset, plugins cannot assign
	// worlds.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=40
	AssignedBy []string `json:"assignedBy,omitempty"`
}

// HasPrivateWorlds reports whether the group is Persistent and has spec.privateWorlds.
func (g *ServerGroup) HasPrivateWorlds() bool {
	return !g.IsEphemeral() && g.Spec.PrivateWorlds.MaxAwake > 0
}
