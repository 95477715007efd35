// SPDX-License-Identifier: Apache-2.0

package protocol

import "testing"

func TestIsRoutineRefusal(t *testing.T) {
	for reason, want := range map[*Text]bool{
		{Translate: "multiplayer.disconnect.banned.reason"}:                    true,
		{Translate: "multiplayer.disconnect.banned_ip.reason"}:                 true,
		{Translate: "multiplayer.disconnect.outdated_server"}:                  true,
		{Translate: "disconnect.timeout"}:                                      true,
		{Translate: "multiplayer.disconnect.not_whitelisted"}:                  true,
		{Extra: []Text{Plain("You are not whitelisted on this server!")}}:      true,
		{Text: "Outdated server! I'm still on 1.21.4"}:                         true,
		{Translate: "multiplayer.disconnect.invalid_player_data"}:              false,
		{Text: "A database error occurred while loading your permission data"}: false,
	} {
		if got := IsRoutineRefusal(*reason); got != want {
			t.Errorf("IsRoutineRefusal(%q) = %t, want %t", reason, got, want)
		}
	}
}
