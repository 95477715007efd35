// SPDX-License-Identifier: Apache-2.0

// Package direct finds the worlds whose games authenticate players, and opens their consoles. No proxy
// can kick these players or show them a message, and a player who joins directly passes no JoinRule.
package direct

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/moderation"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// answerTimeout is the time for one command. The game may have to look up a name at Mojang.
const answerTimeout = 30 * time.Second

// World is the only world of a group with server.authentication: Game.
type World struct {
	cluster.World

	// Proxied is true if its Network has a ProxyGroup.
	Proxied bool
}

// IsDirect reports whether players can be in the world without having passed a proxy.
func (w World) IsDirect() bool { return !w.Proxied || authentication.IsExposed(w.Group) }

// WorldsOf returns the worlds among the groups of one namespace.
func WorldsOf(groups []v1alpha1.ServerGroup, proxies []v1alpha1.ProxyGroup) []World {
	var worlds []World
	for i := range groups {
		if group := &groups[i]; authentication.InEffect(group).GameAuthenticates() && group.DeletionTimestamp == nil {
			proxied := slices.ContainsFunc(proxies, func(p v1alpha1.ProxyGroup) bool { return p.Spec.NetworkRef == group.Spec.NetworkRef })
			worlds = append(worlds, World{cluster.World{Group: group}, proxied})
		}
	}
	return worlds
}

// Read returns the worlds of the caller's namespace.
func Read(ctx context.Context, c *cluster.Client) ([]World, error) {
	var groups v1alpha1.ServerGroupList
	var proxies v1alpha1.ProxyGroupList
	for _, list := range []client.ObjectList{&groups, &proxies} {
		if err := c.List(ctx, list, client.InNamespace(c.Namespace)); err != nil {
			return nil, fmt.Errorf("listing the groups: %w", cluster.Explain(err))
		}
	}
	return WorldsOf(groups.Items, proxies.Items), nil
}

// NotRunningError is the error of an Opener for a world whose game does not run.
type NotRunningError struct{ World World }

// Error says how the world is started.
func (e *NotRunningError) Error() string {
	switch w := e.World; {
	case !w.Exists():
		return w.BeyondReplicas()
	case w.IsStopped() || w.Status().State == v1alpha1.WorldAsleep:
		return (&cluster.NoServerError{World: w.World}).Error()
	default:
		return fmt.Sprintf("%s has no running game; to see the reason, run: kubectl spawnery why %[1]s", w.Name())
	}
}

// IsNotRunning reports whether an error is a NotRunningError. Such a world has no players.
func IsNotRunning(err error) bool {
	_, is := errors.AsType[*NotRunningError](err)
	return is
}

// Opener returns the game of a world, with its players.
type Opener func(context.Context, World) (*moderation.Game, error)

// NewOpener returns an Opener that uses pods/exec.
func NewOpener(c *cluster.Client) Opener {
	run := podexec.NewRunner(c)
	return func(ctx context.Context, world World) (*moderation.Game, error) {
		pods, err := podexec.Pods(ctx, c, podexec.Selector(world.Placeholder()))
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return podexec.IsRunning(&pod, naming.ContainerServer) }) {
			return nil, &NotRunningError{world}
		}
		return moderation.Open(ctx, func(ctx context.Context, command string) (string, error) {
			return run.AskGame(ctx, world.Name(), command, answerTimeout)
		}, clock.RealClock{})
	}
}
