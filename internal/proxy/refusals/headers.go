// SPDX-License-Identifier: Apache-2.0

package refusals

import (
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
)

const (
	headerMemory   = 10 * time.Minute
	maxHeaderPeers = 4
)

// UntrustedHeaders remembers the last peers whose PROXY header was refused. The zero value is empty, and
// safe for concurrent use.
type UntrustedHeaders struct {
	mu   sync.Mutex
	sent []sentHeader
}

type sentHeader struct {
	peer netip.Addr
	at   time.Time
}

// Record adds a peer.
func (u *UntrustedHeaders) Record(peer netip.Addr, now time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	others := slices.DeleteFunc(u.sent, func(header sentHeader) bool { return header.peer == peer })
	u.sent = append(others[max(0, len(others)+1-maxHeaderPeers):], sentHeader{peer, now})
}

// Peers returns the recent peers that are still outside trustedCIDRs, sorted.
func (u *UntrustedHeaders) Peers(trustedCIDRs []string, now time.Time) []string {
	u.mu.Lock()
	defer u.mu.Unlock()
	var peers []string
	for _, header := range u.sent {
		if now.Sub(header.at) < headerMemory && !guard.ParseRanges(trustedCIDRs).Contains(header.peer) {
			peers = append(peers, header.peer.String())
		}
	}
	slices.Sort(peers)
	return peers
}
