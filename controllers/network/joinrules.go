// SPDX-License-Identifier: Apache-2.0

package network

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

// rulesPerServer is the number of JoinRules that lengthen the interval between routine reconciles as
// much as one Server does.
const rulesPerServer = 10

// observeRules lists the Network's JoinRules that are in effect, and asks for a recheck when the
// first of them expires.
func (r *Reconciler) observeRules(ctx context.Context, network *v1alpha1.Network, observed *observation) error {
	rules, err := kube.ListJoinRules(ctx, r.Client, network.Namespace, network.Name)
	if err != nil {
		return err
	}
	observed.rulesDigest, observed.listedRules = joinrules.Digest(rules, network.Name), rules
	observed.rules = slices.DeleteFunc(slices.Clone(rules), func(rule v1alpha1.JoinRule) bool { return !rule.InEffect(observed.now) })
	slices.SortFunc(observed.rules, func(a, b v1alpha1.JoinRule) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), strings.Compare(a.Name, b.Name))
	})
	for i := range observed.rules {
		if expiry := observed.rules[i].Spec.ExpiresAt; expiry != nil {
			observed.recheck = model.Earliest(observed.recheck, expiry.Time)
		}
	}
	return nil
}

// reportRules sets JoinRulesEnforced if the Network has rules. The reason is that of the first
// problem, and the message lists all of them.
func reportRules(conditions *status.Conditions, network *v1alpha1.Network, observed observation, acted actResult) {
	var reasons, problems []string
	if kept := acted.rulesProblem; kept.reason == v1alpha1.ReasonRulesNotRestored || kept.reason != "" && len(observed.rules) > 0 {
		reasons, problems = []string{kept.reason}, []string{kept.message}
	} else if len(observed.rules) == 0 {
		return
	}
	report := func(reason string, names []string, format string) {
		if len(names) > 0 {
			reasons, problems = append(reasons, reason), append(problems, fmt.Sprintf(format, summarizeNames(names)))
		}
	}
	report(v1alpha1.ReasonTooManyRules, acted.omittedRules,
		"some JoinRules are not enforced (%s), because the rules exceed the limit of "+joinrules.Limit+"; delete rules that you no longer need")
	report(v1alpha1.ReasonInvalidRule, invalidRules(observed.rules),
		"some JoinRules are not fully enforced (%s); correct or delete them")
	report(v1alpha1.ReasonGroupNotFound, rulesWithoutGroup(observed),
		"some JoinRules name a ServerGroup that is not in this Network (%s); correct spec.groupRef, or delete them")
	state := joinrules.State{Rules: observed.rules, Reach: joinrules.ReachOf(network, observed.serverGroups, observed.proxyGroups)}
	reason, notes := v1alpha1.ReasonRulesSent, ""
	for _, gap := range state.Gaps(observed.rules...) {
		if gap.Weight == joinrules.Fault {
			report(v1alpha1.ReasonRuleBypassed, gap.Rules, "some JoinRules cannot be enforced for all players (%s): "+gap.Message)
			continue
		}
		if notes += ". Note that " + gap.Message; gap.Weight == joinrules.Confirmed {
			reason = v1alpha1.ReasonBypassConfirmed
		}
	}
	if motd := motdProblem(observed.rules); motd != "" {
		reason, notes = v1alpha1.ReasonUnsupportedTag, ". Note that "+motd+notes
	}
	if len(problems) == 0 {
		conditions.True(v1alpha1.ConditionJoinRulesEnforced, reason, "all JoinRules are sent to the connected proxies"+notes)
		return
	}
	conditions.False(v1alpha1.ConditionJoinRulesEnforced, reasons[0], strings.Join(problems, "; ")+notes)
}

// motdProblem describes the first MOTD with an unsupported tag, or returns "".
func motdProblem(rules []v1alpha1.JoinRule) string {
	for i := range rules {
		if motd := rules[i].Spec.MOTD; motd != "" {
			if problem := messages.MarkupProblem(motd); problem != "" {
				return "spec.motd of JoinRule " + rules[i].Name + " " + problem
			}
		}
	}
	return ""
}

// invalidRules returns the name of each invalid rule with its problem.
func invalidRules(rules []v1alpha1.JoinRule) []string {
	var invalid []string
	for i := range rules {
		if problem := joinrules.Problem(&rules[i].Spec); problem != "" {
			invalid = append(invalid, rules[i].Name+": "+problem)
		}
	}
	return invalid
}

func rulesWithoutGroup(observed observation) []string {
	var names []string
	for i := range observed.rules {
		name := observed.rules[i].Spec.GroupRef.Name
		isExternal := slices.ContainsFunc(observed.externals, func(external v1alpha1.ExternalServer) bool { return external.Name == name })
		if name != "" && !isExternal && !slices.ContainsFunc(observed.serverGroups, func(group v1alpha1.ServerGroup) bool { return group.Name == name }) {
			names = append(names, observed.rules[i].Name)
		}
	}
	return names
}
