// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"slices"
	"time"
)

// pruneStaleRosters removes players from the rosters of disconnected proxies if a connected proxy
// has reported them since. The players of a crashed proxy reconnect through another proxy, and must
// be counted only once. Connected proxies correct their rosters themselves.
func (s *Store) pruneStaleRosters(ns *namespace, now time.Time) {
	removals := map[*proxy][]rosterChange{}
	for pl := range ns.shared {
		for entry := pl.entries; entry != nil; entry = entry.next {
			if !entry.proxy.connected() && pl.reportedAfter(entry.proxy) {
				removals[entry.proxy] = append(removals[entry.proxy], rosterChange{key: pl.key})
			}
		}
	}
	for stale, changes := range removals {
		s.updateRoster(stale, changes, now)
		stale.deltas.session = nil
	}
}

// reportedAfter reports whether another connected proxy of the same network has the player in a
// newer report.
func (pl *player) reportedAfter(stale *proxy) bool {
	newer := func(p *proxy) bool { return p != nil && p.isPeerOf(stale) && p.sampledAt.After(stale.sampledAt) }
	for entry := pl.entries; entry != nil; entry = entry.next {
		if newer(entry.proxy) {
			return true
		}
	}
	return slices.ContainsFunc(pl.lists, func(list *nameList) bool { return newer(list.proxy) })
}
