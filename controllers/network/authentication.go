// SPDX-License-Identifier: Apache-2.0

package network

import (
	"slices"

	"github.com/google/uuid"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/authentication"
	"github.com/spawnery/spawnery-operator/internal/manager/joinrules"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// gameAuthenticates reports whether the proxies pass a group's players through. A joinable server decides,
// because it may keep an old spec for long.
func gameAuthenticates(group *v1alpha1.ServerGroup, servers []observedServer) bool {
	if !group.IsEphemeral() {
		name := podspec.PersistentServerName(group.Name, 0)
		at := slices.IndexFunc(servers, func(server observedServer) bool { return server.Name == name })
		if at >= 0 && ptr.Deref(servers[at].Status.Registered, false) {
			return servers[at].Status.Authentication == v1alpha1.AuthenticationGame
		}
	}
	return authentication.ByGame(authentication.InEffect(group))
}

// directPlayers counts the players of games that log them in, apart from those whom the proxies count.
func directPlayers(servers []observedServer) int32 {
	var players int32
	for _, server := range servers {
		if server.Status.Authentication == v1alpha1.AuthenticationGame {
			players += max(0, server.agent.Report.GetOnline()-int32(server.presence.Incoming))
		}
	}
	return players
}

// bypassedRules names the JoinRules that do not reach all players of games that log them in.
type bypassedRules struct {
	// direct do not reach the players of spec.expose, byUUID list players without their names, and queues
	// are for such a game.
	direct, byUUID, queues []string
}

func findBypassedRules(network *v1alpha1.Network, observed observation) bypassedRules {
	var own, exposed []string
	for i := range observed.serverGroups {
		if group := &observed.serverGroups[i]; gameAuthenticates(group, observed.servers) {
			if own = append(own, group.Name); authentication.IsExposed(group) {
				exposed = append(exposed, group.Name)
			}
		}
	}
	var found bypassedRules
	for i := 0; len(own) > 0 && i < len(observed.rules); i++ {
		switch rule := &observed.rules[i]; {
		case rule.Spec.Type == v1alpha1.JoinRuleQueue && slices.Contains(own, rule.Spec.GroupRef.Name):
			found.queues = append(found.queues, rule.Name)
		case keepsOut(&rule.Spec, exposed):
			found.direct = append(found.direct, rule.Name)
		case authentication.IsOnline(network) && lacksNames(&rule.Spec):
			found.byUUID = append(found.byUUID, rule.Name)
		}
	}
	return found
}

// keepsOut reports whether a rule keeps players out of one of the groups. An allowlist is left out, because
// it closes spec.expose until the owner confirms the bypass.
func keepsOut(spec *v1alpha1.JoinRuleSpec, groups []string) bool {
	kinds := []v1alpha1.JoinRuleType{v1alpha1.JoinRuleBan, v1alpha1.JoinRuleBanAddress, v1alpha1.JoinRuleMaintenance}
	return slices.Contains(kinds, joinrules.Kind(spec)) && len(groups) > 0 && (spec.GroupRef.Name == "" || slices.Contains(groups, spec.GroupRef.Name))
}

// lacksNames reports whether a rule lists more UUIDs than names.
func lacksNames(spec *v1alpha1.JoinRuleSpec) bool {
	ids := 0
	for _, player := range spec.Players {
		if uuid.Validate(player) == nil {
			ids++
		}
	}
	return 2*ids > len(spec.Players)
}
