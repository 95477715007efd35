// SPDX-License-Identifier: Apache-2.0

package catalogue

import (
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// gameAuthentication returns a ServerGroup's entries for `server.authentication: Game` and `expose`.
func gameAuthentication(kind string) []Entry {
	return slices.Concat(
		entries(kind, v1alpha1.ConditionAccepted,
			isFalse(v1alpha1.ReasonAuthenticationUnsupported, Error, "`server.authentication: Game`, or the setting that a hold keeps, conflicts with another field, so no server is created or removed. Or `expose` is set without `Game`."),
			isFalse(v1alpha1.ReasonConfirmationRequired, Outage, "The Service of `expose` leads nowhere, because of an allowlist, `sleep` or an offline Network. Set `expose.confirmBypass`."),
		),
		entries(kind, v1alpha1.ConditionProgressing,
			isTrue(v1alpha1.ReasonAuthenticationHeld, Error, "A change of `server.authentication` or `server.forwarding` would give the players other UUIDs. The message names the annotation that confirms it."),
		),
		entries(kind, v1alpha1.ConditionJoinable,
			isFalse(v1alpha1.ReasonSidecarNotRunning, Outage, "A sidecar is down, so the Service of `expose` leads no player to the game. The message names the sidecar.").temporary(),
			isFalse(v1alpha1.ReasonNoRoute, Outage, "The game logs its players in, and neither a proxy nor `expose` leads to it.").temporary(),
			isFalse(v1alpha1.ReasonProxiesOutdated, Outage, "The game logs its players in, and some proxies are too old to pass them through. The message names them."),
		),
	)
}
