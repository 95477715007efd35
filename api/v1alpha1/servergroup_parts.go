// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import "k8s.io/apimachinery/pkg/api/resource"

// GroupType selects whether the servers of a group keep their worlds.
//
// +kubebuilder:validation:Enum=Ephemeral;Persistent
type GroupType string

const (
	// GroupEphemeral means that the servers are interchangeable and keep no world. The group scales
	// with the number of free seats.
	GroupEphemeral GroupType = "Ephemeral"
	// GroupPersistent means that the servers are numbered, and that each keeps its world on a
	// PersistentVolumeClaim.
	GroupPersistent GroupType = "Persistent"
)

// AccessMode is the access mode of a world's PersistentVolumeClaim.
//
// +kubebuilder:validation:Enum=ReadWriteOnce;ReadWriteMany;ReadWriteOncePod
type AccessMode string

const (
	// AccessReadWriteOnce lets a single node mount the volume.
	AccessReadWriteOnce AccessMode = "ReadWriteOnce"
	// AccessReadWriteMany lets many nodes mount the volume.
	AccessReadWriteMany AccessMode = "ReadWriteMany"
	// AccessReadWriteOncePod lets a single pod mount the volume.
	AccessReadWriteOncePod AccessMode = "ReadWriteOncePod"
)

// Storage defines the PersistentVolumeClaim that stores a server's world.
//
// +kubebuilder:validation:XValidation:rule="has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)",message="storageClassName is immutable"
type Storage struct {
	// size is the requested size of each claim. It can be increased if the StorageClass allows
	// volume expansion. It cannot be decreased.
	//
	// +required
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).isGreaterThan(quantity('0'))",message="size must be greater than zero"
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity(string(oldSelf))) >= 0",message="size must not shrink"
	Size *resource.Quantity `json:"size,omitempty"`

	// storageClassName names the StorageClass of the claims. It cannot be added, changed or removed
	// later. If unset, the cluster's default class is used.
	//
	// +optional
	// +kubebuilder:validation:MinLength=0
	// +kubebuilder:validation:MaxLength=253
	StorageClassName *string `json:"storageClassName,omitempty"`

	// accessModes are the access modes of the claims. They are immutable. Defaults to
	// ReadWriteOnce.
	//
	// +optional
	// +default=["ReadWriteOnce"]
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=3
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="accessModes is immutable"
	AccessModes []AccessMode `json:"accessModes,omitempty"`

	// annotations are added to each claim when it is created, for example for provisioners,
	// autoresizers or backup tools. Changes do not affect existing claims.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(key, key.size() <= 317 && key.matches('^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$') && self[key].size() <= 1024)",message="an annotation has a qualified name as its key, and a value of at most 1024 characters"
	// +kubebuilder:validation:XValidation:rule="!self.exists(key, key.matches('^([^/]*[.])?(kubernetes[.]io|k8s[.]io|spawnery[.]cloud)/'))",message="annotations of kubernetes.io, k8s.io and spawnery.cloud are not an owner's to set"
	Annotations map[string]string `json:"annotations,omitempty"`

	// existingClaims gives ordinals an existing claim instead of <group>-<ordinal>-data. The operator
	// never creates such a claim. It mounts the claim once the claim has the labels
	// spawnery.cloud/managed-by=spawnery-operator and spawnery.cloud/world-of=<group>, has no owner, and
	// no other pod can write to it. Of the other storage fields, only size applies to an existing claim.
	// Adding, changing or removing an entry drains and recreates the server of that ordinal, and keeps
	// its old claim.
	//
	// +optional
	// +listType=map
	// +listMapKey=ordinal
	// +kubebuilder:validation:MaxItems=128
	// +kubebuilder:validation:XValidation:rule="self.all(one, self.exists_one(other, other.name == one.name))",message="two ordinals cannot have the same claim; give each name once"
	ExistingClaims []ExistingClaim `json:"existingClaims,omitempty"`
}

// UpdateStrategy selects which outdated servers a rollout may replace.
//
// +kubebuilder:validation:Enum=RollingUpdate;WhenEmpty
type UpdateStrategy string

const (
	// UpdateRolling also retires outdated servers that have players.
	UpdateRolling UpdateStrategy = "RollingUpdate"
	// UpdateWhenEmpty replaces an outdated server only when it is empty.
	UpdateWhenEmpty UpdateStrategy = "WhenEmpty"
)

// ServerUpdate defines how the servers of an Ephemeral group are replaced when its spec changes. A
// rollout starts a new server first.
//
// +kubebuilder:validation:MinProperties=1
// +kubebuilder:validation:XValidation:rule="self.strategy != 'WhenEmpty' || self.maxStaleSeconds == 0",message="maxStaleSeconds must be 0 with strategy WhenEmpty"
type ServerUpdate struct {
	// strategy is RollingUpdate or WhenEmpty. RollingUpdate retires outdated servers, so that they
	// get no new players while their current players stay. WhenEmpty replaces a server only when it
	// is empty. Defaults to RollingUpdate.
	//
	// +optional
	// +default="RollingUpdate"
	Strategy UpdateStrategy `json:"strategy,omitempty"`

	// maxUnavailable is the maximum number of servers that a rollout may retire or drain at the
	// same time. Defaults to 1.
	//
	// +optional
	// +default=1
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	MaxUnavailable int32 `json:"maxUnavailable,omitempty"`

	// maxStaleSeconds is the number of seconds that players may stay on a server that a rollout or an
	// Exact boost has retired. The server is then drained. The value 0 means no limit, and is required
	// with the strategy WhenEmpty. Defaults to 0.
	//
	// +optional
	// +default=0
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=604800
	MaxStaleSeconds *int32 `json:"maxStaleSeconds,omitempty"`

	// minAvailable is the minimum number of joinable servers that a rollout must keep. It must be
	// less than scaling.maxReplicas. If unset, there is no minimum.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	MinAvailable int32 `json:"minAvailable,omitempty"`

	// minReadySeconds is the number of seconds for which a server with the new spec must stay Ready
	// before a rollout retires an old server, and before new players prefer the new servers. If
	// unset or 0, the rollout continues as soon as a new server is Ready.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=86400
	MinReadySeconds *int32 `json:"minReadySeconds,omitempty"`
}

// ServerDrain limits how long a server waits for its players to be moved before it is deleted.
//
// +kubebuilder:validation:MinProperties=1
type ServerDrain struct {
	// timeoutSeconds is the number of seconds for which the operator tries to move players off a
	// draining server. The server then stops, which disconnects the remaining players. A change
	// also applies to running servers. Defaults to 60.
	//
	// +optional
	// +default=60
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=604800
	TimeoutSeconds int32 `json:"timeoutSeconds,omitempty"`

	// returnSeconds is how long players may return to a server. In a Persistent group, players who had to
	// leave a world because it restarted are moved back when it is Ready, unless they have chosen another
	// server. In an Ephemeral group, a player who drops out of a running round returns to it at their
	// next login. If unset, players do not return.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=3600
	ReturnSeconds int32 `json:"returnSeconds,omitempty"`
}

// Flavor is the kind of server software. It selects the configuration files that the agent
// prepares.
//
// +kubebuilder:validation:Enum=Paper;Vanilla;Fabric;Custom
type Flavor string

const (
	// FlavorPaper is Paper and its forks.
	FlavorPaper Flavor = "Paper"
	// FlavorVanilla is Mojang's server.
	FlavorVanilla Flavor = "Vanilla"
	// FlavorFabric is Fabric with the mod FabricProxy-Lite.
	FlavorFabric Flavor = "Fabric"
	// FlavorCustom is any other server. You configure its forwarding yourself.
	FlavorCustom Flavor = "Custom"
)

// Forwarding selects how a server learns a player's identity.
//
// +kubebuilder:validation:Enum=Velocity;None
type Forwarding string

const (
	// ForwardingVelocity makes the proxy send the player's identity and IP address, signed with the
	// Network's forwarding secret.
	ForwardingVelocity Forwarding = "Velocity"
	// ForwardingNone makes the server accept any player name without verification.
	ForwardingNone Forwarding = "None"
)

// ManagementServer selects whether the game runs Minecraft's management server.
//
// +kubebuilder:validation:Enum=Enabled;Disabled
type ManagementServer string

const (
	// ManagementServerEnabled lets the agent count players, save the world and
	// stop the game through the management server.
	ManagementServerEnabled ManagementServer = "Enabled"
	// ManagementServerDisabled turns the management server off.
	ManagementServerDisabled ManagementServer = "Disabled"
)

// TemplateMode selects how a template layer handles files that already exist.
//
// +kubebuilder:validation:Enum=IfMissing;Always
type TemplateMode string

const (
	// TemplateIfMissing keeps worlds and edited files, and updates the other files.
	TemplateIfMissing TemplateMode = "IfMissing"
	// TemplateAlways overwrites existing files.
	TemplateAlways TemplateMode = "Always"
)

// TemplateLayer is a directory tree that is copied into the data directory before a server starts.
//
// +kubebuilder:validation:ExactlyOneOf=image;fromGameImage;persistentVolumeClaim
// +kubebuilder:validation:XValidation:rule="!has(self.path) || !has(self.fromGameImage)",message="path is only allowed with image and persistentVolumeClaim; fromGameImage is a path itself"
type TemplateLayer struct {
	// image is a container image that holds the files. It does not need to contain a program. It
	// must be referenced by digest, so that all servers get the same files. It is pulled with the
	// same pull secrets as the game image. The control plane and the nodes must run Kubernetes 1.35
	// or later.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self.matches('^[^@ ]+@sha256:[a-f0-9]{64}$')",message="image of a layer must be named by its digest, as in registry.example.org/plugins@sha256:<64 digits>"
	Image string `json:"image,omitempty"`

	// fromGameImage is the absolute path of a directory in the game image to copy. It may be a path
	// that the data volume hides at runtime. The image does not need a shell or other tools.
	//
	// +optional
	// +kubebuilder:validation:MinLength=2
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:Pattern=`^(/[^/]+)+$`
	// +kubebuilder:validation:XValidation:rule="!self.split('/').exists(part, part == '..' || part == '.')",message="fromGameImage must not contain . or .. as a part"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^/(proc|sys|dev|spawnery)(/|$)')",message="/proc, /sys, /dev and /spawnery are no part of the game's image"
	FromGameImage string `json:"fromGameImage,omitempty"`

	// persistentVolumeClaim names a claim in the same namespace that holds the files. It is mounted
	// read-only, and must be mountable on every node that runs the group. It must not be one of the
	// group's world claims.
	//
	// +optional
	PersistentVolumeClaim LocalReference `json:"persistentVolumeClaim,omitzero"`

	// path is the absolute path of the directory to copy from the image or claim. Defaults to the
	// root directory.
	//
	// +optional
	// +kubebuilder:validation:MinLength=2
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:Pattern=`^(/[^/]+)+$`
	// +kubebuilder:validation:XValidation:rule="!self.split('/').exists(part, part == '..' || part == '.')",message="path must not contain . or .. as a part"
	Path string `json:"path,omitempty"`

	// mode selects how to handle each file that already exists. IfMissing replaces the file only if a
	// layer has copied it and it has not been changed since, so edits survive. Always overwrites it. Both
	// modes delete an unchanged file that an update of the layer no longer has. IfMissing copies a world
	// folder either completely or not at all, and never replaces its files. Defaults to IfMissing in a
	// Persistent group and to Always in an Ephemeral group.
	//
	// +optional
	Mode TemplateMode `json:"mode,omitempty"`
}

// GameServer configures the Minecraft server in the game container.
//
// +kubebuilder:validation:MinProperties=1
// +kubebuilder:validation:XValidation:rule="self.flavor != 'Vanilla' || self.forwarding == 'None'",message="forwarding must be None with flavor Vanilla"
type GameServer struct {
	// flavor is the kind of server software: Paper, Vanilla, Fabric or Custom. It selects the
	// configuration files that the agent prepares. Paper includes forks such as Purpur and Folia.
	// Fabric requires the mod FabricProxy-Lite. Custom prepares only server.properties, and is for
	// Forge, NeoForge and other servers whose forwarding you configure yourself. Defaults to Paper.
	//
	// +optional
	// +default="Paper"
	Flavor Flavor `json:"flavor,omitempty"`

	// dataDir is the absolute path of the game's working directory, which holds the world. Defaults
	// to /data.
	//
	// +optional
	// +default="/data"
	// +kubebuilder:validation:MinLength=2
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:Pattern=`^(/[^/:]+)+$`
	// +kubebuilder:validation:XValidation:rule="self != '/spawnery' && !self.startsWith('/spawnery/')",message="/spawnery and everything below it belongs to the operator"
	// +kubebuilder:validation:XValidation:rule="!self.split('/').exists(part, part == '..' || part == '.')",message="dataDir must not contain . or .. as a part"
	DataDir string `json:"dataDir,omitempty"`

	// port is the port that the game listens on. Defaults to 25565.
	//
	// +optional
	// +default=25565
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +kubebuilder:validation:XValidation:rule="self != 9357 && self != 9358",message="ports 9357 and 9358 belong to the operator's agent"
	Port int32 `json:"port,omitempty"`

	// authentication is Proxy or Game. With Game, the server authenticates players itself, so that any
	// server software and version works. Players then cannot switch servers, and forwarding is ignored.
	// Game needs a Persistent group with one world, and without privateWorlds or joinPermission. A
	// change replaces the server. Defaults to Proxy.
	//
	// +optional
	Authentication Authentication `json:"authentication,omitempty"`

	// forwarding selects how the server learns a player's identity. With Velocity, the proxy sends a
	// signed identity. With None, the server accepts any player name. The flavor Vanilla requires None.
	// In a Persistent group, a change that affects the players' UUIDs applies only after you confirm it
	// with the spawnery.cloud/confirm-authentication annotation. Defaults to Velocity.
	//
	// +optional
	// +default="Velocity"
	Forwarding Forwarding `json:"forwarding,omitempty"`

	// managementServer is Enabled or Disabled. With Enabled, the agent uses the management server
	// of Minecraft 1.21.9 and later to count players, save the world and stop the game. With
	// Disabled, it counts players with the server list ping, and the game must save and stop on
	// SIGTERM. Use Disabled for Folia. A change replaces the servers. Defaults to Enabled.
	//
	// +optional
	ManagementServer ManagementServer `json:"managementServer,omitempty"`

	// readinessGates names tasks that plugins must finish before a server is Ready, such as loading a
	// map. After each start of the game, a plugin must remove each gate through the plugin API, within
	// startupDeadlineSeconds. A change replaces the servers.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=32
	// +kubebuilder:validation:items:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	ReadinessGates []string `json:"readinessGates,omitempty"`

	// acceptEula accepts the Minecraft End User License Agreement (https://aka.ms/MinecraftEULA) on
	// your behalf. If it is false, the server starts only if its image accepts the agreement.
	// Defaults to false.
	//
	// +optional
	// +default=false
	AcceptEULA *bool `json:"acceptEula,omitempty"`

	// properties are merged into server.properties. Keys that the operator manages are rejected.
	// In a persistent world, a key that you remove gets its earlier value back.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="self.all(key, key.size() <= 64 && self[key].size() <= 1024)",message="a property has a key of at most 64 and a value of at most 1024 characters"
	// +kubebuilder:validation:XValidation:rule="self.all(key, !(key in ['server-port', 'server-ip', 'online-mode', 'max-players', 'enable-status', 'prevent-proxy-connections', 'accepts-transfers', 'network-compression-threshold']) && !key.startsWith('management-server-'))",message="server-port, server-ip, online-mode, max-players, enable-status, prevent-proxy-connections, accepts-transfers, network-compression-threshold and management-server-* belong to the operator"
	Properties map[string]string `json:"properties,omitempty"`

	// template lists layers of files, such as plugins and maps, to copy into the data directory
	// before the game's configuration is written. If several layers contain the same file, the last
	// layer takes precedence. A change replaces the servers.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Template []TemplateLayer `json:"template,omitempty"`

	// overlayEnv names the variables from env that configOverlay files may refer to as ${env:NAME}.
	// If a listed variable refers to another variable with $(NAME), list that variable too.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	OverlayEnv []string `json:"overlayEnv,omitempty"`

	// user is the Linux user that runs the game and the agent. Defaults to the Network's
	// defaults.user.
	//
	// +optional
	User *ServerUser `json:"user,omitempty"`
}

// JoinMode selects whether players may join if the permission is neither granted nor denied to
// them.
//
// +kubebuilder:validation:Enum=Required;DenyOnly
type JoinMode string

const (
	// JoinRequired admits only players who are granted the permission.
	JoinRequired JoinMode = "Required"
	// JoinDenyOnly admits all players except those who are denied the permission.
	JoinDenyOnly JoinMode = "DenyOnly"
)

// JoinPermission restricts which players may join a group.
type JoinPermission struct {
	// node is the permission node to check. Defaults to spawnery.join.<group>.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:Pattern=`^[a-z0-9_-]+(\.[a-z0-9_-]+)*$`
	Node string `json:"node,omitempty"`

	// mode is Required or DenyOnly. Required admits only players who are granted the permission.
	// DenyOnly admits all players except those who are denied it. In offline mode, a grant applies
	// only if its permission group sets trustOfflineNames.
	//
	// +required
	Mode JoinMode `json:"mode,omitempty"`
}
