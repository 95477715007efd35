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
	// Compose is the docker compose command for the input. It is empty for Kubernetes objects.
	Compose string
	// Namespace is empty if the input names none.
	Namespace string
	Servers   []*Server
	// Front is the mc-router or the proxy that players connect to, if the input has one.
	Front *Workload
	// HasProxy is true if the input has a proxy that logs players in, such as Velocity.
	HasProxy bool
	// Rendered is true for the output of Helm, which has all objects of a release.
	Rendered bool
	// GeneratesSecrets is true if the input has an object such as an ExternalSecret, whose Secret it lacks.
	GeneratesSecrets bool
	// Objects holds the input's Secrets, ConfigMaps and claims.
	Objects map[Ref]Object
	// Passwords are the values of the secret variables that Compose has inserted into other values.
	Passwords []string
	// Notes name what the input has and the Setup lacks.
	Notes []string
}

// Workload is a Deployment, a StatefulSet or a service of Compose.
type Workload struct {
	// Kind is deployment, statefulset or service.
	Kind, Name string
	Replicas   int32
	// Selector selects the workload's pods.
	Selector string
	// Services have numbers as their target ports.
	Services []corev1.Service
}

// Server is a workload that runs the game.
type Server struct {
	Workload
	// Pod has the game as its first container.
	Pod corev1.PodSpec
	// Labels and Annotations are those that the owner has added to the pod.
	Labels, Annotations map[string]string
	Release             Release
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
}

// Release is a Helm release. It is the zero value for a workload that Helm has not installed.
type Release struct{ Name, Chart, Version string }

// Kinds of a Ref, as kubectl takes them.
const (
	Secret    = "secret"
	ConfigMap = "configmap"
	Claim     = "pvc"
)

// Ref names a Secret, a ConfigMap or a claim.
type Ref struct{ Kind, Name string }

// Object is what the input says about a Secret, a ConfigMap or a claim.
type Object struct {
	Data map[string]string
	// OfRelease is true if helm uninstall deletes the object.
	OfRelease bool
	// Claim is set for a claim.
	Claim corev1.PersistentVolumeClaimSpec
}

func (s *Setup) notef(format string, args ...any) {
	s.Notes = append(s.Notes, fmt.Sprintf(format, args...))
}

// The images that have a meaning for the conversion, from any registry.
var (
	routerImage = imageNamed(`itzg/mc-router`)
	proxyImage  = imageNamed(`itzg/(mc-proxy|bungeecord)|velocity|waterfall`)
	lazymcImage = imageNamed(`lazymc-docker-proxy`)
	backupImage = imageNamed(`itzg/mc-backup`)
)

func imageNamed(pattern string) *regexp.Regexp {
	return regexp.MustCompile(`(^|/)(` + pattern + `)($|[:@])`)
}

// IsBackup reports whether a container runs itzg's mc-backup.
func IsBackup(container corev1.Container) bool { return backupImage.MatchString(container.Image) }

// FieldsOf returns the names of the fields that are set in a struct, except the known ones.
func FieldsOf(value any, known ...string) []string {
	var fields map[string]any
	// The callers pass API types, which have a JSON form.
	encoded, _ := json.Marshal(value)
	_ = json.Unmarshal(encoded, &fields)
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
