// SPDX-License-Identifier: Apache-2.0

package joinrules

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/iprange"
)

// State is the network that a command changes.
type State struct {
	Namespace, Network string
	Now                time.Time
	// Rules are those that InEffect returns. A plan does not modify them.
	Rules []v1alpha1.JoinRule
	// Forwarders are only needed to ban an address.
	Forwarders []iprange.Forwarder
	Reach      Reach
}

// InEffect deletes the rules of other networks and those that have ended from a list, and returns it.
func InEffect(rules []v1alpha1.JoinRule, network string, now time.Time) []v1alpha1.JoinRule {
	return slices.DeleteFunc(rules, func(rule v1alpha1.JoinRule) bool { return rule.Spec.NetworkRef.Name != network || !rule.InEffect(now) })
}

// ForwardersOf returns the machines in front of the proxies.
func ForwardersOf(groups []v1alpha1.ProxyGroup) []iprange.Forwarder {
	var forwarders []iprange.Forwarder
	for i := range groups {
		group := &groups[i]
		forwarders = append(forwarders, iprange.Forwarder{
			Name:   "the trustedCIDRs of ProxyGroup " + group.Name,
			Ranges: slices.Concat(group.Spec.Config.ProxyProtocol.TrustedCIDRs, group.Spec.Upstream.TrustedCIDRs),
		})
		// This is a node or a load balancer, and staff can read it without access to nodes.
		if address, err := netip.ParseAddrPort(group.Status.Address); err == nil {
			forwarders = append(forwarders, iprange.Forwarder{Name: "the address of ProxyGroup " + group.Name, Ranges: []string{address.Addr().String()}})
		}
	}
	return forwarders
}

// AllowlistIsOn reports whether the network refuses players who are not on its allowlist.
func (s *State) AllowlistIsOn() bool {
	return slices.ContainsFunc(s.Rules, isAllowlistSwitch)
}

// AllowlistEnd returns when the allowlist expires. It is zero if the allowlist is off or permanent.
func (s *State) AllowlistEnd() time.Time {
	var last *v1alpha1.JoinRule
	for i := range s.Rules {
		if rule := &s.Rules[i]; isAllowlistSwitch(*rule) && (last == nil || rule.Outlasts(last)) {
			last = rule
		}
	}
	if last == nil || last.Spec.ExpiresAt == nil {
		return time.Time{}
	}
	return last.Spec.ExpiresAt.Time
}

func isAllowlistSwitch(rule v1alpha1.JoinRule) bool {
	return rule.Spec.Type == v1alpha1.JoinRuleAllowlistOnly
}

// AllowsAnyone reports whether the rules put a player on the allowlist.
func AllowsAnyone(rules []v1alpha1.JoinRule) bool {
	return slices.ContainsFunc(rules, func(rule v1alpha1.JoinRule) bool {
		return Kind(&rule.Spec) == v1alpha1.JoinRuleAllow && len(Entries(&rule.Spec)) > 0
	})
}

// split returns the rules about a subject that commands created, and all other rules.
func (s *State) split(subject Subject) ([]v1alpha1.JoinRule, []v1alpha1.JoinRule) {
	var own, others []v1alpha1.JoinRule
	for i := range s.Rules {
		if rule := &s.Rules[i]; subject.matches(rule) && FromCommand(rule) {
			own = append(own, *rule)
		} else {
			others = append(others, *rule)
		}
	}
	return own, others
}

// checkAddresses returns an error if a new rule bans an address that all players may share.
func (s *State) checkAddresses(spec *v1alpha1.JoinRuleSpec) error {
	for _, address := range spec.Addresses {
		prefix, err := iprange.Parse(address)
		if err == nil {
			err = iprange.CheckBan(prefix, s.Forwarders)
		}
		if err != nil {
			return fmt.Errorf("%s %w; if this is intended, apply a JoinRule of type BanAddress", address, err)
		}
	}
	return nil
}

// countOmitted returns how many new rules the proxies would not receive beside the others.
func countOmitted(others []v1alpha1.JoinRule, added ...v1alpha1.JoinRule) int {
	_, omitted := Build(slices.Concat(others, added))
	names, count := sets.New(omitted...), 0
	for i := range added {
		if names.Has(added[i].Name) {
			count++
		}
	}
	return count
}
