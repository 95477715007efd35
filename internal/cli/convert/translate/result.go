// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

// Result is a manifest that has passed the validation of the CRDs, and what must happen before it can run.
type Result struct {
	// Setup is the input, with the notes of the translation added.
	*setup.Setup
	Options  Options
	Manifest string
	Worlds   []World
	Proxies  []*v1alpha1.ProxyGroup
	// Services are the old Services, with the selectors and ports of the new pods.
	Services []*corev1.Service
	// Needed are the existing claims, Secrets and ConfigMaps that the manifest refers to.
	Needed []setup.Ref
}

// Workloads returns what stops for the move. The front is first, because mc-router starts servers.
func (r *Result) Workloads() []setup.Workload {
	var all []setup.Workload
	if r.Front != nil {
		all = append(all, *r.Front)
	}
	for _, old := range r.Servers {
		for _, name := range old.Companions {
			if !slices.ContainsFunc(all, func(other setup.Workload) bool { return other.Name == name }) {
				all = append(all, setup.Workload{Name: name})
			}
		}
	}
	for _, old := range r.Servers {
		all = append(all, old.Workload)
	}
	return all
}

// UsesGit reports whether Flux or Argo CD applies one of the Workloads.
func (r *Result) UsesGit() bool {
	return slices.ContainsFunc(r.Workloads(), func(old setup.Workload) bool { return old.Installer.Tool != setup.NoTool })
}

// ServiceRefs names the Services.
func (r *Result) ServiceRefs() []setup.Ref {
	refs := make([]setup.Ref, len(r.Services))
	for i, service := range r.Services {
		refs[i] = setup.Ref{Kind: setup.Service, Name: service.Name}
	}
	return refs
}

// Kept returns all that existed before the move, and that the new server cannot do without.
func (r *Result) Kept() []setup.Ref {
	return slices.Concat([]setup.Ref{{Kind: setup.Namespace, Name: r.Namespace}}, r.Needed, r.ServiceRefs())
}

// Folders returns the mounts of the servers' data directories that are on the Docker host.
func (r *Result) Folders() []string {
	var paths []string
	for _, old := range r.Servers {
		for _, folder := range old.Folders {
			if folder.Path != "" && folder.IsInData() {
				paths = append(paths, folder.Path)
			}
		}
	}
	return paths
}

// World is one server and its ServerGroup.
type World struct {
	Old   *setup.Server
	Group *v1alpha1.ServerGroup
	// Claim holds the world. If IsCopied is true, it is among NewClaims and must be filled.
	Claim      string
	IsCopied   bool
	NewClaims  []NewClaim
	NewSecrets []NewSecret
	// AssumesOnline is true if only the world's server.properties can confirm the online mode.
	AssumesOnline bool
	// WasProxied is true if an old proxy logged the players in.
	WasProxied bool
	// HidesAddresses is true if the new proxy passes players to the game without their addresses.
	HidesAddresses bool
	// JavaImage is set if the image's tag pins no Java. With the number of a release of Java appended, it does.
	JavaImage string
	// OldUID and OldGID are those of the old game.
	OldUID, OldGID int
	// Unread are the game's sources of variables that the input lacks.
	Unread []string
}

// NewClaim is not a part of the manifest, so that deleting the manifest keeps the world.
type NewClaim struct {
	Name string
	Size resource.Quantity
}

// NewSecret is not a part of the manifest, so that the manifest holds no password.
type NewSecret struct {
	Name string
	Keys []SecretKey
}

// SecretKey says where the old setup has a value: in a container's variable, or in a file. With neither,
// the value is a new random password.
type SecretKey struct {
	Name, Container string
	Variable        corev1.EnvVar
	File            setup.Folder
}

// The suffixes of the new Secrets and of the ConfigMap.
const (
	passwordsSuffix  = "-passwords"
	repositorySuffix = "-restic"
	rconSuffix       = "-backup-rcon"
	upstreamSuffix   = "-upstream"
	variablesSuffix  = "-variables"
)

func (g *group) result() World {
	world := World{
		Old: g.old, Group: g.object(), Claim: g.world.claim, IsCopied: g.world.isCopied, NewClaims: g.newClaims, JavaImage: g.javaImage(), OldUID: g.oldUID, OldGID: g.oldGID,
		AssumesOnline: g.assumesOnline, WasProxied: g.wasProxied, HidesAddresses: g.hidesAddresses, Unread: g.unreadSources(),
	}
	for _, secret := range []NewSecret{
		{g.name + passwordsSuffix, g.passwords},
		{g.name + repositorySuffix, g.repository},
		{g.name + rconSuffix, g.rcon},
		{g.name + upstreamSuffix, g.upstream},
		{g.name + variablesSuffix, g.secretOverflow},
	} {
		if len(secret.Keys) > 0 {
			world.NewSecrets = append(world.NewSecrets, secret)
		}
	}
	return world
}
