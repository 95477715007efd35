// SPDX-License-Identifier: Apache-2.0

package staff

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// shown returns the text that a command's request to the proxies has for the players.
func shown(t *testing.T, command *Command, text string) (protocol.Text, error) {
	t.Helper()
	request, err := command.ToProxy(nil, text)
	if err != nil {
		return protocol.Text{}, err
	}
	parsed, err := protocol.ParseTextJSON(request.GetTellPlayers().GetText() + request.GetDisconnectPlayer().GetReason())
	if err != nil {
		t.Fatal(err)
	}
	return parsed, nil
}

func TestEveryCommandSurvivesTheChannel(t *testing.T) {
	for _, want := range Commands {
		command, player, text := FromChannel(want.ToManager(PlayerRef("Ada"), "text"))
		if command != want || (player.GetName() == "Ada") != want.OnePlayer || text != "text" {
			t.Errorf("%s comes back as %v, %v, %q: add its case to FromChannel", want.Verb, command, player, text)
		}
	}
}

func TestTextStaysText(t *testing.T) {
	for text, want := range map[string]string{
		`<red>&c 100% %s {"text":"x"}`:   `<red>&c 100% %s {"text":"x"}`,
		"§cred §Lbold":                   "red bold",
		"§§cc §":                         "c",
		"§\x00cjoined":                   "cjoined",
		"one\r\ntwo\u2028three\u0085":    "one  two three",
		"\x1b[2Jclear\a \u202ebackwards": "clear backwards",
		"Grüße 👩\u200d🚀 \xff":            "Grüße 👩\u200d🚀 \ufffd",
	} {
		line, err := shown(t, Announce, text)
		if diff := cmp.Diff([]protocol.Text{protocol.Plain(want)}, line.With); diff != "" || err != nil {
			t.Errorf("Announcement(%q): error %v, arguments (-want +got):\n%s", text, err, diff)
		}
		if screen, err := shown(t, Kick, text); screen.String() != "You were kicked from the network.\nReason: "+want || err != nil {
			t.Errorf("Kick(%q) = %q, %v, want the reason %q", text, screen, err, want)
		}
	}
}

func TestLengthIsLimited(t *testing.T) {
	longest := strings.Repeat("語", MaxLength)
	for text, want := range map[string][2]string{
		longest:       {"<nil>", "<nil>"},
		longest + "x": {"the reason has 257 characters; shorten it to 256", "the message has 257 characters; shorten it to 256"},
		" §c\n":       {"<nil>", "the message is empty; write the text that players should see"},
	} {
		_, kick := shown(t, Kick, text)
		_, announcement := shown(t, Announce, text)
		if got := [2]string{fmt.Sprint(kick), fmt.Sprint(announcement)}; got != want {
			t.Errorf("errors for %q = %q, want %q", text, got, want)
		}
	}
}

func TestWhoCountsThePlayersWithoutNames(t *testing.T) {
	for want, got := range map[string]string{
		"1 player":       Who(nil, 1),
		"0 players":      Who(nil, 0),
		"Ada, Ben":       Who([]string{"Ada", "§kBen"}, 2),
		"Ada and 2 more": Who([]string{"Ada"}, 3),
		strings.Repeat("a, ", MaxNames-1) + "a and 10 more": Who(slices.Repeat([]string{"a"}, 30), 30),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
