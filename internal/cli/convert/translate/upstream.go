// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

const (
	firstEntryPort = 25601
	// UpstreamKey is the key of the forwarding secret in the Secret of spec.upstream.
	UpstreamKey = "secret"
)

// privateRanges stand for the pods' range, which the input does not show. The secret proves who connects.
var privateRanges = []string{"10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"}

// addBehindUpstream adds proxies that only the old Velocity or Gate can use.
func (t *translation) addBehindUpstream(routed []*group) {
	first := lobbyOf(routed)
	name := first.name + proxySuffix
	first.upstream = []SecretKey{{Name: UpstreamKey}}
	upstream := v1alpha1.Upstream{SecretRef: v1alpha1.LocalReference{Name: first.name + upstreamSuffix}, TrustedCIDRs: privateRanges}
	for i, g := range routed {
		upstream.Entries = append(upstream.Entries, v1alpha1.UpstreamEntry{Name: g.name, Group: g.name, Port: firstEntryPort + int32(i)})
	}
	t.proxies = append(t.proxies, &v1alpha1.ProxyGroup{TypeMeta: typeMeta("ProxyGroup"), ObjectMeta: t.objectMeta(name), Spec: v1alpha1.ProxyGroupSpec{
		NetworkRef: v1alpha1.NetworkReference{Name: t.network}, Upstream: upstream, Routing: v1alpha1.Routing{FallbackGroups: []string{first.name}},
		Expose: v1alpha1.Expose{Type: v1alpha1.ExposeClusterIP, ClusterIP: v1alpha1.ExposeByClusterIP{Address: t.addressOf(name)}},
	}})
	t.Notef(`%s keeps its address and its plugins, and sends its players to the ProxyGroup %s. Old clients, Bedrock and voice chat have limited support in this setup, `+
		`and Gate has not been tested. See "Keep Velocity: Bedrock, old clients and proxy plugins" in the manual.`, t.Upstream, name)
	t.Before.Addf("In the manifest's ProxyGroup, give each entry in upstream.entries the name that %s uses for that server, in lower case. Copy the old proxy's fallback servers into "+
		"routing.fallbackGroups, and its forced hosts into routing.forcedHosts. Use group names in both fields. Restrict upstream.trustedCIDRs to the IP range of your pods. "+
		"If the old proxy uses ping passthrough, put the game's MOTD and icon into config.motd and config.favicon.", t.Upstream)
}
