// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
)

const (
	// maxMinorSkew is the number of minor versions that a peer may be behind the manager.
	maxMinorSkew = 2
	// maxListedPeers limits the number of peers in the message.
	maxListedPeers = 5
)

// Peer is an agent or a proxy.
type Peer struct {
	// Pod is the name of the peer's pod.
	Pod string
	// Version comes from the Hello message that the peer sends when it connects. It is empty until
	// then.
	Version string
}

// OutdatedPeers returns a condition message that lists the unsupported peers, or "" if there are
// none. A peer is unsupported if it is more than two minor versions behind the manager or has an
// earlier major version. Versions that cannot be parsed, such as "dev", are ignored.
func OutdatedPeers(manager string, peers []Peer) string {
	managerVersion, err := version.ParseGeneric(manager)
	if err != nil {
		return ""
	}
	oldest := version.MajorMinor(managerVersion.Major(), max(managerVersion.Minor(), maxMinorSkew)-maxMinorSkew)
	pods, _ := peersBefore(oldest, manager, peers)
	if pods == "" {
		return ""
	}
	return fmt.Sprintf("operator %s supports agents and proxies of version %s or later, but older versions run in %s", manager, oldest, pods)
}

// peersBefore names the peers that are older than limit, and returns the oldest of their versions. The
// version accepted is known not to be older.
func peersBefore(limit *version.Version, accepted string, peers []Peer) (string, *version.Version) {
	var names []string
	oldest := limit
	for _, peer := range peers {
		// Parsing is slow, and most peers have the same version.
		if peer.Version == accepted {
			continue
		}
		peerVersion, err := version.ParseGeneric(peer.Version)
		if err != nil || peerVersion.AtLeast(limit) {
			accepted = peer.Version
			continue
		}
		names = append(names, fmt.Sprintf("%s (%d.%d)", peer.Pod, peerVersion.Major(), peerVersion.Minor()))
		if peerVersion.LessThan(oldest) {
			oldest = peerVersion
		}
	}
	return strings.Join(shorten.List(names, maxListedPeers), ", "), oldest
}
