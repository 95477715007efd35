// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"net/netip"
	"slices"
)

// Ranges is a list of IP address ranges.
type Ranges []netip.Prefix

// ParseRanges parses CIDR ranges and skips invalid entries.
func ParseRanges(cidrs []string) Ranges {
	ranges := make(Ranges, 0, len(cidrs))
	for _, cidr := range cidrs {
		if prefix, err := netip.ParsePrefix(cidr); err == nil {
			ranges = append(ranges, prefix.Masked())
		}
	}
	return ranges
}

// Contains reports whether an address is in one of the ranges.
func (r Ranges) Contains(address netip.Addr) bool {
	return slices.ContainsFunc(r, func(prefix netip.Prefix) bool { return prefix.Contains(address.Unmap()) })
}

// sharedSpace is the shared address space of RFC 6598. It is treated as private, because tunnels
// and pods use it.
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

// IsInternal reports whether an address is private or belongs to the cluster. Such an address probably
// belongs to a node, pod or load balancer that forwards the connections of many players.
func IsInternal(address netip.Addr, cluster Ranges) bool {
	return address.IsPrivate() || sharedSpace.Contains(address) || cluster.Contains(address)
}
