// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// WorldSoftware describes what last ran the world in a snapshot.
//
// +kubebuilder:validation:MinProperties=1
type WorldSoftware struct {
	// image is the game's image. If it is unset, the variables are unknown too.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Image string `json:"image,omitempty"`

	// version is the Minecraft version, such as 1.21.4.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Version string `json:"version,omitempty"`

	// variables are the entries of the group's env that selected the version, the server software and
	// the modpack. A value that may hold a secret is replaced with "hidden:" and a short hash.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=64
	Variables map[string]string `json:"variables,omitempty"`
}
