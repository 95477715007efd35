// SPDX-License-Identifier: Apache-2.0

package fleet

import "fmt"

// The shape of a network, at every size.
const (
	// ServersPerGroup is the minimum size of each ServerGroup.
	ServersPerGroup = 10
	// Slots is the number of seats on a server.
	Slots = 200
	// SpareSlots is 100 less than the free seats of a group. Random moves therefore do not make a
	// group grow, but one full server does.
	SpareSlots = ServersPerGroup*(Slots-playersPerServer) - 100

	playersPerServer = 50
	serversPerProxy  = 50
	serversPerNode   = 25
	// maxSize keeps the number of proxies and of pod addresses within their limits.
	maxSize = 10_000
)

// Size is the number of servers in a network.
type Size int

// Validate returns an error if no network has this size.
func (s Size) Validate() error {
	if s < ServersPerGroup || s > maxSize || s%ServersPerGroup != 0 {
		return fmt.Errorf("the number of servers is %d; use a multiple of %d, from %[2]d to %d", s, ServersPerGroup, maxSize)
	}
	return nil
}

// Groups returns the names of the ServerGroups.
func (s Size) Groups() []string {
	names := make([]string, s/ServersPerGroup)
	for i := range names {
		names[i] = fmt.Sprintf("game-%03d", i)
	}
	return names
}

// Players returns the number of players.
func (s Size) Players() int { return int(s) * playersPerServer }

// Proxies returns the number of proxies.
func (s Size) Proxies() int { return max(2, int(s)/serversPerProxy) }

func (s Size) nodes() int { return max(2, int(s)/serversPerNode) }
