// SPDX-License-Identifier: Apache-2.0

package playerlists

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/direct"
	"github.com/spawnery/spawnery-operator/internal/minecraft/moderation"
)

// direction says whether a command creates a rule or ends it.
type direction int

const (
	adding direction = iota
	removing
)

// verbsOf holds the game's commands for a type of rule, by direction.
var verbsOf = map[v1alpha1.JoinRuleType][2]moderation.Verb{
	v1alpha1.JoinRuleBan:           {moderation.Ban, moderation.Pardon},
	v1alpha1.JoinRuleAllow:         {moderation.WhitelistAdd, moderation.WhitelistRemove},
	v1alpha1.JoinRuleAllowlistOnly: {moderation.WhitelistOn, moderation.WhitelistOff},
}

// withoutProxy holds the remedy for each type of rule that only a proxy enforces. It takes a world.
var withoutProxy = map[v1alpha1.JoinRuleType]string{
	v1alpha1.JoinRuleBanAddress:  "if the game's log shows the players' own addresses, run: kubectl spawnery exec %s -- ban-ip ADDRESS",
	v1alpha1.JoinRuleMaintenance: "turn on the allowlist, or run: kubectl spawnery stop %s",
}

type routeInput struct {
	kind v1alpha1.JoinRuleType
	way  direction
	// only is the value of --world.
	only string
	// worlds are those of the Network whose games authenticate players.
	worlds []direct.World
	// hasRules is true if a JoinRule exists for the subject.
	hasRules bool
}

// destinations says where a command applies.
type destinations struct {
	rules  bool
	verb   moderation.Verb
	worlds []direct.World
	// skipped keep their lists, although those also decide who joins them.
	skipped []direct.World
}

// route decides between JoinRules and the games' own lists.
//
//	                  JoinRules            games
//	--world           no                   that world
//	no ProxyGroup     only to delete them  all worlds
//	ban, unban        yes                  the exposed worlds
//	allowlist         yes                  none, because it could open a world that has fewer players
func route(in routeInput) (destinations, error) {
	to := destinations{verb: verbsOf[in.kind][in.way]}
	proxied := len(in.worlds) == 0 || in.worlds[0].Proxied
	switch {
	case in.only != "":
		world, err := worldNamed(in.worlds, in.only)
		to.worlds = []direct.World{world}
		return to, err
	case to.verb == "" && !proxied && in.way == adding:
		return to, fmt.Errorf("only a proxy enforces this rule, and Network %s has no ProxyGroup; "+withoutProxy[in.kind],
			in.worlds[0].Group.Spec.NetworkRef.Name, in.worlds[0].Name())
	case to.verb == "":
		to.rules = true
	case !proxied:
		to.rules, to.worlds = in.way == removing && in.hasRules, in.worlds
	default:
		to.rules = true
		to.addBesideProxies(in)
	}
	return to, nil
}

func (to *destinations) addBesideProxies(in routeInput) {
	for _, world := range in.worlds {
		switch {
		case in.kind == v1alpha1.JoinRuleBan && world.IsDirect():
			to.worlds = append(to.worlds, world)
		case to.verb != moderation.Ban:
			to.skipped = append(to.skipped, world)
		}
	}
}

// worldNamed takes the name of a group or a server, with or without its kind.
func worldNamed(worlds []direct.World, argument string) (direct.World, error) {
	name := argument[strings.LastIndex(argument, "/")+1:]
	if at := slices.IndexFunc(worlds, func(w direct.World) bool { return w.Group.Name == name || w.Name() == name }); at >= 0 {
		return worlds[at], nil
	}
	remedies := []string{"omit --world"}
	for _, world := range worlds {
		remedies = append(remedies, "use "+world.Group.Name)
	}
	return direct.World{}, fmt.Errorf("--world is %q, but the Network has no such group with server.authentication: Game; %s", argument, strings.Join(remedies, ", or "))
}
