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
	maxMinorSkew = 1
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
// none. A peer is unsupported if it is more than one minor version behind the manager or has an
// earlier major version. Versions that cannot be parsed, such as "dev", are ignored.
func OutdatedPeers(manager string, peers []Peer) string {
	managerVersion, err := version.ParseGeneric(manager)
	if err != nil {
		return ""
	}
	oldest := version.MajorMinor(managerVersion.Major(), max(managerVersion.Minor(), maxMinorSkew)-maxMinorSkew)
	var names []string
	accepted := manager
	for _, peer := range peers {
		// Parsing is slow, and most peers have the same version.
		if peer.Version == accepted {
			continue
		}
		peerVersion, err := version.ParseGeneric(peer.Version)
		if err != nil || peerVersion.AtLeast(oldest) {
			accepted = peer.Version
			continue
		}
		names = append(names, fmt.Sprintf("%s (%d.%d)", peer.Pod, peerVersion.Major(), peerVersion.Minor()))
	}
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("operator %s supports agents and proxies of version %s or later, but older versions run in %s",
		manager, oldest, strings.Join(shorten.List(names, maxListedPeers), ", "))
}
