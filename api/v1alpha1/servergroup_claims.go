// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// LabelWorldOf on a PersistentVolumeClaim names the only ServerGroup whose servers may keep a world
// on it. Users set it. A claim that is named <group>-<ordinal>-data and lacks the label belongs to
// the group in its name.
const LabelWorldOf = GroupName + "/world-of"

// ExistingClaim assigns an existing PersistentVolumeClaim to one ordinal of a Persistent group.
type ExistingClaim struct {
	// ordinal is the number of the server that mounts the claim. If replicas does not include this
	// ordinal yet, the entry takes effect when you raise replicas.
	//
	// +required
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=999
	Ordinal *int32 `json:"ordinal,omitempty"`

	// name is the name of a claim in the group's namespace.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="name must be the name of a PersistentVolumeClaim: lower case letters, digits, dashes and dots"
	Name string `json:"name,omitempty"`

	// subPath is the directory on the volume that is mounted as server.dataDir. Kubernetes creates
	// it if it is missing. Defaults to the root of the volume.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="!self.matches('(^|/)[.]{0,2}(/|$)')",message="subPath must be a relative path such as servers/survival, without . or .. as a part and without a slash at either end"
	SubPath string `json:"subPath,omitempty"`
}
