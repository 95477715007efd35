// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"github.com/spawnery/spawnery-operator/internal/proxy/access/grants"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/permissions"
)

// hasQueuePriority reports whether a player comes before the others in a group's queue.
func (p *Proxy) hasQueuePriority(player permissions.Player, group string) bool {
	return p.grants.Has(player, grants.QueuePriority+group)
}
