// SPDX-License-Identifier: Apache-2.0

package overview

import (
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// addJoinRule marks what a rule closes, or reports that its Network is missing. It skips an expired rule.
func (b *builder) addJoinRule(rule *v1alpha1.JoinRule, now time.Time) {
	spec := &rule.Spec
	network := b.networks[key{rule.Namespace, spec.NetworkRef.Name}]
	switch {
	case spec.ExpiresAt != nil && !now.Before(spec.ExpiresAt.Time):
	case network == nil || network.State == Missing:
		b.report(KindJoinRule, rule, spec.GroupRef.Name, warning(v1alpha1.ReasonNetworkNotFound,
			"The rule has no effect, because Network "+spec.NetworkRef.Name+" does not exist. Correct spec.networkRef, or delete the rule."))
	case spec.Type == v1alpha1.JoinRuleAllowlistOnly:
		network.AllowlistOnly = true
	case spec.Type != v1alpha1.JoinRuleMaintenance:
	case spec.GroupRef.Name == "":
		network.Maintenance = true
	default:
		if external := network.External(spec.GroupRef.Name); external != nil {
			external.Maintenance = true
		}
		for _, group := range network.ServerGroups {
			group.Maintenance = group.Maintenance || group.Name == spec.GroupRef.Name
		}
	}
}
