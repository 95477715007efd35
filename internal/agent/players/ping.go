// SPDX-License-Identifier: Apache-2.0

package players

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/minecraft/ping"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Ping asks the game for its status, as a client with the given protocol number.
func (w *Watcher) Ping(ctx context.Context, number int32) (ping.Status, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", w.address(w.cfg.Port))
	if err != nil {
		return ping.Status{}, fmt.Errorf("pinging the game: %w", err)
	}
	return ping.Over(ctx, conn, protocol.Handshake{
		Protocol: number, RawHost: w.cfg.Host + w.cfg.HostQuery(), Port: uint16(w.cfg.Port), Intent: protocol.IntentStatus,
	})
}

// pingAndCount counts the connections to the game's port if a plugin hides the count. With an unknown
// count, no player would get a seat. A status that also lacks the version does not show a running game.
func (w *Watcher) pingAndCount(ctx context.Context) (ping.Status, error) {
	status, err := w.Ping(ctx, w.cfg.Protocol)
	if !errors.Is(err, ping.ErrNoCount) || status.Version == "" && status.Protocol == 0 {
		w.peers = peerCounter{}
		return status, err
	}
	// The containers of a pod share these tables. A kernel without IPv6 lacks the second.
	ipv4, err := os.ReadFile("/proc/net/tcp")
	if err != nil {
		return status, fmt.Errorf("counting the game's connections: %w", err)
	}
	ipv6, _ := os.ReadFile("/proc/net/tcp6")
	status.Online = w.peers.count(string(ipv4)+string(ipv6), w.cfg.Port)
	return status, nil
}

// peerCounter counts the connections to a port. After its first call, a connection counts once it has
// been seen twice, so that a server list ping is no player.
type peerCounter struct{ last map[string]bool }

func (c *peerCounter) count(table string, port int32) int {
	const local, remote, state, established = 1, 2, 3, "01"
	suffix, seen, count := fmt.Sprintf(":%04X", port), map[string]bool{}, 0
	for line := range strings.Lines(table) {
		if row := strings.Fields(line); len(row) > state && row[state] == established && strings.HasSuffix(row[local], suffix) {
			seen[row[remote]] = true
			if c.last == nil || c.last[row[remote]] {
				count++
			}
		}
	}
	c.last = seen
	return count
}
