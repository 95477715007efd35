// SPDX-License-Identifier: Apache-2.0

package why

import (
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

func TestDrainIsDescribedTruly(t *testing.T) {
	const world = `spec: {type: Persistent, replicas: 1}`
	check(t, target{overview.KindServer, "mc", "hub-a"}, map[string]situation{
		"the proxy authenticates": {group: world, server: `spec: {ordinal: 0}`, want: []string{"moved to the fallback groups"}},
		"the game authenticates": {
			group: world, server: `spec: {ordinal: 0}, status: {authentication: Game}`, want: []string{"warned and disconnected"}, wantNot: []string{"players are moved"},
		},
		"the claim is being deleted": {
			group: world, server: `spec: {ordinal: 0}, status: {conditions: [{type: Accepted, status: "False", reason: ClaimTerminating}]}`,
			want: []string{"files export"}, wantNot: []string{"spawnery drain"},
		},
	})
}
