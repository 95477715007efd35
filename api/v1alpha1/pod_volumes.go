// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import "k8s.io/apimachinery/pkg/api/resource"

// DataVolume is the name of the volume that holds a server's data directory. A VolumeMount can
// refer to it.
const DataVolume = "data"

// Volume is an additional volume of a server's pod. Each field has the same meaning as in a pod
// spec.
//
// +kubebuilder:validation:ExactlyOneOf=emptyDir;persistentVolumeClaim;secret;configMap
type Volume struct {
	// name is the name of the volume. The names of the operator's volumes, and names that start
	// with spawnery-, are rejected.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:XValidation:rule="!self.matches('^(data|tmp|spawnery-.*|(mount|layer|overlay)-[0-9]+)$')",message="the names data, tmp, spawnery-*, mount-N, layer-N and overlay-N belong to the operator"
	Name string `json:"name,omitempty"`

	// emptyDir is a directory that starts empty and is deleted with the pod.
	//
	// +optional
	EmptyDir *EmptyDirVolume `json:"emptyDir,omitempty"`

	// persistentVolumeClaim is an existing claim, which all servers of the group share. The operator
	// never creates, changes or deletes it. It must not hold a world of the group.
	//
	// +optional
	PersistentVolumeClaim ClaimVolume `json:"persistentVolumeClaim,omitzero"`

	// secret is a Secret, with one read-only file for each key.
	//
	// +optional
	Secret SecretVolume `json:"secret,omitzero"`

	// configMap is a ConfigMap, with one read-only file for each key.
	//
	// +optional
	ConfigMap OptionalReference `json:"configMap,omitzero"`
}

// StorageMedium selects where an emptyDir volume is stored.
//
// +kubebuilder:validation:Enum=Memory
type StorageMedium string

// MediumMemory stores the files in memory. They count towards the memory limit of the container
// that writes them.
const MediumMemory StorageMedium = "Memory"

// EmptyDirVolume is a directory that lives as long as its pod.
type EmptyDirVolume struct {
	// medium is Memory for a volume in memory. If unset, the node's disk is used.
	//
	// +optional
	Medium StorageMedium `json:"medium,omitempty"`

	// sizeLimit is the maximum size of the volume. The kubelet evicts a pod that exceeds it on disk,
	// which disconnects its players. If unset, there is no limit.
	//
	// +optional
	SizeLimit *resource.Quantity `json:"sizeLimit,omitempty"`
}

// ClaimVolume refers to a PersistentVolumeClaim.
type ClaimVolume struct {
	// claimName is the name of a claim in the same namespace. It must be mountable on every node
	// that runs the group.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	ClaimName string `json:"claimName,omitempty"`

	// readOnly makes all mounts of the volume read-only. Defaults to false.
	//
	// +optional
	ReadOnly *bool `json:"readOnly,omitempty"`
}

// SecretVolume refers to a Secret.
type SecretVolume struct {
	// secretName is the name of a Secret in the same namespace.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	SecretName string `json:"secretName,omitempty"`

	// optional lets the pod start if the Secret does not exist. Defaults to false.
	//
	// +optional
	Optional *bool `json:"optional,omitempty"`
}

// VolumeMount mounts a volume in a container. Each field has the same meaning as in a pod spec.
//
// +kubebuilder:validation:AtMostOneOf=subPath;subPathExpr
type VolumeMount struct {
	// name is the name of an entry in the group's volumes, or data for the server's data directory.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name,omitempty"`

	// mountPath is the absolute path of the mount in the container.
	//
	// +required
	// +kubebuilder:validation:MinLength=2
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:Pattern=`^(/[^/:]+)+$`
	// +kubebuilder:validation:XValidation:rule="self != '/spawnery' && !self.startsWith('/spawnery/')",message="/spawnery and everything below it belongs to the operator"
	// +kubebuilder:validation:XValidation:rule="!self.matches('/[.][.]?(/|$)')",message="mountPath must not contain . or .. as a part"
	MountPath string `json:"mountPath,omitempty"`

	// subPath is the relative path of the file or directory in the volume to mount. Defaults to the
	// volume's root.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule="!self.matches('^/|(^|/)[.][.](/|$)')",message="subPath must be a relative path without .. as a part"
	SubPath string `json:"subPath,omitempty"`

	// subPathExpr is like subPath, but $(NAME) is replaced with the value of a variable. Use
	// $(SPAWNERY_SERVER) to give each server its own directory on a shared claim.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule="!self.matches('^/|(^|/)[.][.](/|$)')",message="subPathExpr must be a relative path without .. as a part"
	SubPathExpr string `json:"subPathExpr,omitempty"`

	// readOnly mounts the volume read-only. Defaults to false.
	//
	// +optional
	ReadOnly *bool `json:"readOnly,omitempty"`
}
