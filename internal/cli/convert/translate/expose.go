// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// firstNodePort is the node port of a proxy whose old Service names none.
const firstNodePort = 30565

// proxySuffix makes the name of a ProxyGroup from that of its first fallback group.
const proxySuffix = "-edge"

// entrance is the port of an old Service that players connect to. It is the zero value if there is none.
type entrance struct {
	service *corev1.Service
	port    corev1.ServicePort
}

// reach orders the types of a Service by who can connect to them.
func reach(service *corev1.Service) int {
	if service == nil {
		return -1
	}
	return max(0, slices.Index([]corev1.ServiceType{corev1.ServiceTypeClusterIP, corev1.ServiceTypeNodePort, corev1.ServiceTypeLoadBalancer}, service.Spec.Type))
}

func typeOf(service *corev1.Service) v1alpha1.ServiceType {
	return []v1alpha1.ServiceType{v1alpha1.ServiceClusterIP, v1alpha1.ServiceNodePort, v1alpha1.ServiceLoadBalancer}[max(0, reach(service))]
}

// entranceOf returns the most public Service that leads to one of the TCP ports.
func entranceOf(services []corev1.Service, targets ...int32) entrance {
	var best entrance
	for i := range services {
		for _, port := range services[i].Spec.Ports {
			if port.Protocol != corev1.ProtocolUDP && slices.Contains(targets, port.TargetPort.IntVal) && reach(&services[i]) > reach(best.service) {
				best = entrance{&services[i], port}
			}
		}
	}
	return best
}

// connect gives each group its way in: a Service, a proxy of its own, or the proxy that replaces a router.
func (t *translation) connect() error {
	routed := slices.DeleteFunc(slices.Clone(t.groups), func(g *group) bool {
		return len(g.old.Hosts) == 0 && !g.old.Default && g.spec.Server.Authentication == v1alpha1.AuthenticationGame
	})
	if len(routed) == 0 && t.Front != nil {
		routed = t.groups[:1]
	}
	for _, g := range t.groups {
		own := entranceOf(g.old.Services, g.gamePort())
		if err := g.checkService(own.service); err != nil {
			return err
		}
		if slices.Contains(routed, g) {
			g.exposeBesideProxy(own)
		} else {
			g.exposeAlone(own)
		}
		g.addPorts(own.service)
	}
	if len(routed) == 0 {
		return nil
	}
	return t.addRouter(routed)
}

// checkService refuses to open a server to more clients than before.
func (t *translation) checkService(service *corev1.Service) error {
	if service == nil {
		return nil
	}
	spec := service.Spec
	if len(spec.LoadBalancerSourceRanges) > 0 && t.options.Expose == "" {
		return fmt.Errorf("the Service %s admits only some addresses, and Spawnery's Services have no loadBalancerSourceRanges; "+
			"choose who may connect with --expose", service.Name)
	}
	if spec.SessionAffinity == corev1.ServiceAffinityNone {
		spec.SessionAffinity = ""
	}
	if left := setup.FieldsOf(spec, "type", "ports", "selector", "externalTrafficPolicy", "internalTrafficPolicy", "clusterIP", "clusterIPs",
		"ipFamilies", "ipFamilyPolicy", "allocateLoadBalancerNodePorts", "healthCheckNodePort"); len(left) > 0 {
		t.notef("These fields of the Service %s are left out, so its address may change: %s.", service.Name, strings.Join(left, ", "))
	}
	if ptr.Deref(spec.IPFamilyPolicy, corev1.IPFamilyPolicySingleStack) != corev1.IPFamilyPolicySingleStack {
		t.notef("The Service %s has two IP families, and the new one has one.", service.Name)
	}
	return nil
}

func (g *group) exposeBesideProxy(own entrance) {
	switch {
	case reach(own.service) <= 0:
	case g.spec.Server.Authentication == v1alpha1.AuthenticationGame:
		g.expose(own)
	default:
		g.notef("port %d is left out, because players must come through the proxy.", own.port.Port)
	}
}

func (g *group) exposeAlone(own entrance) {
	if reach(own.service) <= 0 && g.options.Expose == "" {
		g.notef("the input has no public Service for the game, so only the cluster reaches the new Service. Point your tunnel or route at it, or use --expose.")
	}
	if g.spec.Sleep.AfterSeconds == 0 {
		g.expose(own)
		return
	}
	g.addProxy(g, own, v1alpha1.Routing{FallbackGroups: []string{g.name}})
}

// exposure is what the new Service takes over from the old one.
type exposure struct {
	kind        v1alpha1.ServiceType
	nodePort    int32
	annotations map[string]string
	policy      v1alpha1.TrafficPolicy
}

func (g *group) exposureOf(old entrance, kind v1alpha1.ServiceType) exposure {
	e := exposure{kind: kind}
	if old.service == nil {
		return e
	}
	e.annotations = g.ownAnnotations(old.service.Annotations)
	if kind == v1alpha1.ServiceClusterIP {
		return e
	}
	e.nodePort = old.port.NodePort
	// Kubernetes defaults to Cluster, and Spawnery to Local.
	if reach(old.service) > 0 && old.service.Spec.ExternalTrafficPolicy != corev1.ServiceExternalTrafficPolicyLocal {
		e.policy = v1alpha1.TrafficCluster
	}
	return e
}

func (g *group) expose(own entrance) {
	e := g.exposureOf(own, cmp.Or(g.options.Expose, typeOf(own.service)))
	g.spec.Expose = v1alpha1.ServerExpose{
		Type: e.kind, Port: unless(own.port.Port, setup.GamePort), NodePort: e.nodePort, Annotations: e.annotations, ExternalTrafficPolicy: e.policy,
	}
	if !g.online || g.spec.Sleep.AfterSeconds > 0 {
		g.spec.Expose.ConfirmBypass = new(true)
		g.notef("expose.confirmBypass is set. As before, players reach the game's own Service without a proxy, so no JoinRule applies to them.")
	}
	if e.kind == v1alpha1.ServiceNodePort && e.nodePort == 0 {
		g.notef("the input names no nodePort, so the port changes. To keep it, set expose.nodePort.")
	}
}

// addRouter adds the proxy that replaces mc-router or an old proxy.
func (t *translation) addRouter(routed []*group) error {
	at := slices.IndexFunc(routed, func(g *group) bool { return g.old.Default })
	if at < 0 {
		at = max(0, slices.IndexFunc(routed, func(g *group) bool { return strings.Contains(g.name, "lobby") || strings.Contains(g.name, "hub") }))
		t.notef("Players whose host name has no route join %s. To change that, edit routing.fallbackGroups.", routed[at].name)
	}
	routing := v1alpha1.Routing{FallbackGroups: []string{routed[at].name}}
	for _, g := range routed {
		for _, host := range g.old.Hosts {
			host = strings.TrimSuffix(strings.ToLower(host), ".")
			if strings.ContainsAny(host, "${}_:/") {
				g.notef("the host %q is left out, because it is no DNS name. Add the real name to routing.forcedHosts.", host)
			} else if !slices.ContainsFunc(routing.ForcedHosts, func(other v1alpha1.ForcedHost) bool { return other.Host == host }) {
				routing.ForcedHosts = append(routing.ForcedHosts, v1alpha1.ForcedHost{Host: host, Groups: []string{g.name}})
			}
		}
	}
	var front entrance
	if t.Front != nil {
		// itzg's image for Velocity and BungeeCord has used both ports.
		front = entranceOf(t.Front.Services, setup.GamePort, 25577)
	}
	if front.service == nil {
		front.service = &corev1.Service{Spec: corev1.ServiceSpec{Type: corev1.ServiceTypeLoadBalancer, ExternalTrafficPolicy: corev1.ServiceExternalTrafficPolicyLocal}}
		t.notef("The input has no Service of a router or proxy, so the new proxy gets a new address. Point your DNS names at it.")
	}
	t.addProxy(routed[at], front, routing)
	return t.checkService(front.service)
}

func (t *translation) addProxy(first *group, old entrance, routing v1alpha1.Routing) {
	name := first.name + proxySuffix
	e := first.exposureOf(old, cmp.Or(t.options.Expose, typeOf(old.service)))
	expose := v1alpha1.Expose{Type: v1alpha1.ExposeType(e.kind)}
	switch e.kind {
	case v1alpha1.ServiceClusterIP:
		expose.ClusterIP.Address = naming.ProxyServiceName(name) + "." + t.namespace + ".svc"
	case v1alpha1.ServiceNodePort:
		expose.NodePort = v1alpha1.ExposeByNodePort{Port: cmp.Or(e.nodePort, firstNodePort+int32(len(t.proxies))), ExternalTrafficPolicy: e.policy}
		if e.nodePort == 0 {
			t.notef("The input names no nodePort, so the proxy %s gets %d.", name, expose.NodePort.Port)
		}
	case v1alpha1.ServiceLoadBalancer:
		if expose.LoadBalancer.ExternalTrafficPolicy = e.policy; len(e.annotations) > 0 {
			expose.LoadBalancer.Annotations, e.annotations = e.annotations, nil
		}
	}
	if left := setup.FieldsOf(e.annotations); len(left) > 0 {
		t.notef("The proxy %s has no place for these annotations: %s.", name, strings.Join(left, ", "))
	}
	if port := old.port.Port; port != 0 && port != setup.GamePort && e.kind != v1alpha1.ServiceNodePort {
		t.notef("Players connect to the proxy %s on port %d, and no longer on %d.", name, setup.GamePort, port)
	}
	t.proxies = append(t.proxies, &v1alpha1.ProxyGroup{
		TypeMeta: typeMeta("ProxyGroup"), ObjectMeta: t.objectMeta(name),
		Spec: v1alpha1.ProxyGroupSpec{NetworkRef: v1alpha1.NetworkReference{Name: t.network}, Expose: expose, Routing: routing},
	})
}
