// SPDX-License-Identifier: Apache-2.0

package players

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/players/notices"
)

// NewKickCommand returns the command kick.
func NewKickCommand(connection *cluster.Connection) *cobra.Command {
	var format terminal.Format
	request := admin.Request{Verb: admin.KickPlayer}
	cmd := &cobra.Command{
		Use:   "kick PLAYER [--reason TEXT]",
		Short: "Disconnect a player from the network",
		Long: `Disconnect a player who plays, waits at a proxy, or waits in a queue. PLAYER is a name or a UUID.
The player can join again. To prevent that, use ban.

The player's proxy logs the kick with your Kubernetes user name. If the player's server authenticates
players itself, the command runs the game's own kick through RCON. If the player
cannot be reached, the command says why, and exits with code 1.`,
		Example: "  kubectl spawnery kick Mallory --reason 'Stop spamming.'",
		Args:    cluster.Arguments("PLAYER"),
		ValidArgsFunction: func(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return completePlayers(connection)(cmd, args, prefix)
		},
		RunE: connection.Run(func(cmd *cobra.Command, c *cluster.Client, args []string) error {
			if _, err := notices.Kick(request.Text); err != nil {
				return err
			}
			found, err := findNetwork(cmd.Context(), c, nil)
			if err != nil {
				return err
			}
			request.Player, request.By = args[0], author(cmd.Context(), c)
			kicked, err := found.kick(cmd.Context(), request)
			if err != nil {
				return err
			}
			return format.Print(cmd.OutOrStdout(), kicked, func() string { return "Kicked 1 player: " + terminal.Clean(kicked.Name) + ".\n" })
		}),
	}
	cmd.Flags().StringVar(&request.Text, "reason", "", "the plain text that the player sees")
	format.AddFlag(cmd)
	return cmd
}

// author returns the caller's user name. By default, every authenticated user may ask for it.
func author(ctx context.Context, c *cluster.Client) string {
	review, err := c.Kube.AuthenticationV1().SelfSubjectReviews().Create(ctx, &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
	if err != nil {
		return "unknown"
	}
	return shorten.Runes(review.Status.UserInfo.Username, notices.MaxLength)
}

// kick disconnects a player, and returns where the player was. During a transfer, two proxies know the
// player, and both are asked. A player can also be in several games at once, and must leave each.
func (n network) kick(ctx context.Context, request admin.Request) (player, error) {
	found, err := findIn(ctx, n.list, request.Player)
	if err != nil {
		return player{}, err
	}
	var kicked *player
	var failures []error
	remains := false
	for _, session := range slices.Backward(found) {
		if err := n.kickSession(ctx, session, request); err != nil {
			failures = append(failures, errors.New(terminal.Clean(fmt.Sprintf("could not reach %s: %v", session.Name, err))))
			remains = remains || session.inGame()
		} else if kicked == nil {
			kicked = &session
		}
	}
	if kicked == nil || remains {
		return player{}, errors.Join(failures...)
	}
	return *kicked, nil
}

func (n network) kickSession(ctx context.Context, session player, request admin.Request) error {
	if session.inGame() {
		return n.kickInGame(ctx, session, request.Text)
	}
	request.Player = session.UUID
	if _, err := n.run.AskProxy(ctx, session.Proxy, request); err != nil {
		return fmt.Errorf("proxy %s: %w", session.Proxy, err)
	}
	return nil
}
