// SPDX-License-Identifier: Apache-2.0

package joinrules

import (
	"net/netip"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// Layout separates the parts of a message.
type Layout string

const (
	// Screen puts each part on a line of the disconnect screen.
	Screen Layout = "\n"
	// Chat puts all parts on one line.
	Chat Layout = " "
)

// Explain appends a rule's expiry and reason to a message. The reason is shown as it was written,
// without tags.
func Explain(message protocol.Text, rule *agentv1alpha1.JoinRule, layout Layout) protocol.Text {
	add := func(key messages.Key, value string) {
		message.Extra = append(message.Extra, protocol.Plain(string(layout)), messages.Text(key, protocol.Plain(value)))
	}
	if expiry := rule.GetExpiresAt(); expiry != nil {
		// The player's time zone is unknown.
		add(messages.RuleUntil, expiry.AsTime().UTC().Format("2006-01-02 15:04 UTC"))
	}
	if reason := rule.GetReason(); reason != "" {
		add(messages.RuleReason, reason)
	}
	return message
}

// BanRefusal returns the disconnect message of a banned player, or nil.
func (s *Set) BanRefusal(player permissions.Player, address netip.Addr, now time.Time) *protocol.Text {
	return refusal(messages.LoginBanned, s.Ban(player, address, now))
}

// AllowlistRefusal returns the disconnect message of a player whom the allowlist excludes, or nil.
func (s *Set) AllowlistRefusal(player permissions.Player, now time.Time) *protocol.Text {
	if s.Allows(player, now) {
		return nil
	}
	return refusal(messages.LoginNotAllowed, s.Allowlist(now))
}

// MaintenanceRefusal returns the disconnect message during a maintenance of the network, or nil.
func (s *Set) MaintenanceRefusal(now time.Time) *protocol.Text {
	return refusal(messages.LoginMaintenance, s.NetworkMaintenance(now))
}

func refusal(key messages.Key, rule *agentv1alpha1.JoinRule) *protocol.Text {
	if rule == nil {
		return nil
	}
	return new(Explain(messages.Text(key), rule, Screen))
}
