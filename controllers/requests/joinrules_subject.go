// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/iprange"
	"github.com/spawnery/spawnery-operator/internal/manager/joinrules"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// ruleSubject is what a JoinRule is about. Commands keep one rule for each subject.
type ruleSubject struct {
	kind v1alpha1.JoinRuleType
	// entry is a name, a UUID, or an address or range in its standard form.
	entry, group string
}

// parseSubject returns the subject of a request, or an error for the player who sent it.
func parseSubject(change *agentv1alpha1.RuleChange) (ruleSubject, error) {
	subject := ruleSubject{kind: joinrules.APIType(change.GetType())}
	switch subject.kind {
	case v1alpha1.JoinRuleBan, v1alpha1.JoinRuleAllow:
		if subject.entry = change.GetPlayer(); !joinrules.IsPlayer(subject.entry) {
			return subject, joinrules.ErrNotPlayer
		}
	case v1alpha1.JoinRuleBanAddress:
		prefix, err := iprange.Parse(change.GetAddress())
		if err != nil {
			return subject, fmt.Errorf("%q %w", change.GetAddress(), err)
		}
		subject.entry = iprange.Format(prefix)
	case v1alpha1.JoinRuleMaintenance:
		subject.group = change.GetGroup()
	case v1alpha1.JoinRuleQueue:
		if subject.group = change.GetGroup(); subject.group == "" {
			return subject, errors.New("a queue needs a group")
		}
	case v1alpha1.JoinRuleAllowlistOnly:
	case "", v1alpha1.JoinRuleBanName, v1alpha1.JoinRuleAllowName:
		return subject, errors.New(unsupportedRequest)
	}
	return subject, nil
}

// matches reports whether a rule is about the subject.
func (s ruleSubject) matches(rule *v1alpha1.JoinRule) bool {
	return joinrules.IsAbout(rule, s.kind, s.entry, s.group)
}

// label returns the value of joinrules.LabelSubject.
func (s ruleSubject) label() string {
	return joinrules.SubjectDigest(s.kind, s.entry, s.group)
}

// ruleName returns a name that is unique to one request from one proxy, such as ban-w7xwkmhw3l. It
// leaves out the player, because logs and bug reports contain the names of objects.
func (s ruleSubject) ruleName(sender staffRequest) string {
	return strings.ToLower(strings.TrimSuffix(string(s.kind)+"-"+s.group, "-")) + "-" + podspec.ShortDigest(string(sender.Proxy.UID)+"/"+sender.Cloud.GetId())
}

// undoCommand returns the command that deletes the subject's rules.
func (s ruleSubject) undoCommand() string {
	return strings.TrimSpace("/cloud " + joinrules.UndoWords(s.kind) + " " + s.entry + s.group)
}

// String describes the subject in events and logs. It leaves out an address, which is personal data.
func (s ruleSubject) String() string {
	switch s.kind {
	case v1alpha1.JoinRuleBan, v1alpha1.JoinRuleBanName:
		return "the ban of " + s.entry
	case v1alpha1.JoinRuleBanAddress:
		return "the ban of an address"
	case v1alpha1.JoinRuleAllow, v1alpha1.JoinRuleAllowName:
		return "the allowlist entry of " + s.entry
	case v1alpha1.JoinRuleMaintenance:
		return "the maintenance of " + cmp.Or(s.group, "the network")
	case v1alpha1.JoinRuleQueue:
		return "the queue of " + s.group
	case v1alpha1.JoinRuleAllowlistOnly:
	}
	return "the switch of the allowlist"
}
