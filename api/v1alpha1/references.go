// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// NetworkReference refers to the Network that an object belongs to.
type NetworkReference struct {
	// name is the name of a Network in the same namespace.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	Name string `json:"name,omitempty"`
}

// GroupReference refers to a ServerGroup.
type GroupReference struct {
	// name is the name of a ServerGroup in the same namespace.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	Name string `json:"name,omitempty"`
}

// LocalReference refers to a Secret, a ConfigMap or a PersistentVolumeClaim.
type LocalReference struct {
	// name is the name of an object in the same namespace.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name,omitempty"`
}

// KeyReference selects a key of a Secret or ConfigMap.
type KeyReference struct {
	// name is the name of a Secret or ConfigMap in the same namespace.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name,omitempty"`

	// key is the key to select. The pod does not start if the key is missing, unless it is optional.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Key string `json:"key,omitempty"`

	// optional leaves the variable unset if the object or the key does not exist. Defaults to false.
	//
	// +optional
	Optional *bool `json:"optional,omitempty"`
}
