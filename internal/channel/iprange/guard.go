// SPDX-License-Identifier: Apache-2.0

package iprange

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
)

// ErrNeedsManifest is the error of CheckBan for a range that only a manifest can ban.
var ErrNeedsManifest = errors.New("is wider than /16, or /32 for IPv6")

// internalRanges are the private, shared, loopback, link-local and unspecified addresses. Such an
// address probably belongs to a node or a load balancer.
var internalRanges = []netip.Prefix{
	netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("172.16.0.0/12"), netip.MustParsePrefix("192.168.0.0/16"),
	netip.MustParsePrefix("100.64.0.0/10"), netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("169.254.0.0/16"),
	netip.MustParsePrefix("0.0.0.0/8"), netip.MustParsePrefix("::/127"), netip.MustParsePrefix("fc00::/7"), netip.MustParsePrefix("fe80::/10"),
}

// Forwarder is a machine that forwards the connections of many players.
type Forwarder struct {
	// Name is a phrase such as "the addresses of node a".
	Name   string
	Ranges []string
}

// CheckBan is the guard of every command that bans an address. It refuses a range that could lock out
// all players. Like those of Parse, its error continues a sentence that names the range.
func CheckBan(prefix netip.Prefix, forwarders []Forwarder) error {
	switch {
	case widerThan(prefix, 16, 32):
		return ErrNeedsManifest
	case slices.ContainsFunc(internalRanges, prefix.Overlaps):
		return errors.New("is not public, so it may belong to a load balancer or router through which all players connect")
	}
	for _, forwarder := range forwarders {
		for _, text := range forwarder.Ranges {
			// Parse refuses a trusted range such as 0.0.0.0/0, which identifies no machine.
			if other, err := Parse(text); err == nil && other.Overlaps(prefix) {
				return fmt.Errorf("overlaps %s, so a ban could lock out all players", forwarder.Name)
			}
		}
	}
	return nil
}
