// SPDX-License-Identifier: Apache-2.0

package luckperms

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// The API has no batch check, and it loads the user from its database for each check. A login needs
// dozens of checks. Most players get their permissions only from groups, so the Client reads a
// player's nodes once and then checks the groups, whose answers all players share. It checks the
// player only if that could give another answer. LuckPerms evaluates every check.

const (
	// parentPrefix starts the key of a node that makes its holder a member of a group.
	parentPrefix = "group."
	// maxParents is the number of groups above which it is cheaper to check the player.
	maxParents = 8
)

// plainName matches the names of groups that need no escaping in a path.
var plainName = regexp.MustCompile(`^[a-z0-9_-]+$`)

// user is what the Client knows about the nodes of a player.
type user struct {
	parents []string // the groups that apply in every context
	keys    []string // the keys of all other nodes
	// special is true if parents does not describe the player's groups.
	special bool
}

// Check implements permissions.Source.
func (c *Client) Check(ctx context.Context, query permissions.Query) (permissions.Answer, error) {
	at := freshness{now: c.config.Clock.Now(), lifetime: blindLifetime}
	if c.live.Load() {
		at.lifetime = liveLifetime
	}
	answer := c.resolve(ctx, query, at)
	if answer.err != nil {
		c.config.Metrics.unanswered.Inc()
		return permissions.Answer{Expires: c.config.Clock.Now().Add(minLifetime)}, fmt.Errorf("asking LuckPerms: %w", answer.err)
	}
	return permissions.Answer{Decision: answer.value, Expires: answer.expires}, nil
}

//nolint:contextcheck // Requests are shared, so they use the context of the connection.
func (c *Client) resolve(ctx context.Context, query permissions.Query, at freshness) result[permissions.Decision] {
	id, permission := query.Player.UUID, strings.ToLower(query.Node)
	player := c.users.get(ctx, id, at, func() result[user] { return c.loadUser(id) })
	if player.err != nil {
		return result[permissions.Decision]{err: player.err}
	}
	ask := func(holder string) result[permissions.Decision] {
		q := question{holder: holder, permission: permission, serverGroup: query.Group}
		return c.answers.get(ctx, q, at, func() result[permissions.Decision] { return c.loadAnswer(q) })
	}
	var answer result[permissions.Decision]
	decided := false
	if player.value.inherits(permission) {
		answer, decided = askParents(player.value.parents, ask)
	}
	if !decided {
		answer = ask(userPath(id))
	}
	answer.expires = earliest(answer.expires, player.expires)
	return answer
}

// askParents combines the answers of groups. It returns false if one grants and another denies,
// because only LuckPerms knows which of them takes precedence.
func askParents(parents []string, ask func(holder string) result[permissions.Decision]) (result[permissions.Decision], bool) {
	var all result[permissions.Decision]
	for _, parent := range parents {
		answer := ask(groupPath(parent))
		if answer.err != nil {
			return answer, true
		}
		if answer.value != permissions.Unknown && all.value != permissions.Unknown && answer.value != all.value {
			return all, false
		}
		all.value, all.expires = cmp.Or(all.value, answer.value), earliest(all.expires, answer.expires)
	}
	return all, true
}

// inherits reports whether only the player's groups can decide a permission.
func (u user) inherits(permission string) bool {
	return !u.special && !strings.HasPrefix(permission, parentPrefix) && !slices.ContainsFunc(u.keys, func(key string) bool {
		// A key can match as a prefix, as a regular expression (r=), as shorthand in braces or
		// parentheses, or as the wildcard in quotes.
		return strings.HasPrefix(permission, strings.TrimSuffix(key, "*")) || strings.ContainsAny(key, "={('")
	})
}

func (c *Client) loadUser(id string) result[user] {
	var nodes []node
	switch err := c.call(userPath(id)+"/nodes", nil, &nodes); {
	case isNotFound(err):
		// The OpenAPI document allows this status. The API itself answers with the default group.
		return result[user]{value: user{parents: []string{defaultGroup}}}
	case errors.Is(err, errTooLarge):
		return result[user]{value: user{special: true}}
	case err != nil:
		return result[user]{err: err}
	}
	var loaded result[user]
	for _, n := range nodes {
		loaded.value.add(n)
		loaded.expires = earliest(loaded.expires, n.expires())
	}
	return loaded
}

func (u *user) add(n node) {
	key := strings.ToLower(n.Key)
	parent, isParent := strings.CutPrefix(key, parentPrefix)
	switch {
	case !isParent:
		u.keys = append(u.keys, key)
	case n.Value && len(n.Context) == 0 && plainName.MatchString(parent) && len(u.parents) < maxParents:
		u.parents = append(u.parents, parent)
	default:
		u.special = true
	}
}

// earliest returns the earlier time. The zero time stands for never.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
