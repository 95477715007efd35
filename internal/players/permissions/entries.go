// SPDX-License-Identifier: Apache-2.0

// Package permissions checks the permissions of players. It first uses the entries of the Network's
// spec.permissions, which the manager sends. For permissions that the Network does not set, it
// queries optional external sources.
package permissions

import (
	"fmt"
	"slices"
	"strings"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// Authentication tells whether a player's identity was verified.
type Authentication uint8

const (
	// Unauthenticated players chose their own name, and their UUID derives from it.
	Unauthenticated Authentication = iota
	// Authenticated players were confirmed by the session server.
	Authenticated
)

// Player identifies a player in a permission check.
type Player struct {
	Name           string
	UUID           string
	Authentication Authentication
}

// Decision is the result of a permission check.
type Decision uint8

const (
	// Unknown means that none of the player's grants or denials matches the permission.
	Unknown Decision = iota
	// Granted means that the longest matching node is a grant.
	Granted
	// Denied means that the longest matching node is a denial. A denial wins a tie with a grant.
	Denied
	// Unanswered means that a source which could deny the permission has failed or is too late.
	// Unlike Unknown, it lets no default, later source or broader permission decide.
	Unanswered
)

// Rules are the compiled entries of a Network. They are safe for concurrent use.
type Rules struct {
	members   map[string][]int // entry indexes by player name or UUID
	effective []nodeSet
	warnings  []string
}

// nodeSet holds the permissions of an entry, including the inherited ones.
type nodeSet struct {
	all []node
	// trusted holds the permissions that apply to unauthenticated players. It contains all denials.
	// It contains a grant only if every entry on the inheritance path, including the first and the
	// last, sets TrustOfflineNames.
	trusted []node
}

// New compiles the entries into Rules. Call Rules.Warnings to find the parts that have no effect.
func New(entries []*agentv1alpha1.PermissionGroup) *Rules {
	r := &Rules{members: map[string][]int{}, effective: make([]nodeSet, len(entries))}
	byName := map[string]int{}
	for i, e := range entries {
		if _, duplicate := byName[e.Name]; duplicate {
			r.warn("permissions: %q is defined more than once; entries that inherit from this name use only its first definition", e.Name)
			continue
		}
		byName[e.Name] = i
	}
	for i, e := range entries {
		for _, player := range e.Players {
			if key := identity(player); key != "" {
				r.members[key] = append(r.members[key], i)
			}
		}
		for _, parent := range e.Inherits {
			if _, found := byName[parent]; !found {
				r.warn("permissions: %q inherits from %q, which does not exist", e.Name, parent)
			}
		}
		c := collector{entries: entries, byName: byName}
		c.visit(i, trustedPath)
		r.effective[i] = c.found
	}
	return r
}

func (r *Rules) warn(format string, args ...any) {
	r.warnings = append(r.warnings, fmt.Sprintf(format, args...))
}

// Warnings describes duplicate entry names and unknown parents.
func (r *Rules) Warnings() []string { return slices.Clone(r.warnings) }

// Check returns the decision of the longest match in all of the player's entries. A denial wins a
// tie.
func (r *Rules) Check(p Player, permission string) Decision {
	permission = strings.ToLower(permission)
	best := match{}
	for _, i := range r.entriesOf(p) {
		candidates := r.effective[i].all
		if p.Authentication == Unauthenticated {
			candidates = r.effective[i].trusted
		}
		for j := range candidates {
			best = best.stronger(candidates[j].match(permission))
		}
	}
	return best.decision
}

// grantsAnyone reports whether any player with this authentication has a permission.
func (r *Rules) grantsAnyone(authentication Authentication, permission string) bool {
	for member := range r.members {
		if r.Check(Player{Name: member, Authentication: authentication}, permission) == Granted {
			return true
		}
	}
	return false
}

// grantsAnything reports whether one of the player's entries has a grant, even if it needs authentication.
func (r *Rules) grantsAnything(p Player) bool {
	return slices.ContainsFunc(r.entriesOf(p), func(i int) bool {
		return slices.ContainsFunc(r.effective[i].all, func(n node) bool { return n.decision == Granted })
	})
}

func (r *Rules) entriesOf(p Player) []int {
	byName, byUUID := r.members[identity(p.Name)], r.members[identity(p.UUID)]
	if len(byUUID) == 0 {
		return byName
	}
	return append(slices.Clip(byName), byUUID...)
}

// identity normalizes a name or a UUID. A name cannot be mistaken for a UUID, because no name has
// 32 characters.
func identity(s string) string {
	return strings.ToLower(strings.ReplaceAll(s, "-", ""))
}

// trust is true if all entries on an inheritance path set TrustOfflineNames.
type trust bool

const trustedPath trust = true

// collector collects the permissions that an entry inherits. It tolerates cycles.
type collector struct {
	entries []*agentv1alpha1.PermissionGroup
	byName  map[string]int
	seen    []visit
	found   nodeSet
}

type visit struct {
	entry int
	trust trust
}

// visit collects an entry and its parents. It may reach an entry twice, by a trusted and by an
// untrusted path. The duplicate nodes do not change any decision.
func (c *collector) visit(entry int, path trust) {
	e := c.entries[entry]
	path = path && trust(e.TrustOfflineNames)
	if slices.Contains(c.seen, visit{entry, path}) {
		return
	}
	c.seen = append(c.seen, visit{entry, path})
	for _, text := range e.Permissions {
		n := parse(text)
		c.found.all = append(c.found.all, n)
		if path == trustedPath || n.decision == Denied {
			c.found.trusted = append(c.found.trusted, n)
		}
	}
	for _, parent := range e.Inherits {
		if i, found := c.byName[parent]; found {
			c.visit(i, path)
		}
	}
}
