// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import corev1 "k8s.io/api/core/v1"

// ReservedPath is the directory for the operator's files in every container that it creates. Users
// cannot mount anything at or below this path.
const ReservedPath = "/spawnery"

// GameAccountPrefix starts the name of every ServiceAccount that a ServerGroup may use. The name is
// the account's consent, which the operator can check without the right to read ServiceAccounts.
const GameAccountPrefix = "spawnery-game-"

// Protocol is the transport protocol of a port.
//
// +kubebuilder:validation:Enum=TCP;UDP
type Protocol string

const (
	// ProtocolTCP selects TCP.
	ProtocolTCP Protocol = "TCP"
	// ProtocolUDP selects UDP, for example for voice chat.
	ProtocolUDP Protocol = "UDP"
)

// PortAccess selects which clients may connect to a port.
//
// +kubebuilder:validation:Enum=Cluster;Anywhere
type PortAccess string

const (
	// FromCluster allows connections from all pods in the cluster.
	FromCluster PortAccess = "Cluster"
	// FromAnywhere allows connections from any address.
	FromAnywhere PortAccess = "Anywhere"
)

// ServerPort is an additional port of the game container.
//
// +kubebuilder:validation:XValidation:rule="self.protocol != 'TCP' || !(self.port in [9357, 9358, 25585, 25586])",message="ports 9357, 9358, 25585 and 25586 belong to the operator's agent"
type ServerPort struct {
	// name is the name of the container port. Other objects, such as a Service, can refer to it.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=15
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]+(-[a-z0-9]+)*$') && self.matches('[a-z]')",message="name of a port has lower case letters, digits and single dashes between them, and at least one letter"
	// +kubebuilder:validation:XValidation:rule="!(self in ['minecraft', 'agent'])",message="the names minecraft and agent belong to the operator"
	Name string `json:"name,omitempty"`

	// port is the port number.
	//
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`

	// protocol is TCP or UDP. Defaults to TCP.
	//
	// +optional
	// +default="TCP"
	Protocol Protocol `json:"protocol,omitempty"`

	// from selects the clients that the NetworkPolicy allows on this port. Cluster allows all pods in
	// the cluster, and Anywhere allows any address. A change does not restart pods. Defaults to Cluster.
	//
	// +optional
	// +default="Cluster"
	From PortAccess `json:"from,omitempty"`
}

// Scheduling constrains the nodes on which the pods of a group run. Each field has the same meaning
// as in a pod spec.
type Scheduling struct {
	// nodeSelector lists the labels that a node must have to run the pods.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`

	// tolerations lists the node taints that the pods tolerate.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`

	// affinity holds the node affinity, pod affinity and pod anti-affinity rules of the pods.
	//
	// +optional
	Affinity *corev1.Affinity `json:"affinity,omitempty"`

	// topologySpreadConstraints control how the pods are spread across zones or nodes.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	TopologySpreadConstraints []corev1.TopologySpreadConstraint `json:"topologySpreadConstraints,omitempty"`

	// priorityClassName is the name of the pods' PriorityClass. If unset, the cluster's default
	// applies.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	PriorityClassName string `json:"priorityClassName,omitempty"`
}

// UserPolicy selects how the Linux user of the game and the agent is chosen.
//
// +kubebuilder:validation:Enum=Fixed;Namespace
type UserPolicy string

const (
	// UserFixed uses the IDs in uid, gid and fsGroup.
	UserFixed UserPolicy = "Fixed"
	// UserNamespace lets the cluster assign the IDs, as OpenShift requires.
	UserNamespace UserPolicy = "Namespace"
)

// ServerUser is the Linux user that runs the game and its agent.
//
// +kubebuilder:validation:XValidation:rule="self.policy == 'Fixed' || !(has(self.uid) || has(self.gid) || has(self.fsGroup))",message="uid, gid and fsGroup are only allowed with policy Fixed"
type ServerUser struct {
	// policy selects how the user is chosen. Fixed runs all containers with uid, gid and fsGroup.
	// Namespace sets no IDs, so that the cluster can assign them from the namespace's range.
	// Defaults to Fixed.
	//
	// +optional
	// +default="Fixed"
	Policy UserPolicy `json:"policy,omitempty"`

	// uid is the user ID. It is only allowed with the policy Fixed, and defaults to 1000.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=2147483647
	UID int64 `json:"uid,omitempty"`

	// gid is the primary group ID. It is only allowed with the policy Fixed, and defaults to 1000.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=2147483647
	GID int64 `json:"gid,omitempty"`

	// fsGroup is the ID of the group that owns the volumes. It is only allowed with the policy
	// Fixed, and defaults to 1000.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=2147483647
	FSGroup int64 `json:"fsGroup,omitempty"`
}

// EnvVar is an environment variable of the game container.
//
// +kubebuilder:validation:XValidation:rule="!self.name.startsWith('SPAWNERY_')",message="names beginning SPAWNERY_ belong to the operator"
// +kubebuilder:validation:XValidation:rule="!self.name.startsWith('MANAGEMENT_SERVER_')",message="names beginning MANAGEMENT_SERVER_ belong to the operator: its agent uses the management protocol; spec.server.managementServer turns it off"
// +kubebuilder:validation:XValidation:rule="!(self.name in ['EULA', 'SERVER_PORT', 'SERVER_IP', 'ONLINE_MODE', 'MAX_PLAYERS', 'ENABLE_STATUS', 'STOP_DURATION', 'ENABLE_AUTOPAUSE', 'ENABLE_AUTOSTOP', 'PREVENT_PROXY_CONNECTIONS', 'ACCEPTS_TRANSFERS', 'NETWORK_COMPRESSION_THRESHOLD', 'PAPER_VELOCITY_SECRET'])",messageExpression="self.name + ' is not yours to set: ' + {'EULA': 'use server.acceptEula', 'SERVER_PORT': 'use server.port', 'SERVER_IP': 'a server listens on every address of its pod', 'ONLINE_MODE': 'use onlineMode of the Network', 'MAX_PLAYERS': 'use maxPlayers', 'ENABLE_STATUS': 'the agent asks for the status', 'STOP_DURATION': 'use terminationGracePeriodSeconds', 'ENABLE_AUTOPAUSE': 'use scaling', 'ENABLE_AUTOSTOP': 'use scaling', 'PREVENT_PROXY_CONNECTIONS': 'players come through proxies', 'ACCEPTS_TRANSFERS': 'players come through proxies', 'NETWORK_COMPRESSION_THRESHOLD': 'proxies and servers share one', 'PAPER_VELOCITY_SECRET': 'use forwardingSecretRef of the Network'}[self.name]"
// +kubebuilder:validation:XValidation:rule="!(has(self.value) && has(self.valueFrom))",message="value and valueFrom exclude each other"
type EnvVar struct {
	// name is the name of the variable. The names of variables that the operator sets are rejected.
	// The error then names the field to use instead.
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

	// valueFrom reads the value from a Secret or a ConfigMap when the pod starts. Later changes to
	// that object do not affect running servers.
	//
	// +optional
	ValueFrom *EnvVarSource `json:"valueFrom,omitempty"`

	// fieldRef reads the value from a field of the pod. Set it instead of value and valueFrom.
	//
	// +optional
	FieldRef FieldReference `json:"fieldRef,omitzero"`
}

// EnvVarSource is the source of an environment variable's value. Exactly one field must be set.
//
// +kubebuilder:validation:XValidation:rule="has(self.secretKeyRef) != has(self.configMapKeyRef)",message="exactly one of secretKeyRef and configMapKeyRef is required"
type EnvVarSource struct {
	// secretKeyRef selects a key of a Secret.
	//
	// +optional
	SecretKeyRef KeyReference `json:"secretKeyRef,omitzero"`

	// configMapKeyRef selects a key of a ConfigMap.
	//
	// +optional
	ConfigMapKeyRef KeyReference `json:"configMapKeyRef,omitzero"`
}

// FieldReference selects a field of the pod.
type FieldReference struct {
	// fieldPath is metadata.name, metadata.namespace, metadata.uid, metadata.labels['KEY'],
	// metadata.annotations['KEY'], spec.nodeName, spec.serviceAccountName, status.hostIP,
	// status.hostIPs, status.podIP or status.podIPs.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=341
	// +kubebuilder:validation:Pattern=`^(metadata\.(name|namespace|uid|(labels|annotations)\['[-A-Za-z0-9_./]+'\])|spec\.(nodeName|serviceAccountName)|status\.(host|pod)IPs?)$`
	FieldPath string `json:"fieldPath,omitempty"`
}

// Mount mounts a Secret or a ConfigMap read-only in the game container.
//
// +kubebuilder:validation:XValidation:rule="has(self.secret) != has(self.configMap)",message="exactly one of secret and configMap is required"
// +kubebuilder:validation:XValidation:rule="self.mountPath != '/spawnery' && !self.mountPath.startsWith('/spawnery/')",message="/spawnery and everything below it belongs to the operator"
// +kubebuilder:validation:XValidation:rule="!self.mountPath.split('/').exists(part, part == '..' || part == '.')",message="mountPath must not contain . or .. as a part"
type Mount struct {
	// mountPath is the absolute path of the mount in the container. It must not be the server's
	// data directory or a parent of it.
	//
	// +required
	// +kubebuilder:validation:MinLength=2
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:Pattern=`^(/[^/:]+)+$`
	MountPath string `json:"mountPath,omitempty"`

	// subPath selects a single key to mount as a file at mountPath. Running servers do not see
	// later changes to that key. If unset, mountPath is a directory with one file for each key.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[-._a-zA-Z0-9]+$`
	SubPath string `json:"subPath,omitempty"`

	// secret names the Secret to mount.
	//
	// +optional
	Secret LocalReference `json:"secret,omitzero"`

	// configMap names the ConfigMap to mount.
	//
	// +optional
	ConfigMap LocalReference `json:"configMap,omitzero"`
}
