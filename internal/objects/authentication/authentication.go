// SPDX-License-Identifier: Apache-2.0

// Package authentication holds the rules for worlds whose games log their players in: which groups may
// have one, when a change of the mode needs a confirmation, and how players reach such a world.
package authentication

import (
	"cmp"

	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// problemOf says why a group cannot have the authentication that it asks for, or returns "".
func problemOf(group *v1alpha1.ServerGroup) string {
	const needs = "server.authentication: Game "
	switch {
	case !group.GameAuthenticates():
		return ""
	case group.IsEphemeral():
		return needs + "requires a Persistent group, because players cannot be moved between servers in this mode. Remove server.authentication, or " +
			"create a Persistent group"
	case group.HasPrivateWorlds():
		return needs + "does not work with privateWorlds, because players cannot be moved to their worlds in this mode. Remove one of the two fields"
	case ptr.Deref(group.Spec.Replicas, 0) > 1:
		return needs + "allows only one world, because players cannot choose among several worlds in this mode. Set replicas to 1, and create a " +
			"separate group for each additional world"
	case group.Spec.JoinPermission.Mode != "":
		return needs + "does not work with joinPermission, because the proxies do not learn the players' UUIDs. Remove joinPermission, and use " +
			"the game's whitelist"
	}
	return ""
}

// IsOnline returns the online mode that is in effect.
func IsOnline(network *v1alpha1.Network) bool {
	return *cmp.Or(network.Status.OnlineMode, network.Spec.OnlineMode, new(true))
}
