// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/permissions"
)

// sourceFunc adapts a function to permissions.Source.
type sourceFunc func(ctx context.Context, node string) (permissions.Decision, error)

func (s sourceFunc) Check(ctx context.Context, query permissions.Query) (permissions.Answer, error) {
	decision, err := s(ctx, query.Node)
	return permissions.Answer{Decision: decision}, err
}

func hangs(ctx context.Context, _ string) (permissions.Decision, error) {
	<-ctx.Done()
	return permissions.Unknown, ctx.Err()
}

func fails(context.Context, string) (permissions.Decision, error) {
	return permissions.Unknown, errors.New("connection refused")
}

func deniesCalm(_ context.Context, node string) (permissions.Decision, error) {
	if node == "spawnery.join.calm" {
		return permissions.Denied, nil
	}
	return permissions.Unknown, nil
}

func grantsVIP(_ context.Context, node string) (permissions.Decision, error) {
	if node == "spawnery.join.vip7" {
		return permissions.Granted, nil
	}
	return permissions.Unknown, nil
}

// The fallback groups are, in order: 50 vip groups that require a permission, the group calm that
// admits every player who is not explicitly denied, and the open group lobby.
func TestFailingPermissionSourceDoesNotBlockJoin(t *testing.T) {
	const vips = 50
	for name, row := range map[string]struct {
		sources []permissions.Source
		on      string
	}{
		"the source hangs":                          {[]permissions.Source{sourceFunc(hangs)}, "lobby-a"},
		"the source fails":                          {[]permissions.Source{sourceFunc(fails)}, "lobby-a"},
		"one hangs, one fails, one grants":          {[]permissions.Source{sourceFunc(hangs), sourceFunc(fails), sourceFunc(grantsVIP)}, "lobby-a"},
		"one grants, one hangs, one fails":          {[]permissions.Source{sourceFunc(grantsVIP), sourceFunc(hangs), sourceFunc(fails)}, "vip7-a"},
		"one hangs, one denies the deny-only group": {[]permissions.Source{sourceFunc(hangs), sourceFunc(deniesCalm)}, "lobby-a"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			if len(row.sources) > 1 {
				// On a busy machine, the player's wait could end before the lookup's timeout is handled.
				n.stopClock()
			}
			sessions, online := n.startSessionServer()
			n.joinPermissions = map[string]*agentv1alpha1.JoinPermission{
				"calm": {Node: "spawnery.join.calm", Mode: agentv1alpha1.JoinMode_JOIN_MODE_DENY_ONLY},
			}
			n.settings.FallbackGroups = nil
			for i := range vips {
				group := fmt.Sprint("vip", i)
				n.joinPermissions[group] = requires("spawnery.join." + group)
				n.settings.FallbackGroups = append(n.settings.FallbackGroups, group)
			}
			n.settings.FallbackGroups = append(n.settings.FallbackGroups, "calm", "lobby")
			n.addServer("vip7-a", serverOptions{})
			n.addServer("calm-a", serverOptions{})
			n.addServer("lobby-a", serverOptions{})
			p := n.startProxy(online, func(c *Config) { c.Permissions = row.sources })
			n.waitForServer(n.connect(p, "", withAccount(sessions, ada)), row.on)
			if len(row.sources) == 1 {
				for _, group := range []string{"vip7", "calm"} {
					if got, want := n.trySwitch(p, "Ada", group), "Your permission to join "+group+" could not be checked. Please try again in a moment."; got != want {
						t.Errorf("refusal = %q, want %q", got, want)
					}
				}
			}
			n.expectNoViolations()
		})
	}
}

// If the proxy waited for a hanging source once per group, only one lookup would run at a time.
func TestJoinDoesNotWaitForHangingSourceOncePerGroup(t *testing.T) {
	n := newNetwork(t)
	n.joinPermissions, n.settings.FallbackGroups = map[string]*agentv1alpha1.JoinPermission{}, nil
	for i := range 50 {
		group := fmt.Sprint("vip", i)
		n.joinPermissions[group] = requires("spawnery.join." + group)
		n.settings.FallbackGroups = append(n.settings.FallbackGroups, group)
	}
	n.settings.FallbackGroups = append(n.settings.FallbackGroups, "lobby")
	n.addServer("lobby-a", serverOptions{})
	var running atomic.Int32
	var overlapped atomic.Bool
	source := sourceFunc(func(ctx context.Context, node string) (permissions.Decision, error) {
		if strings.HasPrefix(node, "spawnery.join.vip") {
			defer running.Add(-1)
			if running.Add(1) == 5 {
				overlapped.Store(true)
			}
		}
		return hangs(ctx, node)
	})
	n.join(n.startProxy(func(c *Config) { c.Permissions = []permissions.Source{source} }), "Ada", "lobby-a")
	n.eventually("five lookups have run at once", overlapped.Load)
}
