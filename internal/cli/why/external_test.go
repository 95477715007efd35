// SPDX-License-Identifier: Apache-2.0

package why

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

func TestExternalServer(t *testing.T) {
	const start = "Externals: {items: [{metadata: {name: modded, namespace: mc}, spec: {networkRef: {name: production}, address: 'm.test:1', maxPlayers: 40"
	check(t, target{overview.KindExternalServer, "mc", "modded"}, map[string]situation{
		"it is down": {
			others:  start + "}, status: {observedGeneration: 0, conditions: [{type: Reachable, status: 'False', reason: Unreachable, message: no answer}]}}]}",
			want:    []string{"modded: not ready, Unreachable", "Reachable: no answer.", "manages the server's 40 seats", "kubectl logs modded-external -n mc"},
			wantNot: []string{"any name"},
		},
		"it has no forwarding": {
			others: start + ", forwarding: None}, status: {observedGeneration: 0, players: 1, conditions: [{type: Ready, status: 'True'}]}}]}",
			want:   []string{"modded: Ready, 1/40 players", "any player name"},
		},
	})
}
