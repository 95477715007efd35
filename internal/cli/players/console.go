// SPDX-License-Identifier: Apache-2.0

package players

import (
	"context"

	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

// Player is a player and their proxy, for the web console.
type Player = player

// Online returns the players of all proxies, without their addresses. If a proxy does not answer, it
// returns the players of the others, and an error.
func Online(ctx context.Context, c *cluster.Client) ([]Player, error) {
	found, err := findProxies(ctx, c, nil)
	if err != nil {
		return nil, err
	}
	result := found.list(ctx, admin.Request{})
	return result.Players, result.check("")
}
