// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"slices"
	"strings"
	"testing"
)

// New game versions add keys, and an older Spawnery release must not reject them as typing errors.
// To simulate this, the test removes each key from its list and checks it against the remaining
// keys. Paper has renamed player-auto-save to players.auto-save, which no rule can tell from a typing error.
func TestNoKnownKeyLooksLikeATypingErrorForAnother(t *testing.T) {
	for _, list := range []string{knownProperties, knownPaperGlobal, knownFabricProxy} {
		keys := parseKeyList(list)
		for i, key := range keys {
			key = strings.TrimPrefix(key, addedMark)
			if name, similar := slices.Delete(slices.Clone(keys), i, i+1).misspelled(key); similar && renamedPaperKeys[name] != key {
				t.Errorf("%s is treated as a typing error for %s", key, name)
			}
		}
	}
}

func TestTypingErrorsAreRecognized(t *testing.T) {
	for typed, want := range map[string]string{
		"whitelist": "white-list", "View_Distance": "view-distance", "hardcre": "hardcore", "gamemodes": "gamemode",
		"mtod": "motd", "rcon-port": "rcon.port", "online-node": "online-mode", "min-tick-time": "", "": "",
	} {
		if got, _ := parseKeyList(knownProperties).misspelled(typed); got != want {
			t.Errorf("misspelled(%q) = %q, want %q", typed, got, want)
		}
	}
}
