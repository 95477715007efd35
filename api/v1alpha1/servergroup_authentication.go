// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// Authentication selects which program logs players in.
//
// +kubebuilder:validation:Enum=Proxy;Game
type Authentication string

const (
	// AuthenticationProxy means that a proxy logs players in, and can move them between servers.
	AuthenticationProxy Authentication = "Proxy"
	// AuthenticationGame means that the game logs its players in. A proxy only copies their bytes.
	AuthenticationGame Authentication = "Game"
)

// IdentitySource says from where a game has its players' UUIDs.
//
// +kubebuilder:validation:Enum=Forwarding;Name;Game;OfflineNetwork
type IdentitySource string

const (
	// IdentityFromForwarding means that a proxy has sent the UUIDs of the players' accounts.
	IdentityFromForwarding IdentitySource = "Forwarding"
	// IdentityFromName means that the game has derived the UUIDs from the names, for lack of forwarding.
	IdentityFromName IdentitySource = "Name"
	// IdentityFromGame means that the game has asked the session server for the UUIDs.
	IdentityFromGame IdentitySource = "Game"
	// IdentityFromOfflineNetwork means that the UUIDs come from the names with every setting.
	IdentityFromOfflineNetwork IdentitySource = "OfflineNetwork"
)

// ServerExpose defines a Service through which players reach a world without a proxy.
//
// +kubebuilder:validation:XValidation:rule="self.type != 'ClusterIP' || !(has(self.externalTrafficPolicy) || has(self.nodePort) || has(self.ports) && self.ports.exists(port, has(port.nodePort)))",message="externalTrafficPolicy and nodePort are only allowed with type NodePort or LoadBalancer"
type ServerExpose struct {
	// type is ClusterIP, NodePort or LoadBalancer.
	//
	// +required
	Type ServiceType `json:"type,omitempty"`

	// port is the Service's port for the game. Defaults to 25565.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`

	// nodePort is the game's port on every node. If unset, the cluster chooses one.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	NodePort int32 `json:"nodePort,omitempty"`

	// ports selects entries of the group's ports to expose at the game's address, such as those of
	// Geyser or voice chat. Each entry must set "from: Anywhere".
	//
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	Ports []ServicePort `json:"ports,omitempty"`

	// annotations are added to the Service.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$') && self[key].size() <= 1024)",message="an annotation has a qualified name as its key, and a value of at most 1024 characters"
	// +kubebuilder:validation:XValidation:rule="!self.exists(key, key.matches('^([^/]*[.])?spawnery[.]cloud/'))",message="annotations of spawnery.cloud belong to the operator"
	Annotations map[string]string `json:"annotations,omitempty"`

	// externalTrafficPolicy is Local, which preserves the players' IP addresses, or Cluster. Defaults
	// to Local.
	//
	// +optional
	ExternalTrafficPolicy TrafficPolicy `json:"externalTrafficPolicy,omitempty"`

	// loadBalancerClass selects the load balancer implementation for the type LoadBalancer. Kubernetes
	// cannot change the class of an existing load balancer. If unset, the cluster's default is used.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=317
	// +kubebuilder:validation:Pattern=`^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$`
	LoadBalancerClass string `json:"loadBalancerClass,omitempty"`

	// confirmBypass confirms that players who connect directly bypass all JoinRules, cannot wake a
	// sleeping world, and can use any name in offline mode. Unless it is true, the Service does not
	// route traffic while the allowlist is on, the group sets sleep, or the Network is in offline mode.
	//
	// +optional
	ConfirmBypass *bool `json:"confirmBypass,omitempty"`
}

// GameAuthenticates reports whether the spec lets the game log its players in. The operator may hold or
// refuse that setting.
func (g *ServerGroup) GameAuthenticates() bool {
	return g.Spec.Server.Authentication == AuthenticationGame
}

// GameAuthenticates reports whether the game in the server's pod logs its players in.
func (s *Server) GameAuthenticates() bool { return s.Status.Authentication == AuthenticationGame }
