// SPDX-License-Identifier: Apache-2.0

package joinrules

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/iprange"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// playerPattern is the API's pattern for an entry of a JoinRule's players.
var playerPattern = regexp.MustCompile(`^([A-Za-z0-9_]{1,16}|[.][A-Za-z0-9_]{1,15}|[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})$`)

// nameTypes holds the type of a rule that has only names. The API requires players for Ban and
// Allow, and OLM v1 refuses an upgrade that changes this validation or the pattern of players.
var nameTypes = map[v1alpha1.JoinRuleType]v1alpha1.JoinRuleType{
	v1alpha1.JoinRuleBan: v1alpha1.JoinRuleBanName, v1alpha1.JoinRuleAllow: v1alpha1.JoinRuleAllowName,
}

// IsPlayer reports whether a text is a UUID with hyphens, or a name that can log in.
func IsPlayer(text string) bool { return protocol.ValidName(text) || playerPattern.MatchString(text) }

// Kind returns the type of a rule, with Ban for BanName and Allow for AllowName.
func Kind(spec *v1alpha1.JoinRuleSpec) v1alpha1.JoinRuleType {
	if spec.Type == v1alpha1.JoinRuleBanName {
		return v1alpha1.JoinRuleBan
	}
	if spec.Type == v1alpha1.JoinRuleAllowName {
		return v1alpha1.JoinRuleAllow
	}
	return spec.Type
}

func listsPlayers(spec *v1alpha1.JoinRuleSpec) bool { return nameTypes[Kind(spec)] != "" }

// Entries returns the names and UUIDs that a rule applies to, or its valid addresses in their
// standard form. The caller must not modify them.
func Entries(spec *v1alpha1.JoinRuleSpec) []string {
	if spec.Type == v1alpha1.JoinRuleBanAddress {
		var valid []string
		for _, text := range spec.Addresses {
			if prefix, err := iprange.Parse(text); err == nil {
				valid = append(valid, iprange.Format(prefix))
			}
		}
		return valid
	}
	if len(spec.Names) == 0 || !listsPlayers(spec) {
		return spec.Players
	}
	return slices.Concat(spec.Names, spec.Players)
}

// NewSpec returns a spec with each entry in the field that accepts it. It is the reverse of Kind and
// Entries.
func NewSpec(network string, kind v1alpha1.JoinRuleType, entries []string) v1alpha1.JoinRuleSpec {
	spec := v1alpha1.JoinRuleSpec{NetworkRef: v1alpha1.NetworkReference{Name: network}, Type: kind}
	for _, entry := range entries {
		switch {
		case kind == v1alpha1.JoinRuleBanAddress:
			spec.Addresses = append(spec.Addresses, entry)
		case playerPattern.MatchString(entry):
			spec.Players = append(spec.Players, entry)
		default:
			spec.Names = append(spec.Names, entry)
		}
	}
	if len(spec.Names) > 0 && len(spec.Players) == 0 {
		spec.Type = nameTypes[kind]
	}
	return spec
}

// Problem returns the first mistake in a spec that the API server cannot refuse, or "". It quotes no
// entry, because bug reports contain the text.
func Problem(spec *v1alpha1.JoinRuleSpec) string {
	switch {
	case len(spec.Names) > 0 && !listsPlayers(spec):
		return "spec.names has no effect with type " + string(spec.Type)
	case len(spec.Names) == 0 && Kind(spec) != spec.Type:
		return "spec.names is required for type " + string(spec.Type)
	case len(spec.Addresses) > 0 && spec.Type != v1alpha1.JoinRuleBanAddress:
		return "spec.addresses has no effect with type " + string(spec.Type) + "; to ban addresses, use type BanAddress"
	case len(spec.Addresses) == 0 && spec.Type == v1alpha1.JoinRuleBanAddress:
		return "spec.addresses is required for type BanAddress"
	}
	for i, text := range spec.Addresses {
		if _, err := iprange.Parse(text); err != nil {
			return fmt.Sprintf("spec.addresses[%d] %v", i, err)
		}
	}
	return ""
}
