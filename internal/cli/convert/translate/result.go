// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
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
	// Level is the folder of the main world.
	Level string
	// OldOwner is the UID:GID of the old game.
	OldOwner string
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
		Old: g.old, Group: g.object(), Claim: g.world.claim, IsCopied: g.world.isCopied, NewClaims: g.newClaims, JavaImage: g.javaImage(), OldOwner: g.oldOwner,
		AssumesOnline: g.assumesOnline, WasProxied: g.wasProxied, HidesAddresses: g.hidesAddresses, Unread: g.unreadSources(),
		Level: cmp.Or(g.property("LEVEL", "level-name"), gameconfig.LevelName(nil)),
	}
	for _, secret := range []NewSecret{
		{g.name + passwordsSuffix, g.passwords}, {g.name + repositorySuffix, g.repository}, {g.name + rconSuffix, g.rcon}, {g.name + upstreamSuffix, g.upstream},
	} {
		if len(secret.Keys) > 0 {
			world.NewSecrets = append(world.NewSecrets, secret)
		}
	}
	return world
}
