// SPDX-License-Identifier: Apache-2.0

package moderation

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Verb is a command that changes a game's bans or its whitelist.
type Verb string

// The verbs are the game's own words.
const (
	Ban             Verb = "ban"
	Pardon          Verb = "pardon"
	WhitelistAdd    Verb = "whitelist add"
	WhitelistRemove Verb = "whitelist remove"
	WhitelistOn     Verb = "whitelist on"
	WhitelistOff    Verb = "whitelist off"
)

// answers holds what the game says to each verb: done after a change, and settled if there is nothing
// to change. Before 1.13, most commands have no settled answer, and say legacy every time.
var answers = map[Verb]struct{ done, settled, legacy *regexp.Regexp }{
	Ban:             {starts(`Banned \S+: `), starts(`Nothing changed\. The player is already banned`), starts(`Banned player \S+$`)},
	Pardon:          {starts(`Unbanned `), starts(`Nothing changed\. The player isn't banned|Could not unban player `), nil},
	WhitelistAdd:    {starts(`Added \S+ to the whitelist`), starts(`Player is already whitelisted`), starts(`Added \S+ to the whitelist`)},
	WhitelistRemove: {starts(`Removed \S+ from the whitelist`), starts(`Player is not whitelisted|Could not remove \S+ from the whitelist`), nil},
	WhitelistOn:     {starts(`Whitelist is now turned on`), starts(`Whitelist is already turned on`), starts(`Turned on the whitelist`)},
	WhitelistOff:    {starts(`Whitelist is now turned off`), starts(`Whitelist is already turned off`), starts(`Turned off the whitelist`)},
}

var unknownPlayer = starts(`That player does not exist|Could not ban player |Could not add \S+ to the whitelist`)

func starts(pattern string) *regexp.Regexp { return regexp.MustCompile(`^(?:` + pattern + `)`) }

// Change is one change of a game's lists. Only a Ban has a Reason.
type Change struct {
	Verb           Verb
	Player, Reason string
}

// Check returns an error if the game would not read Player as the name of one player. These commands
// take neither quotes nor a UUID (GameProfileArgument).
func (c Change) Check() error {
	switch {
	case c.Verb == WhitelistOn || c.Verb == WhitelistOff:
		return nil
	case !protocol.ValidName(c.Player):
		return fmt.Errorf("the game's %s command takes only a name, not %q; specify the player's name", c.Verb, c.Player)
	case strings.HasPrefix(c.Player, "@"):
		return fmt.Errorf("the game would read %q as a selector, which can match every player; specify a player's name", c.Player)
	}
	return nil
}

// Apply makes a change, and reports whether the lists were different before.
//
// It confirms the change by repeating it, which the game refuses once the change is made. The lists
// cannot confirm it: they omit the UUIDs that the game compares, and banlist joins its entries without a separator.
func (g *Game) Apply(ctx context.Context, change Change) (bool, error) {
	if err := change.Check(); err != nil {
		return false, err
	}
	command, expected := withReason(string(change.Verb)+" "+change.Player, change.Reason), answers[change.Verb]
	isLegacy := func(answer string) bool { return expected.legacy != nil && expected.legacy.MatchString(answer) }
	answer, err := g.run(ctx, command)
	switch {
	case err != nil:
		return false, err
	case expected.settled.MatchString(answer):
		return false, g.confirmGone(ctx, change)
	case unknownPlayer.MatchString(answer):
		return false, fmt.Errorf("the game found no account named %s; check the spelling, and that the server can reach Mojang's API", change.Player)
	case !expected.done.MatchString(answer) && !isLegacy(answer):
		return false, unexpected(string(change.Verb), answer)
	}
	if answer, err = g.run(ctx, command); err != nil {
		return false, fmt.Errorf("confirming the change: %w", err)
	}
	if !expected.settled.MatchString(answer) && !isLegacy(answer) {
		return false, fmt.Errorf("the change is not confirmed, because %w", unexpected("a second "+string(change.Verb), answer))
	}
	return true, g.confirmGone(ctx, change)
}

// confirmGone waits until a banned player has left.
func (g *Game) confirmGone(ctx context.Context, change Change) error {
	if change.Verb != Ban || !g.IsOnline(change.Player) {
		return nil
	}
	if err := g.waitUntilGone(ctx, change.Player); err != nil {
		return fmt.Errorf("the game has stored the ban, but %w", err)
	}
	return nil
}
