// SPDX-License-Identifier: Apache-2.0

package players

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/admin"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/players/notices"
)

// namingTimeout limits the wait for the players of a proxy that has already failed.
const namingTimeout = 5 * time.Second

// announced is the output of the command announce.
type announced struct {
	Reached   int         `json:"reached"`
	Unreached []unreached `json:"unreached,omitempty"`
}

// unreached holds the players whom an announcement did not reach for one cause.
type unreached struct {
	// Players is 0 if their number is unknown. Names may lack some of them.
	Players int      `json:"players,omitempty"`
	Names   []string `json:"names,omitempty"`
	Cause   string   `json:"cause"`
}

// NewAnnounceCommand returns the command announce.
func NewAnnounceCommand(connection *cluster.Connection) *cobra.Command {
	var format terminal.Format
	cmd := &cobra.Command{
		Use:   "announce MESSAGE...",
		Short: "Show a message to all players",
		Long: `Show a message in the chat of all players. It is plain text of at most 256 characters.
A player who waits at a proxy gets it in the chat after joining a server.
A server that authenticates players itself shows it through RCON.

Each proxy logs the message with your Kubernetes user name. The command counts the players
who were reached. If there are others, it names them, and exits with code 1.`,
		Example: "  kubectl spawnery announce 'The tournament starts in 5 minutes.'",
		Args: func(cmd *cobra.Command, args []string) error {
			return cluster.Arguments("MESSAGE")(cmd, args[:min(1, len(args))])
		},
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: connection.Run(func(cmd *cobra.Command, c *cluster.Client, args []string) error {
			ctx, text := cmd.Context(), strings.Join(args, " ")
			if _, err := notices.Announcement(text); err != nil {
				return err
			}
			found, err := findNetwork(ctx, c, nil)
			if err != nil {
				return err
			}
			// The Servers only complete the result, so an error does not stop the announcement.
			var servers v1alpha1.ServerList
			_ = c.List(ctx, &servers, client.InNamespace(c.Namespace))
			result := found.announce(ctx, admin.Request{Verb: admin.Announce, Text: text, By: author(ctx, c)}, servers.Items)
			if err = result.check(); err == nil && result.Reached == 0 && len(found.names) == 0 {
				err = errors.New("no player is online, so the announcement was not shown")
			}
			return errors.Join(format.Print(cmd.OutOrStdout(), result, result.text), err)
		}),
	}
	format.AddFlag(cmd)
	return cmd
}

// announce sends the request to each proxy and game once. The servers count the players of a game that does not answer.
func (n network) announce(ctx context.Context, request admin.Request, servers []v1alpha1.Server) announced {
	answers := n.askAll(ctx, request)
	var result announced
	missed := map[string]unreached{}
	for _, one := range append(answers.Players, n.playersBehind(ctx, answers.Unreachable, missed)...) {
		if one.Problem == "" {
			result.Reached++
			continue
		}
		names := append(missed[one.Problem].Names, one.Name)
		missed[one.Problem] = unreached{Players: len(names), Names: names}
	}
	for i := range servers {
		cause, players := notices.GameAuthenticates(servers[i].Name), int(ptr.Deref(servers[i].Status.Players, 0))
		if servers[i].GameAuthenticates() && players > missed[cause].Players {
			missed[cause] = unreached{Players: players, Names: missed[cause].Names}
		}
	}
	result.Reached += n.announceInGames(ctx, request.Text, missed)
	for _, cause := range slices.Sorted(maps.Keys(missed)) {
		result.Unreached = append(result.Unreached, unreached{missed[cause].Players, missed[cause].Names, cause})
	}
	return result
}

// playersBehind returns the players of the failed proxies, each with a Problem. An older proxy refuses an
// announcement, but lists its players. A proxy that does neither gets an empty entry in missed.
func (p proxies) playersBehind(ctx context.Context, failures []failure, missed map[string]unreached) []player {
	causes := map[string]string{}
	for _, failed := range failures {
		causes[failed.Proxy] = failed.String()
	}
	ctx, cancel := context.WithTimeout(ctx, namingTimeout)
	defer cancel()
	p.names = slices.Collect(maps.Keys(causes))
	behind := p.list(ctx, admin.Request{})
	for _, silent := range behind.Unreachable {
		missed[causes[silent.Proxy]] = unreached{}
	}
	for i, one := range behind.Players {
		behind.Players[i].Problem = causes[one.Proxy]
		if one.Passed {
			behind.Players[i].Problem = notices.GameAuthenticates(one.Server)
		}
	}
	return behind.Players
}

func (a announced) text() string {
	return "The announcement reached " + notices.Who(nil, a.Reached) + ".\n"
}

// check returns an error that names the players who were not reached.
func (a announced) check() error {
	var problems []error
	for _, missed := range a.Unreached {
		who := notices.Missed(missed.Names, missed.Players)
		problems = append(problems, errors.New(terminal.Clean("could not reach "+who+": "+missed.Cause)))
	}
	return errors.Join(problems...)
}
