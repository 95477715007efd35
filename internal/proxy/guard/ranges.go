// SPDX-License-Identifier: Apache-2.0

package guard

import "net/netip"

// Ranges are addresses for which something holds.
type Ranges []netip.Prefix

// ParseRanges reads ranges. One that cannot be read holds nobody.
func ParseRanges(cidrs []string) Ranges {
	ranges := make(Ranges, 0, len(cidrs))
	for _, cidr := range cidrs {
		if prefix, err := netip.ParsePrefix(cidr); err == nil {
			ranges = append(ranges, prefix.Masked())
		}
	}
	return ranges
}

// Contain reports whether an address is in one of the ranges.
func (r Ranges) Contain(address netip.Addr) bool {
	for _, prefix := range r {
		if prefix.Contains(address.Unmap()) {
			return true
		}
	}
	return false
}

// sharedSpace (RFC 6598) is as private as the private ranges; tunnels and pods use it.
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

// Hidden reports whether an address is likely that of whoever passed a connection
// on, and so of any number of players: one of the cluster, or a private one. Load
// balancers have those, and pods whose ranges no node names.
func Hidden(address netip.Addr, cluster Ranges) bool {
	return address.IsPrivate() || sharedSpace.Contains(address) || cluster.Contain(address)
}
