// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// ServiceType selects from where a Service can be reached.
//
// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
type ServiceType string

const (
	// ServiceClusterIP gives the Service an address inside the cluster.
	ServiceClusterIP ServiceType = "ClusterIP"
	// ServiceNodePort also opens a port on every node.
	ServiceNodePort ServiceType = "NodePort"
	// ServiceLoadBalancer also requests a load balancer.
	ServiceLoadBalancer ServiceType = "LoadBalancer"
)

// ServerService defines a Service for additional ports of a group. It spreads connections over all
// ready pods of the group.
//
// +kubebuilder:validation:XValidation:rule="self.type != 'ClusterIP' || !(has(self.externalTrafficPolicy) || self.ports.exists(port, has(port.nodePort)))",message="externalTrafficPolicy and nodePort are only allowed with type NodePort or LoadBalancer"
type ServerService struct {
	// type is ClusterIP, NodePort or LoadBalancer. With NodePort or LoadBalancer, each port of the
	// Service must set "from: Anywhere" in the group's ports. Defaults to ClusterIP.
	//
	// +optional
	// +default="ClusterIP"
	Type ServiceType `json:"type,omitempty"`

	// ports selects the entries of the group's ports that the Service exposes.
	//
	// +required
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	Ports []ServicePort `json:"ports,omitempty"`

	// annotations are added to the Service, for example to configure a load balancer. Removing an
	// entry also removes it from the Service.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$') && self[key].size() <= 1024)",message="an annotation has a qualified name as its key, and a value of at most 1024 characters"
	// +kubebuilder:validation:XValidation:rule="!self.exists(key, key.matches('^([^/]*[.])?spawnery[.]cloud/'))",message="annotations of spawnery.cloud belong to the operator"
	Annotations map[string]string `json:"annotations,omitempty"`

	// externalTrafficPolicy is Local or Cluster. Local preserves the clients' IP addresses, but only
	// nodes that run a server of the group accept connections. It is not allowed with the type
	// ClusterIP. Defaults to Local.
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
}

// ServicePort is a port of a group's Service.
type ServicePort struct {
	// name is the name of an entry in the group's ports.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=15
	Name string `json:"name,omitempty"`

	// port is the port number of the Service. Defaults to the number in the group's ports.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`

	// nodePort is the port to open on every node. It must be in the cluster's node port range. If
	// unset, the cluster chooses one.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	NodePort int32 `json:"nodePort,omitempty"`
}
