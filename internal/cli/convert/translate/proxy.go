// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// firstNodePort is the node port of the first proxy.
const firstNodePort = 30565

// proxySuffix makes the name of a ProxyGroup from that of its first fallback group.
const proxySuffix = "-edge"

// frontPorts are the ports that itzg's image for Velocity and BungeeCord has used.
var frontPorts = []int32{setup.GamePort, 25577}

func lobbyOf(groups []*group) *group {
	return groups[max(0, slices.IndexFunc(groups, func(g *group) bool { return strings.Contains(g.name, "lobby") || strings.Contains(g.name, "hub") }))]
}

// checkOldProxy says what a server loses if its players no longer pass the old proxy.
func (g *group) checkOldProxy() {
	if !g.wasProxied || g.Upstream != "" && g.Front == nil && !g.gameAuthenticates() {
		return
	}
	g.notef(`the old proxy no longer routes to this server. That proxy's plugins, bans, allowlists and VPN check no longer apply to this server's players. ` +
		`See "Keep Velocity: Bedrock, old clients and proxy plugins" in the manual.`)
	if !g.online {
		g.Losef(setup.Opens, "in offline mode anyone can join %s under any name, and no login plugin of the old proxy applies; install a login plugin in the game", g.old.Name)
	}
}

func (t *translation) addFront(routed []*group) error {
	switch {
	case len(routed) == 0:
		return nil
	case t.Upstream != "" && t.Front == nil:
		t.addBehindUpstream(routed)
		return nil
	}
	return t.replaceFront(routed)
}

// replaceFront adds the proxy that replaces mc-router or an old proxy.
func (t *translation) replaceFront(routed []*group) error {
	var front setup.Workload
	if t.Front != nil {
		front = *t.Front
	}
	old := entranceOf(front.Services, frontPorts...)
	if t.options.Expose == "" && !t.keepsAddress(old.service) && reach(old.service) <= 0 {
		shown := "does not include an old router or proxy whose public port the new proxy could take over"
		if address := front.BoundTo[old.port.TargetPort.IntVal]; address != "" {
			shown = "opens the port of " + front.Name + " only on " + address
		}
		return fmt.Errorf("%s needs a new proxy, and the input %s; %s", routed[0].old.Name, shown, chooseExposure)
	}
	if t.HasProxy && t.Front != nil {
		t.Before.Addf("Copy the settings of %s into the manifest's ProxyGroup: the old proxy's fallback servers into routing.fallbackGroups, its forced hosts into routing.forcedHosts, "+
			"and its MOTD into config.motd. If your load balancer sends the PROXY protocol, list its addresses in config.proxyProtocol.trustedCIDRs, or nobody can join.", front.Name)
	}
	t.noteFurtherPorts(front, old)
	first, routing := t.routingFor(routed)
	first.addProxy(front, old, routing)
	return nil
}

func (t *translation) noteFurtherPorts(front setup.Workload, old entrance) {
	for _, service := range front.Services {
		for _, port := range service.Spec.Ports {
			if !leadsTo(port, old.port.TargetPort.IntVal) {
				t.Notef("Port %d of %s is left out, because a ProxyGroup has only the game's port. Run the service that used this port, such as Geyser or voice chat, on the game server instead.",
					port.Port, front.Name)
			}
		}
	}
}

// routingFor also returns the fallback group.
func (t *translation) routingFor(routed []*group) (*group, v1alpha1.Routing) {
	var routing v1alpha1.Routing
	first := lobbyOf(routed)
	switch at := slices.IndexFunc(routed, func(g *group) bool { return g.old.Default }); {
	case at >= 0:
		first = routed[at]
	case slices.ContainsFunc(routed, func(g *group) bool { return len(g.old.Hosts) > 0 }):
		routing.RefuseUnknownHosts = new(true)
		t.Notef("The proxy refuses host names that are not in routing.forcedHosts, as a router without a default route does.")
	default:
		t.Notef("Players join %s first. To change that, edit routing.fallbackGroups.", first.name)
	}
	routing.FallbackGroups = []string{first.name}
	for _, g := range routed {
		for _, host := range g.old.Hosts {
			host = strings.TrimSuffix(strings.ToLower(host), ".")
			if strings.ContainsAny(host, "${}_:/") {
				g.notef("the host %q is left out, because it is not a DNS name. Add the real name to routing.forcedHosts.", host)
			} else if !slices.ContainsFunc(routing.ForcedHosts, func(other v1alpha1.ForcedHost) bool { return other.Host == host }) {
				routing.ForcedHosts = append(routing.ForcedHosts, v1alpha1.ForcedHost{Host: host, Groups: []string{g.name}})
			}
		}
	}
	return first, routing
}

func (t *translation) addressOf(proxy string) string {
	return naming.ProxyServiceName(proxy) + "." + t.Namespace + ".svc"
}

// addProxy adds a proxy that is named after the group, and takes the players of an old workload.
func (g *group) addProxy(from setup.Workload, old entrance, routing v1alpha1.Routing) {
	name, kind := g.name+proxySuffix, g.newType(old)
	spec := v1alpha1.ProxyGroupSpec{NetworkRef: v1alpha1.NetworkReference{Name: g.network}, Expose: v1alpha1.Expose{Type: v1alpha1.ExposeType(kind)}, Routing: routing}
	port := int32(setup.GamePort)
	switch kind {
	case v1alpha1.ServiceClusterIP:
		spec.Expose.ClusterIP.Address = g.addressOf(name)
	case v1alpha1.ServiceNodePort:
		port = firstNodePort + int32(len(g.proxies))
		spec.Expose.NodePort.Port = port
	case v1alpha1.ServiceLoadBalancer:
	}
	if old.service != nil && old.port.Port != port && !g.keepsAddress(old.service) {
		g.Notef("Players connect to the proxy %s on port %d, and no longer on %d.", name, port, old.port.Port)
	}
	g.keepForProxy(from, old.port.TargetPort.IntVal, name)
	g.proxies = append(g.proxies, &v1alpha1.ProxyGroup{TypeMeta: typeMeta("ProxyGroup"), ObjectMeta: g.objectMeta(name), Spec: spec})
}
