// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"slices"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// FuzzLine passes arbitrary command lines to Run and Suggest, for a player with several
// permissions.
func FuzzLine(f *testing.F) {
	for _, line := range []string{
		"cloud", "cloud list lobby", "cloud help", "cloud info lobby-a", "cloud scale lobby 3 for 2h",
		"server lobby-a", "send Ada lobby", "glist", "hub", "cloud  list \x00", "/", "CLOUD list",
	} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		c, caller := newTestConsole(t, permissions.CloudRead, "spawnery.command.*", "spawnery.command.glist", "spawnery.command.send"), &fakeCaller{}
		player, words := caller.Identity(), strings.Fields(line)
		reply, handled := c.Run(caller, line)
		if handled && (len(words) == 0 || !slices.Contains(c.Literals(player), words[0])) {
			t.Fatalf("%q was handled, but is not one of %q", line, c.Literals(player))
		}
		if reply.Deferred != nil {
			_ = reply.Deferred(t.Context())
		}
		_, _ = c.Suggest(player, line)
		_, _ = c.Suggest(player, "/"+line)
	})
}
