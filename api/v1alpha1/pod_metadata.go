// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// LabelValue is the value of a label.
//
// +kubebuilder:validation:MaxLength=63
// +kubebuilder:validation:Pattern=`^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$`
type LabelValue string

// PodMetadata holds labels and annotations for the pods of a group.
type PodMetadata struct {
	// labels are added to each pod. Keys in the domain spawnery.cloud are rejected.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))",message="the key of a label must be a qualified name, such as example.org/team"
	// +kubebuilder:validation:XValidation:rule="!self.exists(key, key.matches('^([^/]*[.])?spawnery[.]cloud/'))",message="labels of spawnery.cloud belong to the operator"
	Labels map[string]LabelValue `json:"labels,omitempty"`

	// annotations are added to each pod. Keys in the domain spawnery.cloud are rejected. Annotations
	// that select an AppArmor or seccomp profile, or that the operator uses to protect players from node
	// autoscalers, are also rejected.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$') && self[key].size() <= 4096)",message="an annotation has a qualified name as its key, and a value of at most 4096 characters"
	// +kubebuilder:validation:XValidation:rule="!self.exists(key, key.matches('^([^/]*[.])?spawnery[.]cloud/'))",message="annotations of spawnery.cloud belong to the operator"
	// +kubebuilder:validation:XValidation:rule="!('cluster-autoscaler.kubernetes.io/safe-to-evict' in self) && !('karpenter.sh/do-not-disrupt' in self)",message="cluster-autoscaler.kubernetes.io/safe-to-evict and karpenter.sh/do-not-disrupt belong to the operator, which sets them while a pod has players"
	// +kubebuilder:validation:XValidation:rule="!self.exists(key, key.matches('^[^/]*[.]security[.](alpha|beta)[.]kubernetes[.]io/'))",message="annotations must not select an AppArmor or seccomp profile"
	Annotations map[string]string `json:"annotations,omitempty"`
}

// StoragePods holds the settings of the short-lived pods that work on worlds and their backups.
type StoragePods struct {
	PodMetadata `json:",inline"`

	// priorityClassName is the name of the pods' PriorityClass. Set preemptionPolicy: Never in that
	// class. Otherwise these pods can preempt servers and proxies of a lower priority. If unset, the
	// cluster's default applies.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="priorityClassName must be the name of a PriorityClass: lower case letters, digits, dashes and dots"
	PriorityClassName string `json:"priorityClassName,omitempty"`
}
