// SPDX-License-Identifier: Apache-2.0

package nodes

import (
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// Addresses returns the sorted CIDR ranges of the nodes and their pods. Pod ranges are missing if
// the network plugin assigns addresses without setting podCIDRs on the nodes.
func (v View) Addresses() []string {
	var ranges []string
	for _, node := range v.byName {
		ranges = append(ranges, RangesOf(node)...)
	}
	slices.Sort(ranges)
	return slices.Compact(ranges)
}

// RangesOf returns the CIDR ranges of one node and its pods.
func RangesOf(node *corev1.Node) []string {
	var ranges []string
	for _, nodeAddress := range node.Status.Addresses {
		address, err := netip.ParseAddr(nodeAddress.Address)
		if err == nil && (nodeAddress.Type == corev1.NodeInternalIP || nodeAddress.Type == corev1.NodeExternalIP) {
			ranges = append(ranges, netip.PrefixFrom(address.WithZone(""), address.BitLen()).String())
		}
	}
	return append(ranges, node.Spec.PodCIDRs...)
}
