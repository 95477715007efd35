// SPDX-License-Identifier: Apache-2.0

// Package iprange reads the addresses and ranges of bans, for the manager, the proxy and the plugin.
package iprange

import (
	"errors"
	"net/netip"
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
