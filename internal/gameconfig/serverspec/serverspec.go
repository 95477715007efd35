// SPDX-License-Identifier: Apache-2.0

// Package serverspec is the contract between the manager, which renders a server's pod, and the
// agent in that pod. It defines the Spec and the ports, paths and headers that both use. It links
// no library.
package serverspec

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// Variable is the environment variable that holds the Spec as JSON, in the prepare and agent
// containers.
const Variable = "SPAWNERY_SERVER_SPEC"

// The agent's ports and HTTP routes.
const (
	// Port is the agent's port on the pod's address.
	Port = 9357
	// LocalPort is the agent's port on 127.0.0.1, for plugins.
	LocalPort = 9358
	// LivePath returns 200 as soon as the agent runs. The sidecar's startup probe must use it,
	// because the game starts only after that probe succeeds.
	LivePath = "/livez"
	// ReadyPath returns 200 while the server is ready. Otherwise it returns 503 with the reason.
	ReadyPath = "/readyz"
	// StartedPath returns 200 if the game demands authentication from a new login. It is the startup probe
	// of a game in online mode.
	StartedPath = "/startedz"
	// ProbeSeconds is the period of the readiness probe.
	ProbeSeconds = 2
	// StopPath is the preStop hook of the game container. It saves the world, stops the game and
	// then responds.
	StopPath = "/v1/stop"
	// StopHeader is the HTTP header that carries Spec.StopToken. A stop request without the token
	// is refused.
	StopHeader = "X-Spawnery-Stop"
)

// Mount paths and file names.
const (
	// RunDir is an in-memory volume that only the operator's containers share.
	RunDir = "/run/spawnery"
	// ForwardingDir holds the forwarding secret in the prepare and agent containers.
	ForwardingDir = "/etc/spawnery/forwarding"
	// ForwardingKey is the file in ForwardingDir with the current secret.
	ForwardingKey = "secret"
	// OverlayDir holds the user's ConfigMaps in the prepare container, one per subdirectory.
	OverlayDir = "/etc/spawnery/overlay"
	// ConfigMapsDir holds the ConfigMaps of Spec.ConfigMaps, each in a subdirectory with its name.
	ConfigMapsDir = "/etc/spawnery/configmaps"
	// InternalFileMarker is part of the name of each file that the prepare container creates for
	// its own use.
	InternalFileMarker = ".spawnery-"
	// SoftwareFile in the data directory records what is installed, and what last ran the world.
	SoftwareFile = InternalFileMarker + "software"
	// SettingsFile in the data directory of a world records the values that the spec has replaced.
	SettingsFile = InternalFileMarker + "settings"
	// WorldMarkFile in the data directory of a world identifies it, and records deliberate changes of its terrain.
	WorldMarkFile = InternalFileMarker + "world"
	// NotesFile in the data directory of a world records what the next start compares with, besides its software.
	NotesFile = InternalFileMarker + "notes"
	// LayersFile in the data directory of a world lists the files that the layers of its template have supplied.
	LayersFile = InternalFileMarker + "layers"
	// WorldDirFile in the data directory names the folder that holds the worlds, unless that is the directory itself.
	WorldDirFile = InternalFileMarker + "world-dir"
	// UploadMarkPrefix begins the name of a file that records an unfinished SFTP upload.
	UploadMarkPrefix = InternalFileMarker + "upload-"
	// ImageEnvFile is the itzg.EnvFile in the data directory.
	ImageEnvFile = InternalFileMarker + "image.env"
	// ChannelDir holds the manager's gRPC address and CA certificate for the agent.
	ChannelDir = "/etc/spawnery/channel"
	// TokenFile is the pod-bound ServiceAccount token. Only the agent mounts it.
	TokenFile = "/var/run/secrets/spawnery/token"
	// TerminationLog is the file to which the prepare container writes the reason for a failure.
	TerminationLog = "/dev/termination-log"
)

// ImageCommand is the agent's command that checks the game's image from inside.
const ImageCommand = "image"

// RoundEnded follows the game's errors in the agent's termination message if a plugin has ended the round.
const RoundEnded = "\nRoundEnded"

// StoppedByKubelet ends the agent's termination message if the game's preStop hook has run.
const StoppedByKubelet = "\nStoppedByKubelet"

// JarsKept precedes a list of jars at the end of the termination message of the template container. They differ
// from those of the layers, and were not replaced.
const JarsKept = "\nJarsKept: "

// FoldersOfRoot precedes a list of folders at the end of the termination message of the prepare container.
// They belong to root, and could not be replaced.
const FoldersOfRoot = "\nFoldersOfRoot: "

// ReplaceFolderAdvice says how to get a writable copy of such a folder. A rename needs access only to the parent.
const ReplaceFolderAdvice = "stop the world, download the folder with kubectl spawnery files get, rename it through kubectl spawnery files sftp, " +
	"and upload the copy with kubectl spawnery files put"

// Paths in the container that copies layers. That container mounts the data volume at a different
// path than the game's container. At the game's path, the volume would hide the image's files.
const (
	// LayersDir has one subdirectory per mounted layer, numbered from 1.
	LayersDir = "/spawnery/layers"
	// LayersDataDir is the data volume.
	LayersDataDir = "/spawnery/data"
	// ProgramDir holds the agent's binary for the containers that run the game's image.
	ProgramDir = "/spawnery/bin"
)

// Flavor is the kind of server software. It selects the files that the prepare container writes.
type Flavor string

const (
	// FlavorPaper is a game that reads server.properties and Paper's forwarding settings.
	FlavorPaper Flavor = "Paper"
	// FlavorVanilla is a game that reads server.properties and does not support forwarding.
	FlavorVanilla Flavor = "Vanilla"
	// FlavorFabric is a game that reads server.properties and the settings of the mod
	// FabricProxy-Lite.
	FlavorFabric Flavor = "Fabric"
	// FlavorCustom is any other game that reads server.properties. Its image must set up forwarding
	// itself.
	FlavorCustom Flavor = "Custom"
)

// Forwarding is the method by which the proxy passes a player's identity to the game.
type Forwarding string

const (
	// ForwardingVelocity is Velocity's modern forwarding with the shared secret.
	ForwardingVelocity Forwarding = "Velocity"
	// ForwardingNone disables forwarding. Any client that reaches the port can use any name.
	ForwardingNone Forwarding = "None"
	// ForwardingGame means that nothing is forwarded, because the game logs its players in. It is a
	// value and no field, because an older agent refuses an unknown value, and ignores an unknown field.
	ForwardingGame Forwarding = "Game"
)

// UnknownKeys is the policy for overlay keys that are not on a file's list of known keys.
type UnknownKeys string

const (
	// UnknownKeysRefuse makes the prepare container fail if a key looks like a typing error.
	UnknownKeysRefuse UnknownKeys = "Refuse"
	// UnknownKeysAllow writes unknown keys without a check.
	UnknownKeysAllow UnknownKeys = "Allow"
)

// OverlayFile is one file from a user's ConfigMap.
type OverlayFile struct {
	// Directory is the subdirectory of OverlayDir where the ConfigMap is mounted.
	Directory string `json:"directory"`
	// ConfigMap is the ConfigMap's name, used in messages.
	ConfigMap string `json:"configMap"`
	// Key is the file's key in the ConfigMap.
	Key string `json:"key"`
	// Path is the target, relative to the data directory.
	Path string `json:"path"`
	// UnknownKeys defaults to UnknownKeysRefuse.
	UnknownKeys UnknownKeys `json:"unknownKeys,omitempty"`
}

// PropertyVariable is a variable of the game that sets a key of server.properties.
type PropertyVariable struct {
	Name string `json:"name"`
	// Value is set only for a key that the agent may apply with a command, and only if it is known. It is no secret.
	Value string `json:"value,omitempty"`
}

// ConfigMap is a ConfigMap that the pod uses. Its directory has only the keys that the pod uses.
type ConfigMap struct {
	Name string `json:"name"`
	// Required is true if a pod cannot start without the ConfigMap.
	Required bool `json:"required,omitempty"`
	// RequiredKeys are the keys without which a pod cannot start.
	RequiredKeys []string `json:"requiredKeys,omitempty"`
}

// Spec holds the settings of a server that are fixed for the life of its pod. Readers ignore
// unknown fields.
type Spec struct {
	// Server is the name of the Server and of its pod.
	Server string `json:"server"`
	// Group is the name of the ServerGroup.
	Group string `json:"group"`
	// Ordinal is the server's number in a Persistent group. It is nil in an Ephemeral group.
	Ordinal *int32 `json:"ordinal,omitempty"`
	// Title is the title of a private world. The agent then admits only that world's members.
	Title string `json:"title,omitempty"`
	// Flavor selects the files that the prepare container writes.
	Flavor Flavor `json:"flavor"`
	// DataDir is the mount path of the data volume in the game, prepare and agent containers.
	DataDir string `json:"dataDir"`
	// DataVolume describes that volume, such as "the claim survival-0-data". It appears in the
	// error if the directory is not writable.
	DataVolume string `json:"dataVolume,omitempty"`
	// MountPoints are the paths in the data directory at which, or from which, a container has a mount.
	MountPoints []string `json:"mountPoints,omitempty"`
	// SidecarPoints are those of MountPoints that the game's own container does not have.
	SidecarPoints []string `json:"sidecarPoints,omitempty"`
	// Port is the port on which the game listens.
	Port int32 `json:"port"`
	// MaxPlayers is the player limit that the game enforces.
	MaxPlayers int32 `json:"maxPlayers"`
	// Forwarding selects how the game learns a player's identity. FlavorVanilla does not support
	// ForwardingVelocity.
	Forwarding Forwarding `json:"forwarding"`
	// OnlineMode is the effective onlineMode of the Network. It is true if players must authenticate.
	OnlineMode bool `json:"onlineMode"`
	// ManagementDisabled turns the game's management server off.
	ManagementDisabled bool `json:"managementDisabled,omitempty"`
	// ReadinessGates names the gates that plugins must remove after each start of the game.
	ReadinessGates []string `json:"readinessGates,omitempty"`
	// AcceptEULA is true if the user accepts Minecraft's EULA.
	AcceptEULA bool `json:"acceptEula,omitempty"`
	// Properties are the user's additions to server.properties.
	Properties map[string]string `json:"properties,omitempty"`
	// PropertyVariables are the variables in spec.env with which itzg's image sets keys of server.properties.
	PropertyVariables map[string]PropertyVariable `json:"propertyVariables,omitempty"`
	// Overlay lists the user's files in the order in which they are merged.
	Overlay []OverlayFile `json:"overlay,omitempty"`
	// OverlayEnv names the environment variables of the prepare container that overlays may use as
	// placeholders.
	OverlayEnv []string `json:"overlayEnv,omitempty"`
	// ConfigMaps lists the ConfigMaps whose changes the agent reports, sorted by name.
	ConfigMaps []ConfigMap `json:"configMaps,omitempty"`
	// GraceSeconds is the pod's terminationGracePeriodSeconds.
	GraceSeconds int32 `json:"graceSeconds"`
	// IdleGraceSeconds is the part of GraceSeconds that a game gets unless it writes its world. Zero means all of it.
	IdleGraceSeconds int32 `json:"idleGraceSeconds,omitempty"`
	// StopToken is the value of StopHeader in this pod's preStop hook. It is random for each pod.
	StopToken string `json:"stopToken"`
	// Layers are copied into the data directory in this order, before any other file is written.
	Layers []Layer `json:"layers,omitempty"`
	// Itzg says what the game needs if it runs itzg's image.
	Itzg itzg.Setup `json:"itzg,omitzero"`
	// PaperFileFromImage is true if the game's image may create or patch config/paper-global.yml for the user.
	PaperFileFromImage bool `json:"paperFileFromImage,omitempty"`
	// Software is recorded in the data directory. It is zero in an Ephemeral group.
	Software Software `json:"software,omitzero"`
	// Install is not in the pod's digest.
	Install Install `json:"install,omitzero"`
	// Safeguard is zero in an Ephemeral group.
	Safeguard Safeguard `json:"safeguard,omitzero"`
	// WorldDir is the folder that the game's arguments name as the parent of its worlds, or empty.
	WorldDir string `json:"worldDir,omitempty"`
	// Level is the game's variable LEVEL, with which itzg's image overrides level-name.
	Level string `json:"level,omitempty"`
	// EnvFrom describes the game's envFrom, which the prepare container checks.
	EnvFrom EnvFromCheck `json:"envFrom,omitzero"`
	// MemoryBytes is the memory limit of the prepare container. Zero means DefaultMemoryBytes.
	MemoryBytes int64 `json:"memoryBytes,omitempty"`
}

// GameIsOnline reports whether the game itself must verify its players with the session server.
func (s Spec) GameIsOnline() bool { return s.Forwarding == ForwardingGame && s.OnlineMode }

// IdleGrace returns the seconds that a game gets to stop unless it writes its world.
func (s Spec) IdleGrace() int32 { return cmp.Or(s.IdleGraceSeconds, s.GraceSeconds) }

// DefaultMemoryBytes is the default memory limit of the prepare and agent containers.
const DefaultMemoryBytes = 128 << 20

// MemoryLimit returns the memory limit of the prepare container, in bytes.
func (s Spec) MemoryLimit() int64 { return cmp.Or(s.MemoryBytes, DefaultMemoryBytes) }

// EnvFromCheck describes the Secrets and ConfigMaps whose keys become variables of the game.
type EnvFromCheck struct {
	// Sources describes each source in messages, such as "Secret tokens".
	Sources []string `json:"sources,omitempty"`
	// Shadowed names variables that are not reserved, but that would have no effect in a source.
	Shadowed []string `json:"shadowed,omitempty"`
}

// EnvFromPrefix returns the prefix with which the prepare container sees the variables of the source
// with the given index.
func EnvFromPrefix(index int) string { return fmt.Sprintf("SPAWNERY_FROM_%d_", index) }

// Layer is a tree of files that is copied into the data directory.
type Layer struct {
	// Origin describes the layer's source in messages, such as "claim maps".
	Origin string `json:"origin"`
	// Root is the directory that contains the layer. No file outside of it is read.
	Root string `json:"root"`
	// Path is the directory to copy, as an absolute path inside Root. "/" copies everything.
	Path string `json:"path"`
	// Mode is the policy for files that already exist.
	Mode LayerMode `json:"mode"`
}

// LayerMode is the policy for files that already exist in the data directory.
type LayerMode string

const (
	// LayerIfMissing keeps worlds and edited files.
	LayerIfMissing LayerMode = "IfMissing"
	// LayerAlways replaces existing files.
	LayerAlways LayerMode = "Always"
)

// Encode returns the spec as JSON, for the environment variable named by Variable. Equal specs give
// equal JSON.
func (s Spec) Encode() (string, error) {
	if err := s.Validate(); err != nil {
		return "", err
	}
	document, err := json.Marshal(s)
	if err != nil {
		return "", fmt.Errorf("encoding the server's spec: %w", err)
	}
	return string(document), nil
}

// Decode parses and validates the output of Encode. The document may come from another version of
// Spawnery.
func Decode(document []byte) (Spec, error) {
	var s Spec
	if err := json.Unmarshal(document, &s); err != nil {
		return Spec{}, fmt.Errorf("reading the server's spec: %w", err)
	}
	if err := s.Validate(); err != nil {
		return Spec{}, err
	}
	return s, nil
}

// Validate returns an error that lists all invalid fields.
func (s Spec) Validate() error {
	rules := []struct {
		invalid bool
		rule    string
	}{
		{s.Server == "", "server must not be empty"},
		{s.Group == "", "group must not be empty"},
		{!slices.Contains(flavors, s.Flavor), fmt.Sprintf("flavor %q is not known to this agent", s.Flavor)},
		{!slices.Contains(forwardings, s.Forwarding), fmt.Sprintf("forwarding %q is not known to this agent", s.Forwarding)},
		{s.Flavor == FlavorVanilla && s.Forwarding == ForwardingVelocity, "forwarding must be None with flavor Vanilla"},
		{!path.IsAbs(s.DataDir), "dataDir must be an absolute path"},
		{s.Port < 1 || s.Port > 65535, "port must be between 1 and 65535"},
		{s.Port == Port || s.Port == LocalPort, fmt.Sprintf("port must not be %d or %d, which the agent uses", Port, LocalPort)},
		{s.MaxPlayers < 1, "maxPlayers must be at least 1"},
		{s.GraceSeconds < 1, "graceSeconds must be at least 1"},
		{s.StopToken == "", "stopToken must not be empty"},
	}
	var errs []error
	for _, r := range rules {
		if r.invalid {
			errs = append(errs, fmt.Errorf("server spec: %s", r.rule))
		}
	}
	for i, layer := range s.Layers {
		if !path.IsAbs(layer.Root) || !path.IsAbs(layer.Path) {
			errs = append(errs, fmt.Errorf("server spec: layer %d: root and path must be absolute paths", i+1))
		}
		if layer.Mode != LayerIfMissing && layer.Mode != LayerAlways {
			errs = append(errs, fmt.Errorf("server spec: layer %d: mode %q is not known to this agent", i+1, layer.Mode))
		}
	}
	return errors.Join(errs...)
}

var (
	flavors     = []Flavor{FlavorPaper, FlavorVanilla, FlavorFabric, FlavorCustom}
	forwardings = []Forwarding{ForwardingVelocity, ForwardingNone, ForwardingGame}
)

// managementPort is the usual port of the management protocol. It was Mojang's default before the
// default became a random port.
const managementPort = 25585

// ManagementPort returns the localhost port of the game's management protocol. It is the same for
// all servers, unless the game itself uses that port.
func (s Spec) ManagementPort() int32 {
	if s.Port == managementPort {
		return managementPort + 1
	}
	return managementPort
}
