// SPDX-License-Identifier: Apache-2.0

package playerlists

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/joinrules"
)

// coverage holds the rule that ends last for each type and entry.
type coverage map[string]*v1alpha1.JoinRule

// add reports whether the rule adds an entry, or makes one last longer.
func (c coverage) add(rule *v1alpha1.JoinRule) bool {
	added := false
	for _, entry := range joinrules.Entries(&rule.Spec) {
		key := string(joinrules.Kind(&rule.Spec)) + " " + strings.ToLower(entry)
		if c[key] == nil || rule.Outlasts(c[key]) {
			c[key], added = rule, true
		}
	}
	return added
}

// missingRules completes and returns the wanted rules that add something to the existing ones. An
// import only creates rules, so it cannot shorten a ban.
func missingRules(network string, wanted, existing []v1alpha1.JoinRule) ([]v1alpha1.JoinRule, error) {
	covered := coverage{}
	for i := range existing {
		covered.add(&existing[i])
	}
	// The longest come first, so that a player in two files gets one rule.
	slices.SortStableFunc(wanted, func(a, b v1alpha1.JoinRule) int {
		switch {
		case a.Outlasts(&b):
			return -1
		case b.Outlasts(&a):
			return 1
		}
		return 0
	})
	var missing []v1alpha1.JoinRule
	for i := range wanted {
		if rule := &wanted[i]; covered.add(rule) {
			rule.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("JoinRule"))
			rule.Spec.NetworkRef.Name = network
			rule.Name = joinrules.ImportedName(&rule.Spec)
			rule.Labels = joinrules.Labels(network, joinrules.SubjectDigest(joinrules.Kind(&rule.Spec), joinrules.Entries(&rule.Spec)[0], ""))
			missing = append(missing, *rule)
		}
	}
	if _, omitted := joinrules.Build(slices.Concat(existing, missing)); len(omitted) > 0 && len(missing) > 0 {
		return nil, fmt.Errorf("nothing was imported, because %d of the %d rules would exceed the limit of a network (%s); "+
			"remove entries or JoinRules, or use --uuid-only to count one entry for each player", len(omitted), len(existing)+len(missing), joinrules.Limit)
	}
	return missing, nil
}
