// SPDX-License-Identifier: Apache-2.0

package staff

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/spawnery/spawnery-operator/internal/minecraft/gamelog"
)

const (
	// MaxLength is the most characters of a reason or an announcement.
	MaxLength = 256
	// MaxNames is the most names in one line of a result.
	MaxNames = 20
	// TextProtocol is the Minecraft protocol version in whose JSON format a text is relayed to a proxy. All
	// proxies support it.
	TextProtocol = 766
	// NotReading explains why a proxy did not show an announcement to one of its players.
	NotReading = "the connection was closing or overloaded"
)

// GameAuthenticates explains why no proxy reaches the players of a server.
func GameAuthenticates(server string) string {
	return server + " has server.authentication: Game, so only that game's own commands reach its players"
}

// Clean returns text as one line without control characters. It also removes § codes, which a
// client applies even in a plain text.
func Clean(text string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case r == '§' || unicode.In(r, unicode.Cc, unicode.Bidi_Control):
			return -1
		}
		return r
	}, gamelog.StripFormatting(text)))
}

// CheckLength returns an error if a reason or a message is too long.
func CheckLength(what, text string) error {
	if length := utf8.RuneCountInString(text); length > MaxLength {
		return fmt.Errorf("the %s has %d characters; shorten it to %d", what, length, MaxLength)
	}
	return nil
}

// Missed is like Who for players who were not reached, where 0 means that their number is unknown.
func Missed(names []string, players int) string {
	if players == 0 {
		return "an unknown number of players"
	}
	return Who(names, players)
}

// NotConnected explains why the manager does not reach the players of a proxy.
func NotConnected(proxy string) string { return "proxy " + proxy + " is not connected to the manager" }

// Who describes a number of players, some of whose names may be unknown, such as "Ada, Ben and 3 more".
func Who(names []string, players int) string {
	names = names[:min(len(names), MaxNames)]
	listed := Clean(strings.Join(names, ", "))
	switch {
	case len(names) == 0 && players == 1:
		return "1 player"
	case len(names) == 0:
		return fmt.Sprintf("%d players", players)
	case len(names) < players:
		return fmt.Sprintf("%s and %d more", listed, players-len(names))
	}
	return listed
}
