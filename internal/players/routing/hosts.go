// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"regexp"
	"strings"
)

// wildcard is the prefix of a host that matches all subdomains.
const wildcard = "*."

// cloudflareTarget matches what Cloudflare puts before the owner's name when it replaces the target
// of an SRV record, because that target is proxied (PaperMC/Velocity, pull request 1497).
var cloudflareTarget = regexp.MustCompile(`^_dc-srv\.[^.]+\._minecraft\._tcp\.`)

// ForcedHost routes the players who connect to a host name to specific groups.
type ForcedHost struct {
	// Host is a normalized name. With the prefix "*." it matches subdomains at any depth, but not
	// the name itself.
	Host   string
	Groups []string
}

// ForcedGroups returns the groups for the host that a player connected to, in the order in which
// they are tried, or nil. An exact match wins over a wildcard, and a longer wildcard wins over a
// shorter wildcard. Cloudflare's generated target is an exact match for the owner's name. It is not
// normalized to that name, because a transferred client must connect to the target again.
func ForcedGroups(hosts []ForcedHost, connectedTo string) []string {
	name := cloudflareTarget.ReplaceAllLiteralString(connectedTo, "")
	var best *ForcedHost
	for i := range hosts {
		h := &hosts[i]
		if h.Host == name {
			return h.Groups
		}
		if h.matchesWildcard(connectedTo) && (best == nil || len(h.Host) > len(best.Host)) {
			best = h
		}
	}
	if best == nil {
		return nil
	}
	return best.Groups
}

// matchesWildcard reports whether h is a wildcard that matches name.
func (h *ForcedHost) matchesWildcard(name string) bool {
	parent, ok := strings.CutPrefix(h.Host, wildcard)
	return ok && strings.HasSuffix(name, "."+parent)
}
