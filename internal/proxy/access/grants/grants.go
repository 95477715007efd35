// SPDX-License-Identifier: Apache-2.0

// Package grants checks the permissions of players. It first uses the Network's spec.permissions,
// which the manager sends. For permissions that the Network does not set, it queries optional
// external sources.
package grants

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/go-logr/logr"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/proxy/access/permissions"
	"github.com/spawnery/spawnery-operator/internal/proxy/directory"
	"github.com/spawnery/spawnery-operator/internal/proxy/placement/routing"
)

// Permission names, which Minecraft plugins call nodes.
const (
	// CloudRead allows a player to view groups and servers.
	CloudRead = "spawnery.cloud.read"
	// CloudScale allows a player to boost and pin groups. CloudRetire allows a player to retire
	// servers. CloudSend allows a player to move players. CloudEvents allows a player to receive
	// events.
	CloudScale  = "spawnery.cloud.scale"
	CloudRetire = "spawnery.cloud.retire"
	CloudSend   = "spawnery.cloud.send"
	CloudEvents = "spawnery.cloud.events"
	// Command, followed by a command's name, allows a player to use that command. VelocityCommand
	// is the equivalent prefix of the Velocity proxy, so that permissions written for it still
	// work.
	Command, VelocityCommand = "spawnery.command.", "velocity.command."
	// JoinFull, followed by a group's name, allows a player to join that group's servers when their
	// playable seats are taken.
	JoinFull = "spawnery.join.full."
	// QueuePriority, followed by a group's name, puts a player before the others in that group's queue.
	QueuePriority = "spawnery.queue.priority."
	// JoinLimit allows a player to log in while the network is full.
	JoinLimit = "spawnery.join.limit"
)

// Checker checks permissions against the current grants. It is safe for concurrent use.
type Checker struct {
	store   *directory.Store
	log     logr.Logger
	sources *Sources
	// hintOnce ensures that only the first join that is refused for a missing permission is logged.
	hintOnce sync.Once

	mu       sync.Mutex
	settings *agentv1alpha1.ProxySettings // the settings that rules was built from
	rules    *permissions.Rules
}

// NewChecker returns a checker for the grants in the settings of store. It logs grants that have no
// effect. sources is queried for permissions that the Network does not set, and may be nil.
func NewChecker(store *directory.Store, log logr.Logger, sources *Sources) *Checker {
	return &Checker{store: store, log: log, sources: sources, rules: permissions.New(nil)}
}

// Has reports whether the player was granted a permission. Unknown counts as not granted.
func (c *Checker) Has(player permissions.Player, node string) bool {
	return c.Check(player, node) == permissions.Granted
}

// Check returns whether a permission is granted, denied or unknown for the player. The Network's
// grants are in memory. External sources delay a player by at most half a second in total, for any
// number of checks.
func (c *Checker) Check(player permissions.Player, node string) permissions.Decision {
	return c.check(queryOf(player, node)).Decision
}

func (c *Checker) check(query Query) Answer {
	if decision := c.currentRules().Check(query.Player, query.Node); decision != permissions.Unknown {
		return Answer{Decision: decision}
	}
	if c.sources.enabled() {
		c.prefetchRestrictions(query.Player)
	}
	return c.sources.check(query)
}

// groupPrefixes start the permissions that end with the name of a group.
var groupPrefixes = []string{JoinFull, MaintenanceBypass + ".", "spawnery.queue.priority."}

// queryOf returns the query for a permission, with the group that its name ends with, if any.
func queryOf(player permissions.Player, node string) Query {
	for _, prefix := range groupPrefixes {
		if group, ok := strings.CutPrefix(node, prefix); ok {
			return Query{Player: player, Node: node, Group: group}
		}
	}
	return Query{Player: player, Node: node}
}

// commandNodes are the permissions that decide which commands a player has.
var commandNodes = []string{
	CloudRead, CloudScale, CloudRetire, CloudSend, CloudEvents,
	CloudBan, CloudBanIP, CloudAllowlist, CloudMaintenance, CloudQueue,
	Command + "server", Command + "send", Command + "glist",
	VelocityCommand + "server", VelocityCommand + "send", VelocityCommand + "glist",
}

// prefetchRestrictions starts concurrent lookups of all permissions that can deny a command or a
// group. Without this, other checks could use up the time that a player may wait for lookups
// (waitBudget), and a denial would arrive too late.
func (c *Checker) prefetchRestrictions(player permissions.Player) {
	for _, node := range commandNodes {
		c.prefetch(queryOf(player, node))
	}
	for _, group := range c.store.View().Groups() {
		if permission := group.GetJoinPermission(); permission != nil {
			c.prefetch(Query{Player: player, Node: permission.GetNode(), Group: group.GetName()})
		}
	}
}

// Privilege returns whether the player may join a group's servers when their playable seats are
// taken.
func (c *Checker) Privilege(player permissions.Player, group string) routing.Privilege {
	if c.Has(player, JoinFull+group) {
		return routing.MayJoinFull
	}
	return routing.NoPrivilege
}

// MayJoin reports whether the player may be sent to a group. If the permission is neither granted
// nor denied, the player is refused only if the group requires the permission.
func (c *Checker) MayJoin(player permissions.Player, group string) bool {
	return c.JoinDecision(player, group) == permissions.Granted
}

// JoinDecision is like MayJoin, but returns Unknown if the group requires a permission and a source
// could not answer.
func (c *Checker) JoinDecision(player permissions.Player, group string) permissions.Decision {
	permission := c.store.View().Group(group).GetJoinPermission()
	query := Query{Player: player, Node: permission.GetNode(), Group: group}
	switch permission.GetMode() {
	case agentv1alpha1.JoinMode_JOIN_MODE_UNSPECIFIED:
		return permissions.Granted
	case agentv1alpha1.JoinMode_JOIN_MODE_DENY_ONLY:
		return cmp.Or(c.check(query).Decision, permissions.Granted)
	case agentv1alpha1.JoinMode_JOIN_MODE_REQUIRED:
	}
	if answer := c.check(query); answer.Decision != permissions.Unknown || answer.failed {
		return answer.Decision
	}
	c.hintOnce.Do(func() {
		c.log.Info("a player lacks the permission to join a group; grant it in the Network, or in LuckPerms if the Network sets luckPerms; otherwise the proxy cannot see the grants of server plugins",
			"player", player.Name, "group", group, "permission", permission.GetNode())
	})
	return permissions.Denied
}

// Joinable returns the groups that the player may be sent to. It also starts the external lookups
// of their JoinFull permissions, which a later call of Privilege needs.
func (c *Checker) Joinable(player permissions.Player, groups []string) []string {
	if c.sources.enabled() {
		for _, group := range groups {
			c.prefetch(queryOf(player, JoinFull+group))
		}
	}
	allowed := make([]string, 0, len(groups))
	for _, group := range groups {
		if c.MayJoin(player, group) {
			allowed = append(allowed, group)
		}
	}
	return allowed
}

// prefetch starts an external lookup of a permission that the Network does not set.
func (c *Checker) prefetch(query Query) {
	if c.currentRules().Check(query.Player, query.Node) == permissions.Unknown {
		c.sources.startLookup(query)
	}
}

// currentRules returns the rules, and rebuilds them if the settings have changed.
func (c *Checker) currentRules() *permissions.Rules {
	settings := c.store.View().Settings
	c.mu.Lock()
	defer c.mu.Unlock()
	if settings == c.settings {
		return c.rules
	}
	entries := make([]permissions.Entry, 0, len(settings.GetPermissions()))
	for _, group := range settings.GetPermissions() {
		entries = append(entries, permissions.Entry{
			Name: group.GetName(), TrustOfflineNames: group.GetTrustOfflineNames(),
			Players: group.GetPlayers(), Permissions: group.GetPermissions(), Inherits: group.GetInherits(),
		})
	}
	before := c.rules.Warnings()
	c.settings, c.rules = settings, permissions.New(entries)
	if !slices.Equal(before, c.rules.Warnings()) {
		for _, warning := range c.rules.Warnings() {
			c.log.Info("a grant has no effect", "why", warning)
		}
	}
	return c.rules
}
