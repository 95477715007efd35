// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/agent/players"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

func TestThrottleThatTheImageHasTurnedOnIsReported(t *testing.T) {
	spec := serverspec.Spec{Flavor: serverspec.FlavorPaper, Forwarding: serverspec.ForwardingGame, DataDir: t.TempDir()}
	filetree.Tree{"config/paper-global.yml": "_version: 32\nmisc: {connection-throttle: 4000}"}.Write(t, spec.DataDir)
	a, choices := &Agent{cfg: Config{Spec: spec}}, gameconfig.ChoicesOf(spec, gameconfig.Overlays{}, nil, nil)
	if choices.IsEmpty() {
		t.Error("the agent would skip the review")
	}
	for version, want := range map[string]bool{"Paper 26.4.1": true, "Paper 26.3": false} {
		ignored := choices.Review(a.describeGame(t.Context(), players.Observation{Version: version})).Ignored
		if strings.Contains(strings.Join(ignored, " "), "misc.connection-throttle") != want {
			t.Errorf("%s: the review is %q, want a warning: %t", version, ignored, want)
		}
	}
}
