// SPDX-License-Identifier: Apache-2.0

package permissions

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/routing"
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
	// CloudFind allows a player to see where another player is.
	CloudFind = "spawnery.cloud.find"
	// CloudAssign allows a player to assign private worlds.
	CloudAssign = "spawnery.cloud.assign"
	// CloudBan, CloudBanIP, CloudAllowlist, CloudMaintenance and CloudQueue allow a player to change
	// the JoinRules of that kind. CloudBanIP also shows the addresses of players.
	CloudBan         = "spawnery.cloud.ban"
	CloudBanIP       = "spawnery.cloud.ban-ip"
	CloudAllowlist   = "spawnery.cloud.allowlist"
	CloudMaintenance = "spawnery.cloud.maintenance"
	CloudQueue       = "spawnery.cloud.queue"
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
	// MaintenanceBypass allows a player to join during any maintenance. Followed by a dot and a
	// group's name, it applies to that group.
	MaintenanceBypass = "spawnery.maintenance.bypass"
)

// Network returns what the manager has sent. directory.Store implements it.
type Network interface {
	Settings() *agentv1alpha1.ProxySettings
	Groups() []*agentv1alpha1.DirectoryGroup
	UnderMaintenance(group string, now time.Time) bool
}

// Checker checks permissions against the current grants. It is safe for concurrent use.
type Checker struct {
	Network Network
	// Sources is queried for permissions that the Network does not set. It is optional.
	Sources *Sources
	// CommandNodes are the permissions that decide which commands a player has.
	CommandNodes []string
	Clock        clock.PassiveClock
	Log          logr.Logger

	// hintOnce ensures that only the first join that is refused for a missing permission is logged.
	hintOnce sync.Once

	mu       sync.Mutex
	settings *agentv1alpha1.ProxySettings // the settings that rules was built from
	rules    *Rules
}

// Has reports whether the player was granted a permission. Unknown and Unanswered count as not granted.
func (c *Checker) Has(player Player, node string) bool {
	return c.Check(player, node) == Granted
}

// Check returns the Decision about a permission of the player. The Network's
// grants are in memory. External sources delay a player by at most half a second in total, for any
// number of checks.
func (c *Checker) Check(player Player, node string) Decision {
	return c.check(queryOf(player, node))
}

func (c *Checker) check(query Query) Decision {
	if decision := c.currentRules().Check(query.Player, query.Node); decision != Unknown {
		return decision
	}
	if c.Sources.enabled() {
		c.prefetchRestrictions(query.Player)
	}
	return c.Sources.check(query).Decision
}

// groupPrefixes start the permissions that end with the name of a group.
var groupPrefixes = []string{JoinFull, MaintenanceBypass + ".", QueuePriority}

// queryOf returns the query for a permission, with the group that its name ends with, if any.
func queryOf(player Player, node string) Query {
	for _, prefix := range groupPrefixes {
		if group, ok := strings.CutPrefix(node, prefix); ok {
			return Query{Player: player, Node: node, Group: group}
		}
	}
	return Query{Player: player, Node: node}
}

// prefetchRestrictions starts concurrent lookups of all permissions that can deny a command or a
// group. Without this, other checks could use up the time that a player may wait for lookups
// (waitBudget), and a denial would arrive too late.
func (c *Checker) prefetchRestrictions(player Player) {
	for _, node := range c.CommandNodes {
		c.prefetch(queryOf(player, node))
	}
	for _, group := range c.Network.Groups() {
		if permission := group.GetJoinPermission(); permission != nil {
			c.prefetch(Query{Player: player, Node: permission.GetNode(), Group: group.GetName()})
		}
	}
}

// Privilege returns whether the player may join a group's servers when their playable seats are
// taken.
func (c *Checker) Privilege(player Player, group string) routing.Privilege {
	if c.Has(player, JoinFull+group) {
		return routing.MayJoinFull
	}
	return routing.NoPrivilege
}

// HasQueuePriority reports whether a player comes before the others in a group's queue.
func (c *Checker) HasQueuePriority(player Player, group string) bool {
	return c.Has(player, QueuePriority+group)
}

// IsStaff reports whether a player may enter a private match or a retiring server. Such a player could send
// themselves there anyway. The permission to join full servers is not enough, because many networks sell it.
func (c *Checker) IsStaff(player Player) bool { return c.Has(player, CloudSend) }

// MayJoin reports whether the player may be sent to a group, or wait for it. A group in maintenance
// needs the bypass. If the group's own permission is neither granted nor denied, the player is refused
// only if the group requires it.
func (c *Checker) MayJoin(player Player, group string) bool {
	if c.Network.UnderMaintenance(group, c.Clock.Now()) && !BypassesMaintenance(c, player, group) {
		return false
	}
	return c.JoinDecision(player, group) == Granted
}

// JoinDecision checks only the group's join permission, and not its maintenance. It returns Unanswered if
// the group has a join permission and a source could not answer. It never returns Unknown.
func (c *Checker) JoinDecision(player Player, group string) Decision {
	permission := c.joinPermission(group)
	query := Query{Player: player, Node: permission.GetNode(), Group: group}
	switch permission.GetMode() {
	case agentv1alpha1.JoinMode_JOIN_MODE_UNSPECIFIED:
		return Granted
	case agentv1alpha1.JoinMode_JOIN_MODE_DENY_ONLY:
		return cmp.Or(c.check(query), Granted)
	case agentv1alpha1.JoinMode_JOIN_MODE_REQUIRED:
	}
	if decision := c.check(query); decision != Unknown {
		return decision
	}
	c.hintOnce.Do(func() {
		c.Log.Info("a player lacks the permission to join a group; grant it in the Network, or in LuckPerms if the Network sets luckPerms; otherwise the proxy cannot see the grants of server plugins",
			"player", player.Name, "group", group, "permission", permission.GetNode())
	})
	return Denied
}

// NobodyMayJoin reports whether a group requires a permission that no player has. It is false if an
// external source could grant the permission.
func (c *Checker) NobodyMayJoin(group string, authentication Authentication) bool {
	permission := c.joinPermission(group)
	return permission.GetMode() == agentv1alpha1.JoinMode_JOIN_MODE_REQUIRED && !c.Sources.enabled() &&
		!c.currentRules().grantsAnyone(authentication, permission.GetNode())
}

// HasNetworkGrant reports whether the Network grants the player any permission. It asks no external source,
// because that may have defaults for strangers.
func (c *Checker) HasNetworkGrant(player Player) bool { return c.currentRules().grantsAnything(player) }

func (c *Checker) joinPermission(group string) *agentv1alpha1.JoinPermission {
	for _, known := range c.Network.Groups() {
		if known.GetName() == group {
			return known.GetJoinPermission()
		}
	}
	return nil
}

// PrefetchPrivileges starts the external lookups that later calls of Privilege need.
func (c *Checker) PrefetchPrivileges(player Player, groups []string) {
	if c.Sources.enabled() {
		for _, group := range groups {
			c.prefetch(queryOf(player, JoinFull+group))
		}
	}
}

// prefetch starts an external lookup of a permission that the Network does not set.
func (c *Checker) prefetch(query Query) {
	if c.currentRules().Check(query.Player, query.Node) == Unknown {
		c.Sources.startLookup(query)
	}
}

// currentRules returns the rules. After a change of the settings, it rebuilds them and logs the
// grants that have no effect.
func (c *Checker) currentRules() *Rules {
	settings := c.Network.Settings()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.rules != nil && settings == c.settings {
		return c.rules
	}
	before := cmp.Or(c.rules, &Rules{}).Warnings()
	c.settings, c.rules = settings, New(settings.GetPermissions())
	if !slices.Equal(before, c.rules.Warnings()) {
		for _, warning := range c.rules.Warnings() {
			c.Log.Info("a grant has no effect", "why", warning)
		}
	}
	return c.rules
}

// Decider returns the Decision about a permission of a player.
type Decider interface {
	Check(player Player, node string) Decision
}

// FirstOf checks permissions in the order of their precedence, and returns the first Decision other
// than Unknown.
func FirstOf(decider Decider, player Player, nodes ...string) Decision {
	for _, node := range nodes {
		if decision := decider.Check(player, node); decision != Unknown {
			return decision
		}
	}
	return Unknown
}

// BypassesMaintenance reports whether a player may join during the maintenance of a group, or of the
// whole network if group is "". The group's own permission takes precedence.
func BypassesMaintenance(decider Decider, player Player, group string) bool {
	if group == "" {
		return decider.Check(player, MaintenanceBypass) == Granted
	}
	return FirstOf(decider, player, MaintenanceBypass+"."+group, MaintenanceBypass) == Granted
}
