// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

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
	if len(service.Spec.ExternalIPs) > 0 {
		return 2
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
			if leadsTo(port, targets...) && reach(&services[i]) > reach(best.service) {
				best = entrance{&services[i], port}
			}
		}
	}
	return best
}

// connect gives each group its way in: a Service, a proxy of its own, or the proxy that replaces the old front.
func (t *translation) connect() error {
	routed := slices.DeleteFunc(slices.Clone(t.groups), func(g *group) bool {
		return len(g.old.Hosts) == 0 && !g.old.Default && g.gameAuthenticates()
	})
	if len(routed) == 0 && t.Front != nil && t.HasProxy && len(t.groups) == 1 {
		routed = t.groups
	}
	var refusals []error
	for _, g := range t.groups {
		own := entranceOf(g.old.Services, g.gamePort())
		g.hidesAddresses = g.gameAuthenticates() && (slices.Contains(routed, g) || g.spec.Sleep.AfterSeconds > 0)
		if slices.Contains(routed, g) {
			g.exposeBesideProxy(own)
		} else if err := g.exposeAlone(own); err != nil {
			refusals = append(refusals, fmt.Errorf("%s %s: %w", g.old.Kind, g.old.Name, err))
		}
		g.addPorts(own.service)
		g.dropLabelsOfOldServices()
	}
	return errors.Join(append(refusals, t.addFront(routed))...)
}

func (g *group) gameAuthenticates() bool {
	return g.spec.Server.Authentication == v1alpha1.AuthenticationGame
}

const chooseExposure = "choose who may connect with --expose LoadBalancer, NodePort or ClusterIP"

func (g *group) listensOnNode() bool {
	return g.old.Pod.HostNetwork || slices.ContainsFunc(g.old.Game().Ports, func(p corev1.ContainerPort) bool {
		return p.HostPort != 0 && p.ContainerPort == g.gamePort()
	})
}

// checkWayIn refuses a server whose players come on a way that ends with the move.
func (g *group) checkWayIn(own entrance) error {
	switch address := g.old.BoundTo[g.gamePort()]; {
	case reach(own.service) > 0 || g.options.Expose != "":
	case address != "":
		return fmt.Errorf("the server's port is open only on %s, but a Service accepts every client that can reach the Service's address; %s", address, chooseExposure)
	case g.listensOnNode():
		return fmt.Errorf("players connect to a port of the server's node, but a group does not support hostPort or hostNetwork; %s", chooseExposure)
	case g.Front != nil || g.wasProxied:
		return fmt.Errorf("no player could reach the server, because the migration removes the route through the old proxy or router, "+
			"and the input has no host name for the server; to give the server its own address, %s", chooseExposure)
	case g.Compose != nil || own.service == nil:
		g.notef("the input has no public port for the game, so only clients inside the cluster can reach the new Service. Point your tunnel or route at that Service, or use --expose.")
	}
	return nil
}

func (g *group) exposeAlone(own entrance) error {
	if g.spec.Sleep.AfterSeconds == 0 {
		g.expose(own)
	} else {
		g.addProxy(g.old.Workload, own, v1alpha1.Routing{FallbackGroups: []string{g.name}})
	}
	return g.checkWayIn(own)
}

func (g *group) exposeBesideProxy(own entrance) {
	switch {
	case reach(own.service) <= 0:
	case g.gameAuthenticates():
		g.expose(own)
	default:
		g.notef("port %d is left out, because players must come through the proxy.", own.port.Port)
	}
}

// keepsAddress reports whether players go on using an old Service.
func (t *translation) keepsAddress(old *corev1.Service) bool {
	return t.Compose == nil && old != nil && cmp.Or(t.options.Expose, typeOf(old)) == typeOf(old)
}

// newType returns the type of the operator's own Service. Beside an old one that stays, it needs no address.
func (t *translation) newType(old entrance) v1alpha1.ServiceType {
	if t.keepsAddress(old.service) {
		return v1alpha1.ServiceClusterIP
	}
	kind := cmp.Or(t.options.Expose, typeOf(old.service))
	if kind != v1alpha1.ServiceClusterIP {
		t.Notef("Players get a new address, from a Service of type %s. Point your DNS names and port forwards at the new address. "+
			"A firewall in front of the old address does not protect the new address.", kind)
	}
	return kind
}

func (g *group) expose(own entrance) {
	g.spec.Expose = v1alpha1.ServerExpose{Type: g.newType(own), Port: unless(own.port.Port, setup.GamePort)}
	// The operator cannot close a Service of the owner for an allowlist.
	if !g.online || g.spec.Sleep.AfterSeconds > 0 || g.Compose == nil && own.service != nil {
		g.spec.Expose.ConfirmBypass = new(true)
		g.routinef("expose.confirmBypass is set, so the game's own whitelist and bans apply, but JoinRules do not.")
	}
}
