// SPDX-License-Identifier: Apache-2.0

package moderation_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/minecraft/moderation"
	"github.com/spawnery/spawnery-operator/internal/minecraft/rcon"
)

const (
	id      = "069a79f4-44e9-4726-a5be-fca90e38aaf5"
	nobody  = "There are 0 of a max of 20 players online: "
	withAda = "There are 1 of a max of 20 players online: Ada (" + id + ")"
)

// script is a game that gives its answers in order, and then repeats the last one.
type script struct{ answers, commands []string }

func (s *script) open(ctx context.Context) (*moderation.Game, error) {
	return moderation.Open(ctx, func(_ context.Context, command string) (string, error) {
		answer := s.answers[min(len(s.commands), len(s.answers)-1)]
		if s.commands = append(s.commands, command); answer == "EOF" {
			return "", errors.New(answer)
		}
		return answer, rcon.ValidateCommand(command)
	}, clock.RealClock{})
}

func TestOpenListsThePlayersOfEachVersion(t *testing.T) {
	const unknown = "Unknown or incomplete command"
	for name, test := range map[string]struct {
		answers []string
		want    string
	}{
		"Paper":             {[]string{withAda + "\n"}, "[{Ada " + id + "}]"},
		"an empty game":     {[]string{unknown, nobody}, "[]"},
		"1.13":              {[]string{unknown, "There are 2 of a max 20 players online: Ada (" + id + "), @a (" + id + ")"}, "[{Ada " + id + "} {@a " + id + "}]"},
		"1.7":               {[]string{unknown, "There are 2/20 players online:Ada, Ben"}, "[{Ada } {Ben }]"},
		"a name is missing": {[]string{"There are 2 of a max of 20 players online: Ada, [Staff] Ben"}, "the game answered list with"},
		"another format":    {[]string{"§6Online: Ada"}, `the game answered list with "Online: Ada"`},
		"no answer":         {[]string{""}, `the game answered list with ""`},
		"no connection":     {[]string{"EOF"}, "EOF"},
	} {
		game, err := (&script{answers: test.answers}).open(t.Context())
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(game.Players)
		}
		if !strings.HasPrefix(got, test.want) {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestAChangeCountsOnlyIfTheGameConfirmsIt(t *testing.T) {
	const banned, already = "Banned Ada: Banned by an operator.", "Nothing changed. The player is already banned"
	ban := moderation.Change{Verb: moderation.Ban, Player: "Ada"}
	for name, test := range map[string]struct {
		change  moderation.Change
		answers []string
		want    string
	}{
		"a ban":                      {ban, []string{nobody, banned, already}, "true <nil>"},
		"the player leaves later":    {ban, []string{withAda, banned, already, withAda, nobody}, "true <nil>"},
		"the player stays":           {ban, []string{withAda, banned, already, withAda}, "has stored the ban, but Ada is still online"},
		"a second ban":               {ban, []string{nobody, already}, "false <nil>"},
		"the ban is not kept":        {ban, []string{nobody, banned}, "the change is not confirmed"},
		"the game ends":              {ban, []string{nobody, banned, "EOF"}, "confirming the change: EOF"},
		"a plugin drops the command": {ban, []string{nobody, ""}, `the game answered ban with ""`},
		"no such account":            {ban, []string{nobody, "That player does not exist"}, "found no account named Ada"},
		"a ban in 1.12":              {ban, []string{nobody, "Banned player Ada"}, "true <nil>"},
		"a pardon in 1.12":           {moderation.Change{Verb: moderation.Pardon, Player: "Ada"}, []string{nobody, "Unbanned player Ada", "Could not unban player Ada"}, "true <nil>"},
		"a whitelist in 1.12":        {moderation.Change{Verb: moderation.WhitelistOn}, []string{nobody, "Turned on the whitelist"}, "true <nil>"},
		"a selector":                 {moderation.Change{Verb: moderation.Ban, Player: "@a"}, []string{nobody}, "as a selector"},
		"two words":                  {moderation.Change{Verb: moderation.WhitelistAdd, Player: "Ada Ben"}, []string{nobody}, "takes only a name"},
		"two lines":                  {moderation.Change{Verb: moderation.Pardon, Player: "Ada\nstop"}, []string{nobody}, "takes only a name"},
		"a UUID":                     {moderation.Change{Verb: moderation.Ban, Player: id}, []string{nobody}, "takes only a name"},
	} {
		synctest.Test(t, func(t *testing.T) {
			game, err := (&script{answers: test.answers}).open(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprintln(game.Apply(t.Context(), test.change)); !strings.Contains(got, test.want) {
				t.Errorf("%s: got %s, want %s", name, got, test.want)
			}
		})
	}
}

func TestAKickFailsUnlessThePlayerLeaves(t *testing.T) {
	for want, answers := range map[string][]string{
		"<nil>":               {withAda, "Kicked Ada: Bye", nobody},
		"Ada is still online": {withAda, "Kicked Ada: Bye", withAda},
		"No player was found": {withAda, "No player was found", nobody},
	} {
		synctest.Test(t, func(t *testing.T) {
			game, err := (&script{answers: answers}).open(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprint(game.Kick(t.Context(), "Ada", "Bye")); !strings.Contains(got, want) {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

func TestTextStaysText(t *testing.T) {
	s := &script{answers: []string{nobody, "Kicked @a: Bye", nobody, ""}}
	game, err := s.open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	long := strings.Repeat("<", 256)
	if err := errors.Join(game.Kick(t.Context(), "@a", "ask @e or me@host"), game.Announce(t.Context(), `@a "},\`), game.Announce(t.Context(), long)); err != nil {
		t.Fatal(err)
	}
	want := []string{
		"minecraft:list uuids", `minecraft:kick "@a" ask ＠e or me@host`, "minecraft:list uuids",
		`minecraft:tellraw @a {"text":"@a \"},\\"}`, `minecraft:tellraw @a {"text":"` + long + `"}`,
	}
	if diff := cmp.Diff(want, s.commands); diff != "" {
		t.Errorf("commands (-want +got):\n%s", diff)
	}
}
