// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/ruledelta"
)

// RuleContext is what the proxies had reported when a request for a JoinRule arrived.
type RuleContext struct {
	// Online is the player that the request names, or nil if no proxy has that player.
	Online *agentv1alpha1.Player
	// OutdatedProxies are the proxies that will not enforce the rule.
	OutdatedProxies []string
}

// pickRules returns the network's JoinRules, or what has changed since this session sent them. It must be
// called before pickDirectory, because a new proxy admits players as soon as it has a directory.
func (s *ProxySession) pickRules() *agentv1alpha1.ProxyOrder {
	wanted := s.store.networks[s.proxy.pod.network()].rules
	if wanted == nil || wanted == s.rules || !s.proxy.supports(agentv1alpha1.CapabilityJoinRules) {
		return nil
	}
	s.rules = wanted
	rules := s.scope.filterRules(wanted, s.proxy.scope().directory)
	if len(rules.GetPrivateWorlds()) > 0 && !s.proxy.supports(agentv1alpha1.CapabilityPrivateWorlds) {
		rules = &agentv1alpha1.JoinRules{Rules: rules.GetRules()}
	}
	before := s.sentRules
	s.sentRules = rules
	if before != nil && s.proxy.supports(agentv1alpha1.CapabilityRuleDeltas) {
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_JoinRulesDelta{JoinRulesDelta: ruledelta.Between(before, rules)}}
	}
	return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_JoinRules{JoinRules: rules}}
}

// ProxiesWithoutRules returns the sorted names of a network's connected proxies that are too old to
// enforce JoinRules. With addresses, that includes those that cannot ban an address.
func (s *Store) ProxiesWithoutRules(network types.NamespacedName, addresses bool) []string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.index.proxiesWithoutRules(network, addresses)
}

func (x *index) proxiesWithoutRules(network types.NamespacedName, addresses bool) []string {
	needed := agentv1alpha1.CapabilityJoinRules
	if addresses {
		needed = agentv1alpha1.CapabilityAddressBans
	}
	// A proxy counts before its first report, because its Hello already triggers the Network.
	var names []string
	for p := range x.connectedProxies(network) {
		if !p.supports(needed) {
			names = append(names, p.pod.Pod.Name)
		}
	}
	slices.Sort(names)
	return names
}

// ruleContext returns the zero value if change is nil.
func (x *index) ruleContext(network types.NamespacedName, change *agentv1alpha1.RuleChange) RuleContext {
	if change == nil {
		return RuleContext{}
	}
	addresses := change.GetType() == agentv1alpha1.JoinRuleType_JOIN_RULE_TYPE_BAN_ADDRESS
	return RuleContext{Online: x.findOnline(network, change.GetPlayer()), OutdatedProxies: x.proxiesWithoutRules(network, addresses)}
}

// findOnline returns the player with a name, or nil if no proxy has that player.
func (x *index) findOnline(network types.NamespacedName, name string) *agentv1alpha1.Player {
	var found *agentv1alpha1.Player
	for p := range x.connectedProxies(network) {
		if entry := p.roster.findByName(name); entry != nil {
			found = entry.identity()
		}
	}
	return found
}
