// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// InstalledSoftware describes what a server runs. The name and the build are known only with the image
// itzg/minecraft-server, or one that is built on it.
//
// +kubebuilder:validation:MinProperties=1
type InstalledSoftware struct {
	// name is that of the server software or of the modpack, such as Paper.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	Name string `json:"name,omitempty"`

	// version is the Minecraft version.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Version string `json:"version,omitempty"`

	// build is the build of the server software, the version of the mod loader, or the ID of the
	// modpack's release.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Build string `json:"build,omitempty"`

	// installedAt is the time at which that build was installed.
	//
	// +optional
	InstalledAt *metav1.Time `json:"installedAt,omitempty"`

	// image is the game's image with the digest that its registry has given it. New pods run it. It is set
	// only in a group's status, and only if the node knows such a digest.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Image string `json:"image,omitempty"`

	// change describes the last change of a world's software, mods or plugins.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Change string `json:"change,omitempty"`

	// changedAt is the time of that change.
	//
	// +optional
	ChangedAt *metav1.Time `json:"changedAt,omitempty"`

	// updatedFor is the time of the last request for an update that has been handled.
	//
	// +optional
	UpdatedFor *metav1.Time `json:"updatedFor,omitempty"`

	// updateProblem says why that update has kept some or all of the installed software.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	UpdateProblem string `json:"updateProblem,omitempty"`

	// usedConfirmations are the last values of the confirm annotations that a world has used. They do not
	// work again.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=128
	UsedConfirmations []string `json:"usedConfirmations,omitempty"`

	// selection is a digest of the installer's arguments that have selected the build. Only the operator reads it.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Selection string `json:"selection,omitempty"`

	// specHash is a digest of the group's image and of the variables that select its software. It is set
	// only in a group's status, and only the operator reads it.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	SpecHash string `json:"specHash,omitempty"`
}
