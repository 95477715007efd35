// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// sentSpectators is the spectator list that was last sent to a session.
type sentSpectators struct {
	spectators *agentv1alpha1.Spectators
	at         time.Time
}

// pickSpectators returns the server's spectator list if it has changed or a resync is due. A
// session starts with an empty list, so nothing is sent until there is a spectator.
func (s *ServerSession) pickSpectators(now time.Time) (*agentv1alpha1.Spectators, time.Duration) {
	if s.spectators.spectators == nil && s.server.place.spectators == 0 {
		return nil, ResyncInterval
	}
	wanted := s.server.listSpectators()
	switch {
	case s.spectators.spectators == nil && len(wanted.GetPlayers()) == 0:
		return nil, ResyncInterval
	case now.Sub(s.spectators.at) < ResyncInterval && proto.Equal(wanted, s.spectators.spectators):
		return nil, ResyncInterval - now.Sub(s.spectators.at)
	}
	s.spectators = sentSpectators{spectators: wanted, at: now}
	return wanted, 0
}

// listSpectators lists the spectators on a server, from the latest reports of its network's proxies.
// A spectator is a player who joined with the permission to join full servers.
func (s *server) listSpectators() *agentv1alpha1.Spectators {
	list := &agentv1alpha1.Spectators{}
	for _, entry := range s.place.entries {
		if entry.spectator && entry.proxy.pod.Network == s.pod.Network {
			list.Players = append(list.Players, entry.identity())
		}
	}
	slices.SortFunc(list.Players, func(a, b *agentv1alpha1.Player) int {
		return cmp.Compare(playerKey(a.GetName()), playerKey(b.GetName()))
	})
	return list
}
