// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/ruledelta"
)

// RuleContext is what the proxies had reported when a request for a JoinRule arrived.
type RuleContext struct {
	// Online is the player that the request names, or nil if no proxy has that player.
	Online *agentv1alpha1.Player
}

// pickRules returns the network's JoinRules, or what has changed since this session sent them. It must be
// called before pickDirectory, because a new proxy admits players as soon as it has a directory.
func (s *ProxySession) pickRules() *agentv1alpha1.ProxyOrder {
	wanted := s.store.networks[s.proxy.pod.network()].rules
	if wanted == nil || wanted == s.rules {
		return nil
	}
	s.rules = wanted
	rules := s.scope.filterRules(wanted, s.proxy.scope().directory)
	before := s.sentRules
	s.sentRules = rules
	// An outdated proxy may not know deltas, and a new ban should still reach the players who remain on it.
	if before != nil && !s.proxy.pod.Outdated {
		return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_JoinRulesDelta{JoinRulesDelta: ruledelta.Between(before, rules)}}
	}
	return &agentv1alpha1.ProxyOrder{Order: &agentv1alpha1.ProxyOrder_JoinRules{JoinRules: rules}}
}

// ruleContext returns the zero value if change is nil.
func (x *index) ruleContext(network types.NamespacedName, change *agentv1alpha1.RuleChange) RuleContext {
	if change == nil {
		return RuleContext{}
	}
	return RuleContext{Online: x.findOnline(network, change.GetPlayer())}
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
