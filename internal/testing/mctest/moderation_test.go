// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"fmt"
	"strings"
	"testing"
)

func TestListsSurviveARestart(t *testing.T) {
	directory := dataDirectory(t, map[string]string{eulaFile: "eula=true", propertiesFile: "online-mode=false\n"})
	for _, step := range []struct{ command, answer, join string }{
		{"whitelist list", "There are no whitelisted players", "not whitelisted"},
		{"whitelist add player", "Added player to the whitelist", "<nil>"},
		{"ban player Griefing", "Banned player: Griefing", "banned"},
		{"banlist players", "There are 1 ban(s):player was banned by Rcon: Griefing", "Griefing"},
		{"pardon player", "Unbanned player", "<nil>"},
		{"whitelist remove player", "Removed player from the whitelist", "not whitelisted"},
		{"whitelist off", "Whitelist is now turned off", "<nil>"},
		{"whitelist off", "Whitelist is already turned off", "<nil>"},
	} {
		settings, err := ReadSettings(directory, emptyEnv)
		if err != nil {
			t.Fatal(err)
		}
		settings.Address = anyPort
		s := startServer(t, settings)
		if answer := s.runConsoleCommand(step.command); answer != step.answer {
			t.Errorf("%s: answer = %q, want %q", step.command, answer, step.answer)
		}
		if got := fmt.Sprint(joinError(t, s)); !strings.Contains(got, step.join) {
			t.Errorf("after %s: join = %s, want %s", step.command, got, step.join)
		}
		s.Stop()
		<-s.Done()
	}
}
