// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ExternalServerSpec defines where a server outside the cluster is, and who may join it. A change of
// address, forwarding or forwardingSecretRef moves its players to the fallback groups.
//
// +kubebuilder:validation:XValidation:rule="has(self.forwardingSecretRef) != (has(self.forwarding) && self.forwarding == 'None')",message="set either forwardingSecretRef, or forwarding: None for a server that accepts any name"
type ExternalServerSpec struct {
	// networkRef names the Network whose proxies send players to the server. It cannot be changed.
	//
	// +required
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="networkRef cannot be changed; create another ExternalServer"
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Network"
	NetworkRef NetworkReference `json:"networkRef,omitzero"`

	// address is the server's host and port, such as modded.example.org:25565 or [2001:db8::7]:25565. A
	// host name is resolved for each connection, without SRV records. Loopback and link-local addresses
	// are refused.
	//
	// +required
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=260
	// +kubebuilder:validation:XValidation:rule="self.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9.])?|[[][0-9a-f:.]+[]]):([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$')",message="address must be a host in lower case and a port, such as modded.example.org:25565"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^((.*[.])?localhost[.]?|(0|127|169[.]254)[.][0-9.]+|[[](::1?|fe[89ab][0-9a-f]:.*)[]]):[0-9]+$')",message="address must not be a loopback or link-local address; use one that the cluster's pods can reach"
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Address"
	Address string `json:"address,omitempty"`

	// maxPlayers is the number of seats. It must not exceed the server's own limit.
	//
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Maximum players"
	MaxPlayers int32 `json:"maxPlayers,omitempty"`

	// forwarding is Velocity or None. With None, the server accepts any player name from anyone who can
	// connect to it. Defaults to Velocity.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Forwarding"
	Forwarding Forwarding `json:"forwarding,omitempty"`

	// forwardingSecretRef names a Secret whose key "secret" holds this server's own forwarding secret.
	// It is required unless forwarding is None. Editing the Secret does not restart any pod.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Forwarding secret"
	ForwardingSecretRef LocalReference `json:"forwardingSecretRef,omitzero"`

	// displayName is the name that players see. Defaults to the object's name.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Display name"
	DisplayName string `json:"displayName,omitempty"`

	// joinPermission limits who may join. If unset, all players may join.
	//
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Join permission"
	JoinPermission JoinPermission `json:"joinPermission,omitzero"`
}

// ExternalServerStatus is the observed state of a server outside the cluster.
//
// +kubebuilder:validation:MinProperties=1
type ExternalServerStatus struct {
	// conditions describe the state of the server. Reachable and ForwardingActive explain why it is
	// not Ready.
	//
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Conditions",xDescriptors={"urn:alm:descriptor:io.kubernetes.conditions"}
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// observedGeneration is the generation of the spec that this status is based on.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Observed generation"
	ObservedGeneration *int64 `json:"observedGeneration,omitempty"`

	// players is the number of players on the server, including those who did not come through this
	// Network. It is unset while it is unknown.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Players"
	Players *int32 `json:"players,omitempty"`

	// podUID identifies the pod whose agent the conditions describe.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Pod UID"
	PodUID string `json:"podUID,omitempty"`
}

// ExternalServer is a game server outside the cluster. Routes and commands refer to it by name, like
// a ServerGroup. The operator runs a pod that assigns seats and relays the players' connections. The
// operator never starts or stops the game server.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=minecraft
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z0-9]([-a-z0-9]{0,38}[a-z0-9])?$')",message="the name must have at most 40 lower case letters, digits and dashes"
// +kubebuilder:printcolumn:name="Address",type=string,JSONPath=`.spec.address`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reachable",type=string,JSONPath=`.status.conditions[?(@.type=="Reachable")].reason`
// +kubebuilder:printcolumn:name="Forwarding",type=string,JSONPath=`.status.conditions[?(@.type=="ForwardingActive")].reason`
// +kubebuilder:printcolumn:name="Players",type=integer,JSONPath=`.status.players`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +operator-sdk:csv:customresourcedefinitions:displayName="External server",resources={{Pod,v1,""},{NetworkPolicy,v1,""}}
type ExternalServer struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	//
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`

	// spec defines the server.
	//
	// +required
	Spec ExternalServerSpec `json:"spec,omitzero"`

	// status is the observed state.
	//
	// +optional
	Status ExternalServerStatus `json:"status,omitzero"`
}

// ExternalServerList is a list of ExternalServers.
//
// +kubebuilder:object:root=true
type ExternalServerList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []ExternalServer `json:"items"`
}
