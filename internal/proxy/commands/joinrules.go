// SPDX-License-Identifier: Apache-2.0

package commands

import (
	"strconv"
	"strings"

	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

const (
	onWord, offWord = "on", "off"
	entriesPerPage  = 10
)

// ruleCommands list and change the JoinRules: bans, the allowlist, maintenance and queues.
type ruleCommands struct {
	store   *directory.Store
	grants  Grants
	manager Manager
	clock   clock.PassiveClock
}

// addRule asks the manager for a JoinRule. done says what the rule does, and undo is the command that
// deletes it.
func (c *ruleCommands) addRule(caller Caller, change *agentv1alpha1.RuleChange, done protocol.Text, undo string) Reply {
	request := &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_AddRule{AddRule: change}}
	return callManager(c.manager, caller, request, func(response *agentv1alpha1.CommandResponse) []protocol.Text {
		var lines []protocol.Text
		for _, rule := range response.GetRules() {
			lines = append(lines, joinrules.Explain(done, rule, joinrules.Chat),
				messages.Text(messages.CommandRuleCreated, protocol.Plain(rule.GetName()), clickable(undo)))
		}
		return append(lines, formatRuleNotes(response)...)
	})
}

// removeRule asks the manager to delete JoinRules. It shows done only if no other rule still applies.
func (c *ruleCommands) removeRule(caller Caller, change *agentv1alpha1.RuleChange, done protocol.Text) Reply {
	request := &agentv1alpha1.CommandRequest{Request: &agentv1alpha1.CommandRequest_RemoveRule{RemoveRule: change}}
	return callManager(c.manager, caller, request, func(response *agentv1alpha1.CommandResponse) []protocol.Text {
		var lines []protocol.Text
		for _, rule := range response.GetRules() {
			lines = append(lines, messages.Text(messages.CommandRuleDeleted, protocol.Plain(rule.GetName())))
		}
		switch {
		case len(response.GetByHand()) > 0 || response.GetDetail() != "":
			return append(lines, formatRuleNotes(response)...)
		case len(lines) == 0:
			return formatNoRule(change.GetType())
		}
		return append(lines, done)
	})
}

// listCommands holds the command that lists the rules of a type.
var listCommands = map[agentv1alpha1.JoinRuleType]string{
	joinrules.Ban: "/cloud bans", joinrules.BanAddress: "/cloud ip-bans", joinrules.Allow: "/cloud allowlist list",
}

func formatNoRule(kind agentv1alpha1.JoinRuleType) []protocol.Text {
	lines := []protocol.Text{messages.Text(messages.CommandRuleNone)}
	if command, ok := listCommands[kind]; ok {
		lines = append(lines, messages.Text(messages.CommandRuleList, clickable(command)))
	}
	return lines
}

// joinPairs gives a rule with two entries one line. A ban from the game and an imported entry have
// a name and a UUID.
func joinPairs(entries []joinrules.Entry) []joinrules.Entry {
	joined, lineOf := make([]joinrules.Entry, 0, len(entries)), map[string]int{}
	for _, entry := range entries {
		if line, seen := lineOf[entry.Rule.GetName()]; seen && len(entry.Rule.GetPlayers()) == 2 {
			joined[line].Text += ", " + entry.Text
			continue
		}
		lineOf[entry.Rule.GetName()] = len(joined)
		joined = append(joined, entry)
	}
	return joined
}

// formatRuleNotes names the rules that a command did not change, and shows the manager's warning.
func formatRuleNotes(response *agentv1alpha1.CommandResponse) []protocol.Text {
	var lines []protocol.Text
	kept := response.GetByHand()
	for _, name := range kept[:min(len(kept), entriesPerPage)] {
		lines = append(lines, messages.Text(messages.CommandRuleManual, protocol.Plain(name)))
	}
	if detail := response.GetDetail(); detail != "" {
		lines = append(lines, problem(detail))
	}
	return lines
}

// listEntries shows one page of a list below a heading. command shows the list, and arguments may
// hold the number of the page.
func listEntries(heading protocol.Text, entries []joinrules.Entry, command string, arguments []string) Reply {
	page, pages := 1, max(1, (len(entries)+entriesPerPage-1)/entriesPerPage)
	if len(arguments) > 0 {
		wanted, err := strconv.Atoi(arguments[0])
		if err != nil || wanted < 1 || len(arguments) > 1 {
			return usage(command + " [page]")
		}
		page = min(wanted, pages)
	}
	lines := []protocol.Text{heading}
	for _, entry := range entries[(page-1)*entriesPerPage : min(page*entriesPerPage, len(entries))] {
		lines = append(lines, joinrules.Explain(protocol.Plain("  "+entry.Text+" ("+entry.Rule.GetName()+")"), entry.Rule, joinrules.Chat))
	}
	if page < pages {
		lines = append(lines, messages.Text(messages.CommandRulePage, number(page), number(pages), clickable(command+" "+strconv.Itoa(page+1))))
	}
	return replyWith(lines...)
}

func (c *ruleCommands) entries(kind agentv1alpha1.JoinRuleType) []joinrules.Entry {
	return c.store.View().Rules.Entries(kind, c.clock.Now())
}

func (c *ruleCommands) listedTexts(kind agentv1alpha1.JoinRuleType) []string {
	var texts []string
	for _, entry := range c.entries(kind) {
		texts = append(texts, entry.Text)
	}
	return texts
}

// isCaller reports whether player is the caller's name or UUID.
func isCaller(caller Caller, player string) bool {
	return strings.EqualFold(player, caller.Identity().Name) || strings.EqualFold(player, caller.Identity().UUID)
}
