// SPDX-License-Identifier: Apache-2.0

package joinrules

import (
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// maxListed limits the names in a message.
const maxListed = 5

// Reach describes the worlds of a Network whose games log their players in, because rules work
// differently there. The zero value has no such world.
type Reach struct {
	worlds []world
	online bool
	// grantsByUUID is true if some staff may have their permissions only by UUID.
	grantsByUUID bool
}

type world struct {
	group string
	// passed is true if a proxy passes clients through.
	passed bool
	// These describe spec.expose.
	exposed, open, openWithAllowlist, confirmed bool
}

// ReachOf ignores the groups of other Networks.
func ReachOf(network *v1alpha1.Network, groups []v1alpha1.ServerGroup, proxies []v1alpha1.ProxyGroup) Reach {
	r := Reach{online: authentication.IsOnline(network)}
	r.grantsByUUID = network.Spec.LuckPerms.SecretRef.Name != "" || r.online &&
		slices.ContainsFunc(network.Spec.Permissions, func(entry v1alpha1.PermissionGroup) bool { return countUUIDs(entry.Players) > 0 })
	for i := range groups {
		group := authentication.InEffect(&groups[i])
		if group.Namespace != network.Namespace || group.Spec.NetworkRef.Name != network.Name || !group.GameAuthenticates() {
			continue
		}
		w := world{group: group.Name, exposed: authentication.IsExposed(&groups[i]), confirmed: ptr.Deref(group.Spec.Expose.ConfirmBypass, false)}
		if w.exposed {
			w.open = authentication.CheckExposure(group, authentication.Guards{Offline: !r.online}).Reason == ""
			w.openWithAllowlist = authentication.CheckExposure(group, authentication.Guards{Offline: !r.online, Allowlist: true}).Reason == ""
		}
		w.passed = slices.ContainsFunc(proxies, func(p v1alpha1.ProxyGroup) bool {
			return p.Namespace == group.Namespace && p.Spec.NetworkRef == group.Spec.NetworkRef && authentication.PassesTo(&p, group.Name)
		})
		r.worlds = append(r.worlds, w)
	}
	return r
}

// SeenFrom hides the names of the groups that are not among a proxy's allowedGroups.
func (r Reach) SeenFrom(allowed []string) Reach {
	r.worlds = slices.Clone(r.worlds)
	for i := range r.worlds {
		if routing := (v1alpha1.Routing{AllowedGroups: allowed}); !routing.Allows(r.worlds[i].group) {
			r.worlds[i].group = "another group"
		}
	}
	return r
}

// Confirmed returns the groups whose owners have accepted that direct players pass no rule.
func (r Reach) Confirmed() []string {
	return r.groups(func(w world) bool { return w.open && w.confirmed })
}

func (r Reach) groups(matches func(world) bool) []string {
	var names []string
	for _, w := range r.worlds {
		if matches(w) {
			names = append(names, w.group)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func countUUIDs(players []string) int {
	count := 0
	for _, player := range players {
		if uuid.Validate(player) == nil {
			count++
		}
	}
	return count
}

// Weight says how the Network's status reports a Gap. A command warns of all gaps.
type Weight int

const (
	// Fault makes JoinRulesEnforced False.
	Fault Weight = iota
	// Confirmed means that the owner has accepted the gap.
	Confirmed
	// Note means that the rule keeps more players out than the owner may expect.
	Note
)

// Gap says where some rules do not work as they do elsewhere.
type Gap struct {
	Weight Weight
	// Message names the groups and the remedy.
	Message string
	Rules   []string
}

// encounter is one rule at one world to which it applies.
type encounter struct {
	world
	Reach
	kind v1alpha1.JoinRuleType
	// direct is true if players reach the world without a proxy while the rule exists.
	direct bool
	// lacksNames is true if the rule lists more UUIDs than names.
	lacksNames bool
}

func (e encounter) bypassed() bool {
	return e.direct && e.kind != v1alpha1.JoinRuleAllow && e.kind != v1alpha1.JoinRuleQueue
}

const (
	bypassText = "the players who join %s through spec.expose bypass all JoinRules"
	ownLists   = "use the game's own whitelist and bans"
	queueText  = "the players of %s cannot wait in a queue, because server.authentication: Game does not support queues"
)

// gapKinds lists all gaps. Each text takes the names of the groups.
var gapKinds = []struct {
	weight  Weight
	applies func(encounter) bool
	text    string
}{
	{
		Fault, func(e encounter) bool { return e.bypassed() && !e.confirmed },
		bypassText + "; " + ownLists + " and set spec.expose.confirmBypass, or replace spec.expose with a proxy",
	},
	{
		Fault, func(e encounter) bool { return e.passed && e.online && e.lacksNames },
		"the proxies cannot verify a UUID for %s, because of server.authentication: Game; list the players by name too",
	},
	{Fault, func(e encounter) bool { return e.kind == v1alpha1.JoinRuleQueue }, queueText + "; delete the queue"},
	{
		Confirmed, func(e encounter) bool { return e.bypassed() && e.confirmed },
		bypassText + ", which spec.expose.confirmBypass allows; to restrict access, " + ownLists,
	},
	{Note, func(e encounter) bool { return e.direct && e.kind == v1alpha1.JoinRuleAllow }, "the allowlist does not change the game's own whitelist on %s, whose players join through spec.expose"},
	{
		Note, func(e encounter) bool { return e.exposed && !e.direct && e.kind == v1alpha1.JoinRuleAllowlistOnly },
		"spec.expose of %s does not admit players, even if they are on the allowlist; see the group's Accepted condition",
	},
	{
		Note, func(e encounter) bool { return e.passed && e.grantsByUUID && e.kind == v1alpha1.JoinRuleMaintenance },
		"maintenance also closes %s to staff whose bypass permission is granted by UUID or by LuckPerms, because the proxies see only player names " +
			"with server.authentication: Game; to let them join, list them by name in the Network's spec.permissions",
	},
}

// Gaps examines rules that exist or are about to. Faults come first.
func (s *State) Gaps(rules ...v1alpha1.JoinRule) []Gap {
	groups, names := map[int]sets.Set[string]{}, map[int]sets.Set[string]{}
	allowlist := s.AllowlistIsOn() || slices.ContainsFunc(rules, isAllowlistSwitch)
	for _, w := range s.Reach.worlds {
		e := encounter{world: w, Reach: s.Reach, direct: w.openWithAllowlist || w.open && !allowlist}
		for i := range rules {
			for _, kind := range e.gapsOf(&rules[i].Spec) {
				groups[kind], names[kind] = insert(groups[kind], w.group), insert(names[kind], rules[i].Name)
			}
		}
	}
	var gaps []Gap
	for _, kind := range slices.Sorted(maps.Keys(groups)) {
		gaps = append(gaps, Gap{gapKinds[kind].weight, fmt.Sprintf(gapKinds[kind].text, shorten.Join(sets.List(groups[kind]), maxListed)), sets.List(names[kind])})
	}
	return gaps
}

// gapsOf returns indexes of gapKinds.
func (e encounter) gapsOf(spec *v1alpha1.JoinRuleSpec) []int {
	if spec.GroupRef.Name != "" && spec.GroupRef.Name != e.group {
		return nil
	}
	e.kind, e.lacksNames = Kind(spec), 2*countUUIDs(spec.Players) > len(spec.Players)+len(spec.Names)
	var kinds []int
	for i := range gapKinds {
		if gapKinds[i].applies(e) {
			kinds = append(kinds, i)
		}
	}
	return kinds
}

func insert(set sets.Set[string], name string) sets.Set[string] {
	if set == nil {
		return sets.New(name)
	}
	return set.Insert(name)
}

func (s *State) warningsAbout(rules ...v1alpha1.JoinRule) []string {
	var warnings []string
	for _, gap := range s.Gaps(rules...) {
		warnings = append(warnings, gap.Message)
	}
	return warnings
}

// guardReach refuses a rule that would close a world to everyone, or that can have no effect. Otherwise
// it returns an empty plan.
func (s *State) guardReach(subject Subject) Plan {
	if subject.Kind == v1alpha1.JoinRuleQueue && len(s.Reach.groups(func(w world) bool { return w.group == subject.Group })) > 0 {
		return refuse(nil, queueText, subject.Group)
	}
	if subject.Kind != v1alpha1.JoinRuleAllowlistOnly {
		return Plan{}
	}
	if closed := s.Reach.groups(func(w world) bool { return w.open && !w.openWithAllowlist }); len(closed) > 0 && !s.AllowlistIsOn() {
		return refuse(nil, "the allowlist would block all players who join through spec.expose of %s, because only a proxy can check the "+
			"allowlist; use the game's own whitelist for those players, and set spec.expose.confirmBypass if other groups need the "+
			"allowlist", shorten.Join(closed, maxListed))
	}
	if !AllowsAnyone(s.Rules) {
		return refuse([]string{"allowlist", "add", "PLAYER"}, "the allowlist is empty, so no player could join; to add a player")
	}
	return s.guardNames(s.Rules)
}

// guardNames refuses an allowlist of UUIDs alone if a world admits players only by name.
func (s *State) guardNames(rules []v1alpha1.JoinRule) Plan {
	closed := s.Reach.groups(func(w world) bool { return w.passed && s.Reach.online })
	if len(closed) == 0 || allowsAName(rules) {
		return Plan{}
	}
	return refuse([]string{"allowlist", "add", "NAME"}, "the allowlist would have only UUIDs, so the proxies could not admit any player to %s, "+
		"which has server.authentication: Game; to add a name", shorten.Join(closed, maxListed))
}

func allowsAName(rules []v1alpha1.JoinRule) bool {
	return slices.ContainsFunc(rules, func(rule v1alpha1.JoinRule) bool {
		return Kind(&rule.Spec) == v1alpha1.JoinRuleAllow && len(Entries(&rule.Spec)) > countUUIDs(rule.Spec.Players)
	})
}

// Preview returns the refusal or the warnings that an addition gets whatever its reason and duration are.
func (s *State) Preview(subject Subject) Plan {
	if refused := s.guardReach(subject); refused.Refusal != nil {
		return refused
	}
	return Plan{Warnings: s.warningsAbout(*s.build(Addition{Subject: subject}, appendNew(nil, subject.Entry)))}
}
