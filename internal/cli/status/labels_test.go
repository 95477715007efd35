// SPDX-License-Identifier: Apache-2.0

package status

import (
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

func TestLabelsAreShownAsText(t *testing.T) {
	text := printer{}.text(network(t, func(o *overview.Objects) {
		o.Servers.Items[1].Status.Labels = map[string]string{"mode": "duel", "map": "Old Dōjō"}
		// No agent reports these, but a user can write a status.
		o.Servers.Items[0].Status.Labels = map[string]string{"\x1b[2J": "\x1b[2J\n"}
	}))
	for _, want := range []string{`hub-a: Ready, 7/50 players, map="Old Dōjō" mode="duel"`, "hub-b: Ready, 0/50 players, \ufffd" + `[2J="\x1b[2J\n"`} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in:\n%s", want, text)
		}
	}
}
