// SPDX-License-Identifier: Apache-2.0

// Package setup reads how an owner runs itzg's image today, from a Compose file or from Kubernetes
// objects. It describes both as pods and Services, so that one translation serves them.
package setup

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// DataDir is the directory in which the image keeps the world.
const DataDir = "/data"

// GamePort is Minecraft's default port.
const GamePort = 25565

// Setup is everything that the input describes.
type Setup struct {
	// Compose is the docker compose command for the input. It is nil for Kubernetes objects.
	Compose []string
	// Namespace is empty if the input names none.
	Namespace string
	Servers   []*Server
	// Front is the proxy that a ProxyGroup replaces, or the mc-router of a Compose file. It may be nil.
	Front *Workload
	// Upstream names a Velocity or a Gate in the cluster. It stays in front of the new proxies.
	Upstream string
	// HasProxy is true if the input has a proxy that logs players in, such as Velocity.
	HasProxy bool
	// Objects holds the input's Secrets, ConfigMaps, claims, Services and its Namespace.
	Objects map[Ref]Object
	// Neighbours are the pods of the workloads that stay.
	Neighbours []corev1.Pod
	// Losses are the protections that a move would end.
	Losses []Loss
	// Passwords are the values of the secret variables that Compose has inserted into other values.
	Passwords []string
	// Inserted is true for the places whose value comes, at least in part, from outside the Compose files.
	Inserted map[Place]bool
	// Warnings are about harm that cannot be undone. Notes may need a decision, and Routine notes rarely do.
	Warnings, Notes, Routine Texts
	// PolicyNames are the network policies of all kinds, as kubectl get -o name prints them.
	PolicyNames []string
	// AlwaysRestarted are the services of Compose that Docker starts after a reboot, even if they were stopped.
	AlwaysRestarted []string
	// Repointed are the Services that an unfinished move has pointed at new pods. Objects has their old state.
	Repointed []Ref
	// Before and After are the owner's own tasks: before the manifest is checked, and when the new server runs.
	Before, After Texts
	// Dependencies are the names under which the games reach services that stay in Docker.
	Dependencies []string
	// Followers are the jobs for backups that find the game's node by the labels of its pod.
	Followers []string
}

// Texts is a list of sentences for the owner.
type Texts []string

// Addf adds a text, unless the list has it.
func (t *Texts) Addf(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(*t, text) {
		*t = append(*t, text)
	}
}

// Loss is a protection that the new server cannot keep.
type Loss struct {
	Kind LossKind
	// Text is a clause that names the cause and the remedy.
	Text string
}

// LossKind is the name of the flag that accepts a Loss.
type LossKind string

// The kinds of a Loss.
const (
	Opens       LossKind = "allow-wider-access"
	EndsBackups LossKind = "allow-no-backups"
)

// Workload is a Deployment, a StatefulSet or a service of Compose.
type Workload struct {
	// Kind is deployment, statefulset or service.
	Kind, Name string
	Replicas   int32
	// Selector selects the workload's pods.
	Selector string
	// Services have numbers as their target ports.
	Services []corev1.Service
	// BoundTo maps the TCP ports that Docker publishes on only one of the host's networks to that address.
	BoundTo   map[int32]string
	Installer Installer
}

// Ref names a Deployment or a StatefulSet.
func (w Workload) Ref() Ref { return Ref{w.Kind, w.Name} }

// HasService reports whether a Service selects the workload's pods.
func (w Workload) HasService(ref Ref) bool {
	return slices.ContainsFunc(w.Services, func(service corev1.Service) bool { return service.Name == ref.Name })
}

// Server is a workload that runs the game.
type Server struct {
	Workload
	// Pod has the game as its first container.
	Pod corev1.PodSpec
	// Labels and Annotations are those that the owner has added to the pod.
	Labels, Annotations map[string]string
	// Reloads are the edits that restart the game.
	Reloads Reloads
	// Policies names the network policies that limit who reaches the pod.
	Policies []string
	// DeletesClaims is true for a StatefulSet that deletes its claims when it stops.
	DeletesClaims bool
	// Properties is the content of server.properties, or nil if that could not be read.
	Properties map[string]string
	// Folders are the mounts of a Compose service, parents first.
	Folders []Folder
	// SecretFiles are the secrets of a Compose service.
	SecretFiles []Folder
	// Companions are the services of Compose that stop with the server.
	Companions []string
	// Hosts are the names under which mc-router offers the server. Default is its default route.
	Hosts   []string
	Default bool
	// ArchiveBytes is the size of mc-backup's folder, or 0 if it is unknown.
	ArchiveBytes int64
	// SleepSeconds is how long lazymc or mc-router let the server run without players, or 0.
	SleepSeconds int32
}

// Game returns the game's container.
func (s *Server) Game() *corev1.Container { return &s.Pod.Containers[0] }

// Folder is a directory or a file that Docker mounts.
type Folder struct {
	// Path is its place on the host. It is empty for a volume.
	Path   string
	Target string
	// Bytes is 0 if the size is unknown.
	Bytes int64
}

// IsInData reports whether the mount is the data directory or a part of it.
func (f Folder) IsInData() bool { return strings.HasPrefix(f.Target+"/", DataDir+"/") }

// Kinds of a Ref, as kubectl takes them.
const (
	Secret    = "secret"
	ConfigMap = "configmap"
	Claim     = "pvc"
	Service   = "service"
	Namespace = "namespace"
)

// Ref names an object.
type Ref struct{ Kind, Name string }

// String returns the form that kubectl takes.
func (r Ref) String() string { return r.Kind + "/" + r.Name }

// Join lists objects for a sentence.
func Join(refs []Ref) string {
	names := make([]string, len(refs))
	for i, ref := range refs {
		names[i] = ref.String()
	}
	return strings.Join(names, ", ")
}

// Object is what the input says about an object.
type Object struct {
	Annotations map[string]string
	Installer   Installer
	// Data, Claim and Service are set for the kinds that have them.
	Data    map[string]string
	Claim   corev1.PersistentVolumeClaimSpec
	Service corev1.ServiceSpec
}

// ConfigMapsWith returns the ConfigMaps among a pod's volumes that have a matching file.
func (s *Setup) ConfigMapsWith(pod corev1.PodSpec, content *regexp.Regexp) []string {
	var names []string
	for _, volume := range pod.Volumes {
		if source := volume.ConfigMap; source != nil &&
			slices.ContainsFunc(slices.Collect(maps.Values(s.Objects[Ref{ConfigMap, source.Name}].Data)), content.MatchString) {
			names = append(names, source.Name)
		}
	}
	return names
}

// Refs returns the objects of some kinds, in the order of their names.
func (s *Setup) Refs(kinds ...string) []Ref {
	refs := slices.SortedFunc(maps.Keys(s.Objects), func(a, b Ref) int { return strings.Compare(a.String(), b.String()) })
	return slices.DeleteFunc(refs, func(ref Ref) bool { return !slices.Contains(kinds, ref.Kind) })
}

// Notef adds a note, unless the Setup has it.
func (s *Setup) Notef(format string, args ...any) {
	s.Notes.Addf(format, args...)
}

// Losef records a Loss.
func (s *Setup) Losef(kind LossKind, format string, args ...any) {
	s.Losses = append(s.Losses, Loss{kind, fmt.Sprintf(format, args...)})
}

// The images that have a meaning for the conversion, from any registry.
var (
	routerImage = imageNamed(`itzg/mc-router`)
	proxyImage  = imageNamed(`itzg/(mc-proxy|bungeecord)|velocity|waterfall`)
	gateImage   = imageNamed(`minekube/gate`)
	lazymcImage = imageNamed(`lazymc-docker-proxy`)
	backupImage = imageNamed(`itzg/mc-backup`)
)

func imageNamed(pattern string) *regexp.Regexp {
	return regexp.MustCompile(`(^|/)(` + pattern + `)($|[:@])`)
}

// IsBackup reports whether a container runs itzg's mc-backup.
func IsBackup(container corev1.Container) bool { return backupImage.MatchString(container.Image) }

var backupWord = regexp.MustCompile(`(?i)backup|restic|borg|kopia|duplica[ct]|rclone`)

// MentionsBackup reports whether the name or the image of an unknown program suggests that it makes backups.
func MentionsBackup(name, image string) bool { return backupWord.MatchString(name + " " + image) }

// ToJSON encodes an API type or a map of such values, which cannot fail.
func ToJSON(value any) string {
	encoded, _ := json.Marshal(value)
	return string(encoded)
}

// FieldsOf returns the names of the fields that are set in a struct, except the known ones.
func FieldsOf(value any, known ...string) []string {
	var fields map[string]any
	_ = json.Unmarshal([]byte(ToJSON(value)), &fields)
	maps.DeleteFunc(fields, func(name string, value any) bool {
		object, isObject := value.(map[string]any)
		return value == nil || isObject && len(object) == 0 || slices.Contains(known, name)
	})
	return slices.Sorted(maps.Keys(fields))
}

// ParseAssignments reads lines of the form KEY=VALUE, without quotes or escapes.
func ParseAssignments(text string) map[string]string {
	properties := map[string]string{}
	for line := range strings.Lines(text) {
		if key, value, found := strings.Cut(line, "="); found {
			properties[strings.TrimSpace(key)] = strings.TrimSpace(value)
		}
	}
	return properties
}
