// SPDX-License-Identifier: Apache-2.0

// Package why is the command that explains the state of a group or a server. It decides nothing
// itself. It puts into sentences what the manager has recorded.
package why

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/cli/usage"
)

var kinds = []cluster.Kind{cluster.ServerGroup, cluster.ProxyGroup, cluster.Server, cluster.ExternalServer, cluster.Proxy}

// NewCommand returns the why command.
func NewCommand(connection *cluster.Connection) *cobra.Command {
	var format terminal.Format
	cmd := &cobra.Command{
		Use:   "why GROUP|SERVER|PROXY",
		Short: "Explain a group's size or a server's phase, and what would change it",
		Long: "For a group, it explains the manager's last decision with its numbers. For a server,\n" +
			"it explains the phase, what the server waits for, and its deadline. It then says\n" +
			"what would change that. For a world, it also says why it sleeps, is awake or is stopped.\n" +
			"It lists a group's last five crashes, and names the installed software and a change of it\n" +
			"that has preceded a crash. If two kinds share a name, write KIND/NAME.\n" +
			"The spawnery-viewer role is enough. With the spawnery-admin role, it also shows recent\n" +
			"events and crash excerpts, explains a proxy, and can measure a game's CPU and memory.",
		Example: "  kubectl spawnery why lobby\n" +
			"  kubectl spawnery why survival-0\n" +
			"  kubectl spawnery why proxygroup/edge -o json",
		Args:              cluster.Arguments("GROUP or SERVER"),
		ValidArgsFunction: connection.CompleteNames(0, append(kinds, cluster.Worlds)...),
		RunE: connection.Run(func(cmd *cobra.Command, client *cluster.Client, args []string) error {
			answer, err := ask(cmd.Context(), client, args[0], cluster.HintsOf(cmd.Flags()), measuringOf(cmd, format))
			if err != nil {
				return err
			}
			out := cmd.OutOrStdout()
			return format.Print(out, answer, func() string { return answer.text(terminal.ColoursFor(out)) })
		}),
	}
	format.AddFlag(cmd)
	cmd.Flags().Bool("measure", false,
		"measure a running game's CPU and memory for two seconds; on by default with --output, and for a game that lags or starts")
	return cmd
}

// measuring says for which games the command takes the time to measure CPU and memory.
type measuring int

const (
	measureNone measuring = iota
	measureSuspects
	measureAll
)

func measuringOf(cmd *cobra.Command, format terminal.Format) measuring {
	switch wanted, _ := cmd.Flags().GetBool("measure"); {
	case cmd.Flags().Changed("measure") && !wanted:
		return measureNone
	case wanted, format != "":
		// A program may read resources.usage.
		return measureAll
	}
	return measureSuspects
}

func (m measuring) includes(game *resources) bool {
	return m == measureAll || m == measureSuspects && game.suspect
}

// find returns the object that an argument names, and its kind.
func find(ctx context.Context, c *cluster.Client, argument string) (client.Object, string, error) {
	object, err := c.Find(ctx, argument, kinds...)
	if world, absent := cluster.AbsentWorld(err); absent {
		return withGroupAsOwner(world), kindWorld, nil
	} else if err != nil {
		return nil, "", err
	}
	if _, isProxy := object.(*corev1.Pod); isProxy {
		return object, overview.KindProxy, nil
	}
	kind, err := c.GroupVersionKindFor(object)
	if err != nil {
		return nil, "", fmt.Errorf("finding the kind of %s: %w", object.GetName(), err)
	}
	return object, kind.Kind, nil
}

func ask(ctx context.Context, client *cluster.Client, argument string, hints cluster.Hints, measure measuring) (*explanation, error) {
	object, kind, err := find(ctx, client, argument)
	if err != nil {
		return nil, err
	}
	objects, err := overview.Read(ctx, client, client.Namespace)
	if err != nil {
		return nil, err
	}
	if pod, isProxy := object.(*corev1.Pod); isProxy {
		objects.Proxies.Items = []corev1.Pod{*pod}
	}
	answer := explain(objects, target{kind, client.Namespace, object.GetName()}, client.Clock.Now(), hints)
	if answer == nil {
		return nil, fmt.Errorf("%s %s has just been deleted", kind, object.GetName())
	}
	answer.Reasons = append(answer.Reasons, readCopies(ctx, client, objects.Servers.Items, object.GetName())...)
	if len(answer.Crashes) > 0 {
		answer.AddCrashLines(ReadCrashLines(ctx, client, client.Namespace))
	}
	if game := answer.Resources; game != nil && measure.includes(game) {
		game.AddUsage(usage.Measure(ctx, podexec.NewRunner(client), game.Server))
	} else if game != nil {
		game.Findings = []string{"To measure its CPU and memory for two seconds, add --measure."}
	}
	answer.Events, err = ReadEvents(ctx, client, object, maxEvents)
	if err != nil {
		answer.Omitted = append(answer.Omitted, describeEventsError(err))
	}
	for i := range answer.Events {
		answer.Events[i].Message = answer.withoutOwnCommand(hints.Complete(answer.Events[i].Message), hints)
	}
	return answer, ctx.Err()
}
