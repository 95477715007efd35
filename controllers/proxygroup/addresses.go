// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

const (
	// minLogins is the number of logins in ten minutes that reportAddresses needs for a reliable
	// result. With fewer logins, most of them could come from a single player who really is inside
	// the cluster's network.
	minLogins = 20
	// countedPrefix starts every message that is based on counted logins. wasCounted looks for it in
	// stored conditions, so it must not change.
	countedPrefix = "most logins that were counted came from addresses "
)

// reportAddresses sets the ClientAddressHidden condition. It uses the logins of the last ten
// minutes, or the expose settings until there are enough logins.
func reportAddresses(conditions *status.Conditions, group *v1alpha1.ProxyGroup, observed observation) {
	logins, hidden := countLogins(observed)
	switch {
	case logins >= minLogins && 2*hidden > logins:
		conditions.True(v1alpha1.ConditionClientAddressHidden, v1alpha1.ReasonClusterAddresses,
			countedPrefix+"inside the cluster or from a few shared addresses, so bans and rate limits by address cannot tell players apart: "+addressAdvice(group))
	case logins >= minLogins:
		conditions.False(v1alpha1.ConditionClientAddressHidden, v1alpha1.ReasonPlayerAddresses, countedPrefix+"outside of the cluster")
	case wasCounted(conditions, group):
		// Keep the earlier result while there are few logins, for example at night.
		conditions.Keep(v1alpha1.ConditionClientAddressHidden)
	default:
		predictAddresses(conditions, group)
	}
}

// countLogins returns the number of logins on all proxies, and how many of them came from cluster
// addresses or shared addresses.
func countLogins(observed observation) (int, int) {
	logins, hidden := 0, 0
	for _, pod := range observed.pods {
		if pod.state.Freshness == sessions.Fresh {
			origins := pod.state.Report.GetLoginOrigins()
			logins += int(origins.GetLogins())
			hidden += int(origins.GetFromCluster()) + int(origins.GetFromShared())
		}
	}
	return logins, hidden
}

// wasCounted reports whether the previous condition was based on counted logins and the spec is
// unchanged since then.
func wasCounted(conditions *status.Conditions, group *v1alpha1.ProxyGroup) bool {
	before, found := conditions.Previous(v1alpha1.ConditionClientAddressHidden)
	return found && before.ObservedGeneration == group.Generation && strings.HasPrefix(before.Message, countedPrefix)
}

// addressAdvice returns advice on how to make the players' addresses visible.
func addressAdvice(group *v1alpha1.ProxyGroup) string {
	const useProxyProtocol = "enable the PROXY protocol there, and list its addresses in config.proxyProtocol.trustedCIDRs"
	expose := group.Spec.Expose
	switch {
	case len(group.Spec.Upstream.TrustedCIDRs) > 0:
		return "these addresses are reported by the upstream proxy, so check whether the upstream proxy receives the players' real addresses"
	case len(group.Spec.Config.ProxyProtocol.TrustedCIDRs) > 0:
		return "these addresses are reported by the trusted load balancers in config.proxyProtocol, so check what forwards traffic to those load " +
			"balancers"
	case expose.Type == v1alpha1.ExposeNodePort && expose.NodePort.ExternalTrafficPolicy == v1alpha1.TrafficCluster:
		return "set expose.nodePort.externalTrafficPolicy to Local"
	case expose.Type == v1alpha1.ExposeLoadBalancer && expose.LoadBalancer.ExternalTrafficPolicy == v1alpha1.TrafficCluster:
		return "set expose.loadBalancer.externalTrafficPolicy to Local"
	case expose.Type == v1alpha1.ExposeLoadBalancer:
		return "the load balancer replaces the source address; configure the load balancer to preserve client addresses, or " + useProxyProtocol
	case expose.Type == v1alpha1.ExposeClusterIP:
		return "the gateway in front of the Service replaces the source address; " + useProxyProtocol
	}
	return "a relay, a tunnel or something in the cluster replaces the source address; " + useProxyProtocol
}

// predictAddresses predicts from the expose settings whether the players' addresses are preserved.
// It sets no condition for ClusterIP or an upstream proxy, because the user provides that route.
func predictAddresses(conditions *status.Conditions, group *v1alpha1.ProxyGroup) {
	if len(group.Spec.Upstream.TrustedCIDRs) > 0 {
		return
	}
	if len(group.Spec.Config.ProxyProtocol.TrustedCIDRs) > 0 {
		conditions.False(v1alpha1.ConditionClientAddressHidden, v1alpha1.ReasonPlayerAddresses,
			"load balancers pass on the players' addresses with the PROXY protocol (config.proxyProtocol)")
		return
	}
	expose := group.Spec.Expose
	policy := expose.NodePort.ExternalTrafficPolicy
	switch expose.Type {
	case v1alpha1.ExposeHostPort:
		conditions.False(v1alpha1.ConditionClientAddressHidden, v1alpha1.ReasonPlayerAddresses, "a host port preserves the players' addresses")
	case v1alpha1.ExposeLoadBalancer, v1alpha1.ExposeNodePort:
		if expose.Type == v1alpha1.ExposeLoadBalancer {
			policy = expose.LoadBalancer.ExternalTrafficPolicy
		}
		if policy == v1alpha1.TrafficCluster {
			conditions.True(v1alpha1.ConditionClientAddressHidden, v1alpha1.ReasonClusterAddresses,
				"externalTrafficPolicy Cluster replaces the players' addresses with a node's address, so a ban by "+
					"address affects all players; set externalTrafficPolicy to Local")
			return
		}
		conditions.False(v1alpha1.ConditionClientAddressHidden, v1alpha1.ReasonPlayerAddresses, "externalTrafficPolicy Local preserves the players' addresses")
	case v1alpha1.ExposeClusterIP:
	}
}
