// SPDX-License-Identifier: Apache-2.0

package velocity

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Target is a ProxyGroup as Velocity reaches it.
type Target struct {
	Group *v1alpha1.ProxyGroup
	// Service is optional. It gives the node ports and the IP addresses.
	Service *corev1.Service
	// OnlineMode is that of the Network. It is optional.
	OnlineMode *bool
}

// HasUpstream reports whether a group stands behind Velocity.
func HasUpstream(group *v1alpha1.ProxyGroup) bool { return len(group.Spec.Upstream.TrustedCIDRs) > 0 }

func (t Target) entries() []v1alpha1.UpstreamEntry { return t.Group.Spec.Upstream.Entries }

// serviceHost omits the cluster's domain, which the API does not tell.
func (t Target) serviceHost() string {
	return naming.ProxyServiceName(t.Group.Name) + "." + t.Group.Namespace + ".svc"
}

// isServiceHost reports whether a host is known to be the Service.
func (t Target) isServiceHost(host string) bool {
	if full := t.serviceHost() + "."; strings.HasPrefix(full, host+".") || strings.HasPrefix(host, full) {
		return true
	}
	if t.Service == nil {
		return false
	}
	return slices.Contains(t.Service.Spec.ClusterIPs, host) ||
		slices.ContainsFunc(t.Service.Status.LoadBalancer.Ingress, func(in corev1.LoadBalancerIngress) bool { return host == in.IP || host == in.Hostname })
}

// nodePort returns the node port for a port of the Service, or 0.
func (t Target) nodePort(port int32) int32 {
	if t.Service != nil {
		for _, p := range t.Service.Spec.Ports {
			if p.Port == port {
				return p.NodePort
			}
		}
	}
	return 0
}

// reaches reports whether the port of an address belongs to a port of the Service. A node port does
// not work on the Service's own address.
func (t Target) reaches(a address, port int32) bool {
	return a.port == port || !t.isServiceHost(a.host) && a.port == t.nodePort(port)
}
