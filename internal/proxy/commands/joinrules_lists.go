// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"regexp"
	"strings"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

const (
	usageBan       = "/cloud ban <player> [duration, such as 90m, 7d or forever] [reason]"
	usageUnban     = "/cloud unban <player>"
	usageAllowlist = "/cloud allowlist on|off, /cloud allowlist add|remove <player>, /cloud allowlist list [page]"

	addWord, removeWord, listWord = "add", "remove", "list"
)

func (c *ruleCommands) ban(caller Caller, arguments []string) Reply {
	if len(arguments) == 0 {
		return usage(usageBan)
	}
	player := arguments[0]
	if isCaller(caller, player) {
		return refuse(messages.CommandBanSelf)
	}
	change := &agentv1alpha1.RuleChange{Type: joinrules.Ban, Player: player}
	if refusal := parseBanTerms(change, arguments, usageBan); refusal != nil {
		return *refusal
	}
	return c.addRule(caller, change, messages.Text(messages.CommandBanned, protocol.Plain(player)), "/cloud unban "+player)
}

// foreverWord is the duration of a permanent ban. After it, the reason may contain any word.
const foreverWord = "forever"

// durationLike matches what staff may mean as a duration, also in forms that a ban does not accept.
var durationLike = regexp.MustCompile(`(?i)\b(\d+([.,]\d+)? ?(s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?|w|weeks?|mo|months?|y|years?))+\b`)

// parseBanTerms reads the duration and the reason that follow the first argument. It returns a
// refusal if a typing error or a duration in another place would make the ban permanent.
func parseBanTerms(change *agentv1alpha1.RuleChange, arguments []string, syntax string) *Reply {
	rest := arguments[1:]
	switch {
	case len(rest) == 0:
	case strings.EqualFold(rest[0], foreverWord):
		rest = rest[1:]
	case '0' <= rest[0][0] && rest[0][0] <= '9':
		length, ok := requestrules.ParseDuration(rest[0])
		if !ok {
			return new(usage(syntax))
		}
		change.Seconds, rest = int64(length/time.Second), rest[1:]
	default:
		misplaced := durationLike.FindString(strings.Join(rest, " "))
		if _, first := requestrules.ParseDuration(arguments[0]); first {
			misplaced = arguments[0]
		}
		if misplaced != "" {
			return new(replyWith(append(refuse(messages.CommandBanDuration, protocol.Plain(misplaced)).Lines, usage(syntax).Lines...)...))
		}
	}
	change.Reason = strings.Join(rest, " ")
	return nil
}

func (c *ruleCommands) unban(caller Caller, arguments []string) Reply {
	if len(arguments) != 1 {
		return usage(usageUnban)
	}
	change := &agentv1alpha1.RuleChange{Type: joinrules.Ban, Player: arguments[0]}
	return c.removeRule(caller, change, messages.Text(messages.CommandUnbanned, protocol.Plain(arguments[0])))
}

func (c *ruleCommands) bans(_ Caller, arguments []string) Reply {
	entries := joinPairs(c.entries(joinrules.Ban))
	return listEntries(messages.Text(messages.CommandBans, number(len(entries))), entries, "/cloud bans", arguments)
}

func (c *ruleCommands) bannedPlayers() []string { return c.listedTexts(joinrules.Ban) }

func (c *ruleCommands) suggestBan(before []string) []string {
	switch len(before) {
	case 0:
		return c.manager.Names()
	case 1:
		return []string{"1h", "1d", "7d", "30d", foreverWord}
	}
	return nil
}

func (c *ruleCommands) allowlist(caller Caller, arguments []string) Reply {
	switch {
	case len(arguments) > 0 && arguments[0] == listWord:
		return c.showAllowlist(arguments[1:])
	case len(arguments) == 1:
		return c.switchAllowlist(caller, arguments[0])
	case len(arguments) == 2:
		return c.editAllowlist(caller, arguments[0], arguments[1])
	}
	return usage(usageAllowlist)
}

func (c *ruleCommands) showAllowlist(arguments []string) Reply {
	heading, entries := messages.Text(messages.CommandAllowlistOff), joinPairs(c.entries(joinrules.Allow))
	if c.store.View().Rules.Allowlist(c.clock.Now()) != nil {
		heading = messages.Text(messages.CommandAllowlistOn)
	}
	heading.Extra = []protocol.Text{protocol.Plain(" "), messages.Text(messages.CommandAllowlistSize, number(len(entries)))}
	return listEntries(heading, entries, "/cloud allowlist list", arguments)
}

func (c *ruleCommands) switchAllowlist(caller Caller, word string) Reply {
	change := &agentv1alpha1.RuleChange{Type: joinrules.AllowlistOnly}
	switch {
	case word == offWord:
		return c.removeRule(caller, change, messages.Text(messages.CommandAllowlistOff))
	case word != onWord:
		return usage(usageAllowlist)
	case !c.store.View().Rules.Allows(caller.Identity(), c.clock.Now()):
		return refuse(messages.CommandAllowlistFirst, clickable("/cloud allowlist add "+caller.Identity().Name))
	}
	return c.addRule(caller, change, messages.Text(messages.CommandAllowlistOn), "/cloud allowlist off")
}

func (c *ruleCommands) editAllowlist(caller Caller, word, player string) Reply {
	change := &agentv1alpha1.RuleChange{Type: joinrules.Allow, Player: player}
	switch {
	case word == addWord:
		return c.addRule(caller, change, messages.Text(messages.CommandAllowed, protocol.Plain(player)), "/cloud allowlist remove "+player)
	case word != removeWord:
		return usage(usageAllowlist)
	case isCaller(caller, player) && c.store.View().Rules.Allowlist(c.clock.Now()) != nil:
		return refuse(messages.CommandAllowlistSelf)
	}
	return c.removeRule(caller, change, messages.Text(messages.CommandDisallowed, protocol.Plain(player)))
}

func (c *ruleCommands) suggestAllowlist(before []string) []string {
	switch {
	case len(before) == 0:
		return []string{onWord, offWord, addWord, removeWord, listWord}
	case len(before) == 1 && before[0] == addWord:
		return c.manager.Names()
	case len(before) == 1 && before[0] == removeWord:
		return c.listedTexts(joinrules.Allow)
	}
	return nil
}
