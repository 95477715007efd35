// SPDX-License-Identifier: Apache-2.0

package catalogue

import "github.com/spawnery/spawnery-operator/api/v1alpha1"

// joinable returns the entries for servers that are Ready, and still get no players.
func joinable(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionJoinable,
		isFalse(v1alpha1.ReasonVersionUnsupported, Outage, "No client version is accepted by both the proxies and the game. The message names the versions. The condition is present only while there is a problem."),
		isFalse(v1alpha1.ReasonUnreachable, Outage, "A proxy has failed three times in a row to connect to a Ready server. The message names the proxy, the server, the port and the likely causes. "+
			"For an ExternalServer, this reason is also used if three logins in a row were interrupted.").temporary(),
	)
}

func proxyProtocol(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionProxyProtocolAccepted,
		isFalse(v1alpha1.ReasonUntrustedPeer, Warning, "A proxy has refused a PROXY header from an address outside `config.proxyProtocol.trustedCIDRs`. The message names the address. "+
			"The condition is removed when the address is trusted, or after ten minutes without such a header."),
	)
}

func logins(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionJoinable,
		isFalse(v1alpha1.ReasonLoginsRefused, Outage, "Three different players have logged in and got no server, while nobody has joined or played. The message names the group and the cause. "+
			"The condition is removed at the next join, or after ten minutes without such a refusal.").temporary(),
		isFalse(v1alpha1.ReasonSessionServerFailing, Outage, "The session server has not given a proxy a valid response for three logins in a row. "+
			"The condition is removed at the next valid response, or after ten minutes without a login.").temporary(),
	)
}

func addressAssigned(kind string) []Entry {
	return entries(kind, v1alpha1.ConditionAddressAssigned,
		isFalse(v1alpha1.ReasonLoadBalancerPending, Warning, "The load balancer of `expose` or `service` has no address yet. The condition is removed when an address is assigned."),
	)
}
