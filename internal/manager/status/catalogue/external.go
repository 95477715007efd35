// SPDX-License-Identifier: Apache-2.0

package catalogue

import (
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func externalServerConditions() []Entry {
	const kind = "ExternalServer"
	return slices.Concat(
		entries(kind, v1alpha1.ConditionAccepted,
			isTrue(v1alpha1.ReasonAccepted, None, "The Network is accepted, and the ExternalServer's name is not taken. If a group has the same name "+
				"but is not ready yet, the message says so. That group takes over the name when it becomes ready."),
			isFalse(v1alpha1.ReasonNetworkNotFound, Error, "The Network does not exist. If the agent pod is already running, it is kept.").temporary(),
			isFalse(v1alpha1.ReasonNetworkNotAccepted, Warning, "The Network is not accepted. If the agent pod is already running, it is kept.").temporary(),
			isFalse(v1alpha1.ReasonPodEvicted, Error, podEvicted).temporary(),
			isFalse(v1alpha1.ReasonNameTaken, Error, "A group, a world or a server already uses the ExternalServer's name, and takes precedence. The message identifies that group, world or server."),
			isFalse(v1alpha1.ReasonPodRefused, Error, "The agent pod, its NetworkPolicy or its PodDisruptionBudget cannot be written. The message gives the cause."),
		),
		entries(kind, v1alpha1.ConditionReachable,
			isTrue(v1alpha1.ReasonAnswering, None, "The server answers the agent's pings."),
			isFalse(v1alpha1.ReasonAddressNotResolved, Error, "The host in `spec.address` does not resolve to an IP address, or the DNS server fails.").temporary(),
			isFalse(v1alpha1.ReasonAddressForbidden, Error, "The host has a loopback, link-local, multicast or unspecified address. The agent does not connect to any of the host's addresses."),
			isFalse(v1alpha1.ReasonUnreachable, Error, "The server refuses connections, or has not answered for ten seconds. The agent keeps trying.").temporary(),
			isFalse(v1alpha1.ReasonVersionTooOld, Error, "The server is older than Minecraft 1.20.5."),
			isUnknown(v1alpha1.ReasonNotChecked, "No agent has reported the result of pinging the server. The `Ready` condition gives the cause."),
		),
		entries(kind, v1alpha1.ConditionForwardingActive,
			isTrue(v1alpha1.ReasonForwarding, None, "The server requires forwarding, and accepts the configured secret. The condition is absent while the server is not reachable. The condition is also absent if the server works with `forwarding: None`."),
			isFalse(v1alpha1.ReasonNotForwarding, Error, "The server accepts any player name without verification, and `spec.forwarding` is not `None`."),
			isFalse(v1alpha1.ReasonOnlineModeBackend, Error, "The server authenticates players itself."),
			isFalse(v1alpha1.ReasonSecretRejected, Error, "The server's forwarding secret differs from the one in `spec.forwardingSecretRef`."),
			isFalse(v1alpha1.ReasonSecretMissing, Error, "The server requires forwarding, but the Secret, its key or `spec.forwardingSecretRef` is missing."),
			isUnknown(v1alpha1.ReasonNotChecked, "The agent's test login to the server has no result yet. The message gives the cause."),
		),
		entries(kind, v1alpha1.ConditionNodeDraining,
			isTrue(v1alpha1.ReasonNodeDraining, Warning, "The agent pod's node is being drained. The message says whether the pod is replaced now, or serves until it is evicted. "+
				"The condition is present only during the drain."),
		),
		entries(kind, v1alpha1.ConditionReady,
			isTrue(v1alpha1.ReasonGameReady, None, "The proxies send players to the server."),
			isFalse(v1alpha1.ReasonGameNotReady, None, "The server is not reachable, its forwarding is not verified, or logins fail."),
			isFalse(v1alpha1.ReasonAgentNotRunning, None, "The agent pod does not exist, does not start, or has not reported yet. The message gives the cause."),
			isFalse(v1alpha1.ReasonDraining, None, "The agent pod is stopping, and the proxies move the players elsewhere. The external server itself keeps running."),
		),
	)
}
