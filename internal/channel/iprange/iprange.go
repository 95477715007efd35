// SPDX-License-Identifier: Apache-2.0

// Package iprange reads the addresses and ranges of bans, for the manager, the proxy and the plugin.
package iprange

import (
	"errors"
	"net/netip"
	"slices"
)

// The shortest prefixes that a ban may have. Anything wider is a typing error.
const (
	minBits4 = 8
	minBits6 = 16
	// mappedBits is the length of ::ffff:0:0/96, the prefix of IPv4-mapped addresses.
	mappedBits = 96
)

// The errors of Parse continue a sentence that names the text. They do not quote it, because an
// address is personal data.
var (
	ErrMalformed = errors.New("is not an address or a range, such as 203.0.113.7 or 2001:db8::/48")
	ErrTooWide   = errors.New("is wider than /8, or /16 for IPv6")
)

// Parse reads an address or a CIDR range. It converts the IPv4-mapped form to IPv4, and clears the
// bits after the prefix.
func Parse(text string) (netip.Prefix, error) {
	prefix, err := netip.ParsePrefix(text)
	if err != nil {
		address, err := netip.ParseAddr(text)
		if err != nil {
			return netip.Prefix{}, ErrMalformed
		}
		prefix = netip.PrefixFrom(address, address.BitLen())
	}
	if prefix.Addr().Is4In6() {
		prefix = netip.PrefixFrom(prefix.Addr().Unmap(), max(prefix.Bits()-mappedBits, 0))
	}
	if widerThan(prefix, minBits4, minBits6) {
		return netip.Prefix{}, ErrTooWide
	}
	return prefix.Masked(), nil
}

// NeedsManifest reports whether a range is too wide for a command: wider than /16, or /32 for IPv6.
func NeedsManifest(prefix netip.Prefix) bool { return widerThan(prefix, 16, 32) }

// widerThan reports whether a range has fewer bits than the number for its family.
func widerThan(prefix netip.Prefix, bits4, bits6 int) bool {
	if prefix.Addr().Is4() {
		return prefix.Bits() < bits4
	}
	return prefix.Bits() < bits6
}

// Format returns a range, or a single address without its length.
func Format(prefix netip.Prefix) string {
	if prefix.IsSingleIP() {
		return prefix.Addr().String()
	}
	return prefix.String()
}

// internalRanges are the private, shared, loopback, link-local and unspecified addresses.
var internalRanges = []netip.Prefix{
	netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("172.16.0.0/12"), netip.MustParsePrefix("192.168.0.0/16"),
	netip.MustParsePrefix("100.64.0.0/10"), netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("169.254.0.0/16"),
	netip.MustParsePrefix("0.0.0.0/8"), netip.MustParsePrefix("::/127"), netip.MustParsePrefix("fc00::/7"), netip.MustParsePrefix("fe80::/10"),
}

// IsInternal reports whether a range has addresses that are not public. Such an address probably
// belongs to a node or a load balancer that forwards the connections of many players.
func IsInternal(prefix netip.Prefix) bool {
	return slices.ContainsFunc(internalRanges, prefix.Overlaps)
}

// OverlapsAny reports whether a range shares an address with one of the others. It skips those that
// Parse refuses, because a trusted range such as 0.0.0.0/0 identifies no machine.
func OverlapsAny(prefix netip.Prefix, others []string) bool {
	return slices.ContainsFunc(others, func(text string) bool {
		other, err := Parse(text)
		return err == nil && other.Overlaps(prefix)
	})
}
