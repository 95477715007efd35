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
			isFalse(v1alpha1.ReasonAuthenticationUnsupported, Error, "`server.authentication: Game` conflicts with another field, so no server is "+
				"created or removed. While a change of authentication awaits confirmation, the previous setting still applies and can cause the conflict. "+
				"This reason is also used if `expose` is set without `server.authentication: Game`."),
			isFalse(v1alpha1.ReasonConfirmationRequired, Outage, "The `expose` Service does not admit players, because they would bypass the proxies. "+
				"A proxy is needed if the allowlist is on, the group sets `sleep`, or the Network is in offline mode. To allow direct connections anyway, "+
				"set `expose.confirmBypass`."),
		),
		entries(kind, v1alpha1.ConditionProgressing,
			isTrue(v1alpha1.ReasonAuthenticationHeld, Error, "A change of `server.authentication` or `server.forwarding` would give the players different UUIDs. The message names the annotation that confirms the change."),
		),
		entries(kind, v1alpha1.ConditionJoinable,
			isFalse(v1alpha1.ReasonSidecarNotRunning, Outage, "A sidecar is down, so the `expose` Service does not route players to the game. The message names the sidecar.").temporary(),
			isFalse(v1alpha1.ReasonNoRoute, Outage, "The server authenticates players itself, and neither a proxy nor `expose` routes players to it.").temporary(),
		),
	)
}
