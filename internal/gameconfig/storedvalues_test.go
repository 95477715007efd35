// SPDX-License-Identifier: Apache-2.0

package gameconfig

import "testing"

func TestTheGamesOwnSpellingIsNotAnEdit(t *testing.T) {
	for _, test := range []struct{ key, written, stored, edited string }{
		{"white-list", "TRUE", "true", "false"},
		{"white-list", "true", "TRUE", "FALSE"},
		{"pvp", "yes", "false", "true"},
		{"gamemode", "1", "creative", "survival"},
		{"difficulty", "hard", "hard", "easy"},
		{"view-distance", "08", "8", "10"},
		{"max-world-size", "30000000", "29999984", "100"},
		{"level-type", "FLAT", "flat", "minecraft:normal"},
		{"generator-settings", `{ "biome": "plains" }`, `{"biome":"plains"}`, "{}"},
		{"motd", "Hello", "Hello", "hello"},
		{"level-seed", "007", "007", "7"},
	} {
		if !isStoredAs(test.key, test.written, test.stored) || isStoredAs(test.key, test.written, test.edited) {
			t.Errorf("%s=%s: want %q to be the same value, and %q an edit", test.key, test.written, test.stored, test.edited)
		}
	}
	if !isStoredAs("difficulty", "extreme", "easy") || !isStoredAs("view-distance", "8 ", "10") {
		t.Error("the default that replaces an invalid value counts as an edit")
	}
}
