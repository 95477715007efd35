// SPDX-License-Identifier: Apache-2.0

package joinrules

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/iprange"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/gitops"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// This file holds what /cloud and the kubectl plugin share when they add or remove a rule.

const (
	maxRuleDays   = 36500
	secondsPerDay = 24 * 60 * 60
)

// ErrNotPlayer is the error for a text that fails IsPlayer.
var ErrNotPlayer = errors.New("give a player's name of up to 16 letters, digits and other ASCII characters, or a UUID with hyphens")

// CheckTerms checks the reason and the duration of a new rule. 0 seconds mean that it never expires.
func CheckTerms(reason string, seconds int64) error {
	switch {
	case utf8.RuneCountInString(reason) > MaxReasonLength:
		return fmt.Errorf("the reason may have at most %d characters", MaxReasonLength)
	case seconds < 0 || seconds > maxRuleDays*secondsPerDay:
		return fmt.Errorf("the duration must be between 1s and %dd; leave it out for a rule that never expires", maxRuleDays)
	}
	return nil
}

// FromCommand reports whether a command or an import created the rule, and no GitOps tool has taken
// it over. Commands change no other rule.
func FromCommand(rule *v1alpha1.JoinRule) bool {
	return rule.Labels[podspec.LabelManagedBy] == podspec.ManagedBy && rule.Labels[LabelSubject] != "" && !gitops.Tracks(rule)
}

// IsAbout reports whether a rule has the kind and the group, and lists the entry unless that is empty.
func IsAbout(rule *v1alpha1.JoinRule, kind v1alpha1.JoinRuleType, entry, group string) bool {
	return Kind(&rule.Spec) == kind && rule.Spec.GroupRef.Name == group && (entry == "" || lists(Entries(&rule.Spec), entry))
}

// Overlaps reports whether the kind is BanAddress, and a rule bans some of the entry's addresses.
func Overlaps(rule *v1alpha1.JoinRule, kind v1alpha1.JoinRuleType, entry string) bool {
	if kind != v1alpha1.JoinRuleBanAddress || rule.Spec.Type != kind {
		return false
	}
	own, _ := iprange.Parse(entry)
	return slices.ContainsFunc(rule.Spec.Addresses, func(text string) bool {
		other, err := iprange.Parse(text)
		return err == nil && other.Overlaps(own)
	})
}

// AppendNew appends the players that are not listed yet, in any letter case.
func AppendNew(players []string, more ...string) []string {
	for _, player := range more {
		if !lists(players, player) {
			players = append(players, player)
		}
	}
	return players
}

func lists(players []string, player string) bool {
	return slices.ContainsFunc(players, func(listed string) bool { return strings.EqualFold(listed, player) })
}

// Longer returns the rule among replaced that ends last, if it outlasts a new rule. A command never
// shortens a rule.
func Longer(replaced []v1alpha1.JoinRule, rule *v1alpha1.JoinRule) *v1alpha1.JoinRule {
	longest := rule
	for i := range replaced {
		if replaced[i].Outlasts(longest) {
			longest = &replaced[i]
		}
	}
	if longest == rule {
		return nil
	}
	return longest
}

// CheckLimit returns an error if the proxies would not receive a new rule beside the others.
func CheckLimit(others []v1alpha1.JoinRule, rule *v1alpha1.JoinRule) error {
	if _, omitted := Build(slices.Concat(others, []v1alpha1.JoinRule{*rule})); slices.Contains(omitted, rule.Name) {
		return fmt.Errorf("the rules of network %s have reached the limit of %s; remove some bans or allowlist entries first", rule.Spec.NetworkRef.Name, Limit)
	}
	return nil
}

// UndoWords returns the start of the command that deletes a rule of a kind.
func UndoWords(kind v1alpha1.JoinRuleType) string {
	return map[v1alpha1.JoinRuleType]string{
		v1alpha1.JoinRuleBan: "unban", v1alpha1.JoinRuleAllow: "allowlist remove", v1alpha1.JoinRuleAllowlistOnly: "allowlist off",
		v1alpha1.JoinRuleMaintenance: "maintenance off", v1alpha1.JoinRuleQueue: "queue off", v1alpha1.JoinRuleBanAddress: "unban-ip",
	}[kind]
}
