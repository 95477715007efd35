// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import corev1 "k8s.io/api/core/v1"

// PullPolicy selects when a node pulls an image.
//
// +kubebuilder:validation:Enum=Always;IfNotPresent;Never
type PullPolicy string

const (
	// PullAlways asks the registry at each start of the container.
	PullAlways PullPolicy = "Always"
	// PullIfNotPresent pulls the image only if the node does not have it.
	PullIfNotPresent PullPolicy = "IfNotPresent"
	// PullNever uses only an image that the node already has.
	PullNever PullPolicy = "Never"
)

// Container is an init container or a sidecar of a server's pod. It runs as the game's user, with no
// capabilities, and has a ServiceAccount token only if the group sets serviceAccountName. Each field
// has the same meaning as in a pod spec.
type Container struct {
	// name is the name of the container. The names of the operator's containers, and names that
	// start with spawnery-, are rejected.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:XValidation:rule="!(self in ['install', 'template', 'prepare', 'agent', 'server']) && !self.startsWith('spawnery-')",message="the names install, template, prepare, agent, server and spawnery-* belong to the operator"
	Name string `json:"name,omitempty"`

	// image is the container image. It is pulled with the same pull secrets as the game image.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Image string `json:"image,omitempty"`

	// imagePullPolicy is Always, IfNotPresent or Never. If unset, Kubernetes chooses by the image's
	// tag.
	//
	// +optional
	ImagePullPolicy PullPolicy `json:"imagePullPolicy,omitempty"`

	// command replaces the image's entrypoint. $(NAME) is replaced with the value of a variable.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=16384
	Command []string `json:"command,omitempty"`

	// args replaces the image's arguments. $(NAME) is replaced with the value of a variable.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=16384
	Args []string `json:"args,omitempty"`

	// workingDir is the absolute path of the working directory. Defaults to that of the image.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:Pattern=`^/`
	WorkingDir string `json:"workingDir,omitempty"`

	// env lists environment variables. They can refer to SPAWNERY_NETWORK, SPAWNERY_GROUP,
	// SPAWNERY_SERVER and, in a Persistent group, SPAWNERY_ORDINAL, which the operator sets.
	//
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	Env []ContainerEnvVar `json:"env,omitempty"`

	// envFrom lists Secrets and ConfigMaps whose keys become environment variables.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	EnvFrom []EnvFromSource `json:"envFrom,omitempty"`

	// volumeMounts lists the volumes to mount. The volume named data holds the server's data
	// directory, which contains the forwarding secret.
	//
	// +optional
	// +listType=map
	// +listMapKey=mountPath
	// +kubebuilder:validation:MaxItems=32
	VolumeMounts []VolumeMount `json:"volumeMounts,omitempty"`

	// resources are the compute resources of the container. The Network's defaults do not apply.
	//
	// +optional
	// +kubebuilder:validation:XValidation:rule="!has(self.claims)",message="claims are not allowed: the pod has no resource claims"
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`
}

// ContainerEnvVar is an environment variable of an init container or a sidecar.
//
// +kubebuilder:validation:XValidation:rule="!self.name.startsWith('SPAWNERY_')",message="names beginning SPAWNERY_ belong to the operator"
// +kubebuilder:validation:XValidation:rule="!(has(self.value) && has(self.valueFrom))",message="value and valueFrom exclude each other"
type ContainerEnvVar struct {
	// name is the name of the variable. Names that start with SPAWNERY_ are rejected.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:Pattern=`^[A-Za-z_][A-Za-z0-9_.-]*$`
	Name string `json:"name,omitempty"`

	// value is the value of the variable. Defaults to the empty string.
	//
	// +optional
	// +kubebuilder:validation:MinLength=0
	// +kubebuilder:validation:MaxLength=4096
	Value *string `json:"value,omitempty"`

	// valueFrom reads the value from a Secret or a ConfigMap when the container starts.
	//
	// +optional
	ValueFrom *EnvVarSource `json:"valueFrom,omitempty"`

	// fieldRef reads the value from a field of the pod. Set it instead of value and valueFrom.
	//
	// +optional
	FieldRef FieldReference `json:"fieldRef,omitzero"`
}

// EnvFromSource turns all keys of a Secret or a ConfigMap into environment variables.
//
// +kubebuilder:validation:ExactlyOneOf=secretRef;configMapRef
type EnvFromSource struct {
	// prefix is put before each key to form the variable's name.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[A-Za-z_][A-Za-z0-9_.-]*$`
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('SPAWNERY_')",message="names beginning SPAWNERY_ belong to the operator"
	Prefix string `json:"prefix,omitempty"`

	// secretRef names a Secret.
	//
	// +optional
	SecretRef OptionalReference `json:"secretRef,omitzero"`

	// configMapRef names a ConfigMap.
	//
	// +optional
	ConfigMapRef OptionalReference `json:"configMapRef,omitzero"`
}

// OptionalReference refers to a Secret or a ConfigMap that may be allowed to be missing.
type OptionalReference struct {
	// name is the name of an object in the same namespace.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name,omitempty"`

	// optional lets the pod start if the object does not exist. Defaults to false.
	//
	// +optional
	Optional *bool `json:"optional,omitempty"`
}
