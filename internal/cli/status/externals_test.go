// SPDX-License-Identifier: Apache-2.0

package status

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

func TestExternalServers(t *testing.T) {
	const (
		object = "items: [{metadata: {name: modded, namespace: mc}, spec: {networkRef: {name: production}, address: 'm.test:1', maxPlayers: 40}, status: {observedGeneration: 0, "
		down   = "conditions: [{type: Reachable, status: 'False', reason: Unreachable, message: down}, {type: Ready, status: 'False', reason: GameNotReady, message: down}]"
	)
	for status, wanted := range map[string][]string{
		"players: 3, conditions: [{type: Ready, status: 'True'}]": {"No problems.", "mc: 10 players", "ExternalServer modded: Ready, 3/40 players, address m.test:1"},
		down: {"Error: ExternalServer modded: Unreachable\n  down\n", "why externalserver/modded", "modded: not ready, Unreachable, address"},
		"conditions: [{type: Ready, status: 'False', reason: AgentNotRunning, message: no node}]": {"Warning: ExternalServer modded: AgentNotRunning\n  no node"},
	} {
		text := printer{}.text(network(t, func(o *overview.Objects) {
			o.ProxyGroups.Items[0].Spec.Routing.FallbackGroups = []string{"modded"}
			if err := yaml.UnmarshalStrict([]byte(object+status+"}}]"), &o.Externals); err != nil {
				t.Fatal(err)
			}
		}))
		for _, want := range wanted {
			if !strings.Contains(text, want) {
				t.Errorf("%q is missing in:\n%s", want, text)
			}
		}
	}
}
