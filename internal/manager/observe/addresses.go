// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"cmp"
	"context"
	"net"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// LoadBalancerAddress returns the load balancer's first address, or "" if it has none.
func LoadBalancerAddress(service *corev1.Service) string {
	for _, ingress := range service.Status.LoadBalancer.Ingress {
		if address := cmp.Or(ingress.Hostname, ingress.IP); address != "" {
			return address
		}
	}
	return ""
}

// NodeEndpoint returns host:port for a port of a node, or "" if the node does not exist.
func NodeEndpoint(ctx context.Context, reader client.Reader, name string, port int32) (string, error) {
	node, err := Get[corev1.Node](ctx, reader, "node", client.ObjectKey{Name: name})
	if node == nil {
		return "", err
	}
	return net.JoinHostPort(nodeAddress(node), strconv.Itoa(int(port))), nil
}

// nodeAddress returns an address of the node, and prefers its external IP.
func nodeAddress(node *corev1.Node) string {
	for _, kind := range []corev1.NodeAddressType{corev1.NodeExternalIP, corev1.NodeInternalIP, corev1.NodeHostName} {
		for _, address := range node.Status.Addresses {
			if address.Type == kind {
				return address.Address
			}
		}
	}
	return node.Name
}
