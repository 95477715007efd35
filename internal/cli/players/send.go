// SPDX-License-Identifier: Apache-2.0

package players

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// completionTimeout keeps an unreachable proxy from blocking the shell.
const completionTimeout = 3 * time.Second

// NewSendCommand returns the command send.
func NewSendCommand(connection *cluster.Connection) *cobra.Command {
	var format terminal.Format
	cmd := &cobra.Command{
		Use:   "send PLAYER... SERVER|GROUP",
		Short: "Move a player or a party to a server or a group",
		Long: `Move a player to a Server, or to a server of a ServerGroup. PLAYER is a name or a UUID.
GROUP/TITLE names a private world, which admits only its members.

The rules of /cloud send apply: the player needs a free seat and the permission to join.
A refused player stays on their server, and the command exits with code 1. If the group
or the world sleeps, the player keeps playing and is moved when a server is ready.

If you specify several players, they move together as a party. Either all of them get
playable (not spectator) seats on the same server, or none of them is moved.
A party that does not fit on any server waits until the group has started a server. A party has at most
32 players, does not skip a queue, and needs the manager.`,
		Example: `  # Move Ada to one server.
  kubectl spawnery send Ada survival-0

  # Move her to any server of the hub group.
  kubectl spawnery send Ada hub

  # Move three players to the same server of the arena group.
  kubectl spawnery send Ada Ben Cleo arena`,
		Args: func(cmd *cobra.Command, args []string) error {
			return cluster.Arguments("PLAYER", "SERVER|GROUP")(cmd, args[max(0, len(args)-2):])
		},
		ValidArgsFunction: func(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
			if len(args) == 0 {
				return completePlayers(connection)(cmd, args, prefix)
			}
			return connection.CompleteNames(len(args), cluster.Server, cluster.ServerGroup, cluster.ExternalServer, cluster.Worlds)(cmd, args, prefix)
		},
		RunE: connection.Run(func(cmd *cobra.Command, c *cluster.Client, args []string) error {
			to, group, err := findDestination(cmd.Context(), c, args[len(args)-1])
			if err != nil {
				return err
			}
			found, err := findProxies(cmd.Context(), c, nil)
			if err != nil {
				return err
			}
			found.findBarred(cmd.Context(), c, group)
			if len(args) > 2 {
				return found.sendParty(cmd.Context(), args[:len(args)-1], to).print(cmd, format)
			}
			moved, err := found.send(cmd.Context(), args[0], to)
			if err != nil {
				return err
			}
			return format.Print(cmd.OutOrStdout(), moved, func() string { return moved.outcome(to) })
		}),
	}
	format.AddFlag(cmd)
	return cmd
}

// findDestination returns the name that a proxy knows the argument by, and the name of its group.
func findDestination(ctx context.Context, c *cluster.Client, argument string) (string, string, error) {
	if prefix, title, found := strings.Cut(argument, "/"); found && hasPrivateWorlds(ctx, c, prefix) {
		// The proxies learn of a new title before the group's status shows it.
		return argument, prefix, requestrules.CheckTitle(title)
	}
	target, err := c.FindPlace(ctx, argument, cluster.Server, cluster.ServerGroup)
	if world, absent := cluster.AbsentWorld(err); absent && !world.IsStopped() {
		return world.Name(), world.Group.Name, nil
	} else if err != nil {
		return "", "", err
	}
	switch typed := target.(type) {
	case *v1alpha1.Server:
		return typed.Name, typed.Spec.GroupRef.Name, nil
	case *v1alpha1.ServerGroup:
		// A proxy would choose the Server.
		if _, err := c.FindWithWorlds(ctx, typed.Name, cluster.Server); err == nil {
			return "", "", fmt.Errorf("a Server has the same name as the group %s; specify one of the group's servers instead", typed.Name)
		}
	}
	return target.GetName(), target.GetName(), nil
}

// findBarred notes the proxies that are not sent a group, and so answer that it does not exist. It only
// improves an error, so it ignores its own.
func (p *proxies) findBarred(ctx context.Context, c *cluster.Client, group string) {
	var list v1alpha1.ProxyGroupList
	_ = c.List(ctx, &list, client.InNamespace(c.Namespace))
	p.bar(list.Items, group)
}

func (p *proxies) bar(proxyGroups []v1alpha1.ProxyGroup, group string) {
	p.barred = map[string]string{}
	for proxy, name := range p.groups {
		if slices.ContainsFunc(proxyGroups, func(of v1alpha1.ProxyGroup) bool { return of.Name == name && !of.Spec.Routing.Allows(group) }) {
			p.barred[proxy] = fmt.Sprintf("joined through ProxyGroup %s, whose routing.allowedGroups do not include %s", name, group)
		}
	}
}

// explain returns why players were not moved.
func (p proxies) explain(err error, players ...player) string {
	cause := err.Error()
	if i := slices.IndexFunc(players, func(one player) bool { return p.barred[one.Proxy] != "" }); i >= 0 {
		cause = players[i].Name + " " + p.barred[players[i].Proxy]
	}
	return cause
}

// hasPrivateWorlds tells GROUP/TITLE from KIND/NAME.
func hasPrivateWorlds(ctx context.Context, c *cluster.Client, name string) bool {
	group := &v1alpha1.ServerGroup{}
	return c.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, group) == nil && group.HasPrivateWorlds()
}

// send finds a player's proxy and lets it move the player. It returns where the player is then.
func (p proxies) send(ctx context.Context, name, to string) (player, error) {
	found, err := find(ctx, p.list, name)
	if err != nil {
		return player{}, err
	}
	before := found[len(found)-1]
	after, err := p.run.AskProxy(ctx, before.Proxy, admin.Request{Verb: admin.SendPlayer, Player: before.UUID, To: to})
	if err != nil {
		return player{}, errors.New(terminal.Clean(terminal.Plain(fmt.Sprintf("sending %s to %s: %s", before.Name, to, p.explain(err, before)))))
	}
	if len(after) == 0 {
		return player{}, fmt.Errorf("player %q left during the move", name)
	}
	return player{Player: after[0], Proxy: before.Proxy}, nil
}

// outcome describes where a player is after a move to a server or a group.
func (p player) outcome(to string) string {
	sentence := fmt.Sprintf("%s is on %s.", p.Name, p.Server)
	switch {
	case p.Server == "":
		sentence = fmt.Sprintf("%s is %s.", p.Name, p.State())
	case p.WaitingFor == to:
		sentence = fmt.Sprintf("%s stays on %s until a server of %s is ready.", p.Name, p.Server, to)
	case strings.HasPrefix(to, p.WaitingFor+"-"), strings.HasPrefix(to, p.WaitingFor+"/"):
		// A proxy names only the group of the world that a player waits for.
		sentence = fmt.Sprintf("%s stays on %s until %s is ready.", p.Name, p.Server, to)
	}
	return terminal.Clean(sentence) + "\n"
}

// completePlayers completes the names of the players who are online. It offers none after an error.
func completePlayers(connection *cluster.Connection) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(cmd.Context(), completionTimeout)
		defer cancel()
		// Discovery does not use the context.
		_ = cmd.Flags().Set("request-timeout", completionTimeout.String())
		var found network
		if c, err := connection.Connect(); err == nil {
			found, _ = findNetwork(ctx, c, nil)
		}
		return completions(found.list(ctx, admin.Request{}).Players, prefix), cobra.ShellCompDirectiveNoFileComp
	}
}

// plainName matches the names that a shell cannot take for a command or a flag. In offline mode, a
// player chooses any name.
var plainName = regexp.MustCompile(`^[\w.][\w.-]*$`)

func completions(players []player, prefix string) []string {
	var names []string
	for _, online := range players {
		if strings.HasPrefix(online.Name, prefix) && plainName.MatchString(online.Name) {
			names = append(names, online.Name)
		}
	}
	return names
}
