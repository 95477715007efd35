// SPDX-License-Identifier: Apache-2.0

// Package console has the commands that run game commands: exec and console.
package console

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/minecraft/rcon"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// games runs commands in the games of a namespace.
type games struct {
	run     podexec.Runner
	timeout time.Duration
}

func (g *games) addFlag(cmd *cobra.Command) {
	cmd.Flags().DurationVar(&g.timeout, "timeout", 30*time.Second, "how long to wait for a game's answer")
}

func (g *games) connect(connection *cluster.Connection) (*cluster.Client, error) {
	if g.timeout <= 0 {
		return nil, errors.New("--timeout must be a positive duration, such as 2m")
	}
	c, err := connection.Connect()
	if err == nil {
		g.run = podexec.NewRunner(c)
	}
	return c, err
}

// ask runs a command on a server. The answer and the error are safe to print.
func (g *games) ask(ctx context.Context, server, command string) (string, error) {
	answer, err := g.run.AskGame(ctx, server, command, g.timeout)
	switch {
	case err != nil && ctx.Err() != nil:
		return "", errors.New("interrupted; the command may still have run")
	case err != nil:
		return "", errors.New(terminal.Clean(err.Error()))
	}
	return strings.TrimRight(terminal.Plain(answer), "\n"), nil
}

// parseCommand removes the slash that a command has in the chat, and checks the rest.
func parseCommand(line string) (string, error) {
	command := strings.TrimPrefix(strings.TrimSpace(line), "/")
	return command, rcon.ValidateCommand(command)
}

// report is the output of the command exec.
type report struct {
	Servers []result `json:"servers"`
	// Skipped names the servers whose game does not run.
	Skipped []string `json:"skipped,omitempty"`
}

type result struct {
	Server string `json:"server"`
	Answer string `json:"answer"`
	Error  string `json:"error,omitempty"`
}

type execOptions struct {
	games

	concurrency int
	format      terminal.Format
}

// NewExecCommand returns the command exec.
func NewExecCommand(connection *cluster.Connection) *cobra.Command {
	var opts execOptions
	cmd := &cobra.Command{
		Use:   "exec SERVER|GROUP -- COMMAND",
		Short: "Run one game command on a server or on a whole group",
		Long: `Run one game command on a Server, or on every running server of a ServerGroup, and print
the answers. The game needs RCON, which itzg's image turns on by default.

The exit code is 1 if a server did not answer. RCON does not say whether a command
succeeded, so an answer such as "Unknown command" counts as an answer.`,
		Example: `  # Add a player to the whitelist of one server.
  kubectl spawnery exec survival-0 -- whitelist add Ada

  # Send a message to every server of the hub group.
  kubectl spawnery exec hub -- say The event starts in five minutes`,
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.ArgsLenAtDash() > 1 {
				return fmt.Errorf("unexpected argument %q; specify one server or group before --", args[1])
			}
			return cluster.Arguments("SERVER|GROUP", "COMMAND")(cmd, args[:min(len(args), 2)])
		},
		DisableFlagsInUseLine: true,
		ValidArgsFunction:     connection.CompleteNames(0, cluster.Server, cluster.ServerGroup),
		RunE:                  func(cmd *cobra.Command, args []string) error { return opts.exec(cmd, connection, args) },
	}
	cmd.Flags().IntVar(&opts.concurrency, "concurrency", 8, "number of servers that run the command at once")
	opts.addFlag(cmd)
	opts.format.AddFlag(cmd)
	return cmd
}

func (o *execOptions) exec(cmd *cobra.Command, connection *cluster.Connection, args []string) error {
	command, err := parseCommand(strings.Join(args[1:], " "))
	if err != nil {
		return err
	}
	if o.concurrency < 1 {
		return errors.New("--concurrency must be at least 1")
	}
	c, err := o.connect(connection)
	if err != nil {
		return err
	}
	target, err := c.Find(cmd.Context(), args[0], cluster.Server, cluster.ServerGroup)
	if err != nil {
		return err
	}
	found, err := findGames(cmd.Context(), c, target)
	if err != nil {
		return err
	}
	text := func() string { return line(found.Servers[0].Answer) }
	if _, isGroup := target.(*v1alpha1.ServerGroup); isGroup {
		text = func() string { return found.text(terminal.ColoursFor(cmd.OutOrStdout())) }
		cmd.PrintErrf("Running the command on %s.\n", english.Plural(len(found.Servers), "server", ""))
	}
	cmd.PrintErr(found.skipNotes())
	o.askAll(cmd.Context(), found.Servers, command)
	for i := range found.Servers {
		found.Servers[i].Error = cluster.HintsOf(cmd.Flags()).Complete(found.Servers[i].Error)
	}
	return errors.Join(o.format.Print(cmd.OutOrStdout(), found, text), found.failure())
}

// findGames returns a report without answers for the pods of a Server or a ServerGroup.
func findGames(ctx context.Context, c *cluster.Client, target client.Object) (report, error) {
	pods, err := podexec.Pods(ctx, c, podexec.Selector(target))
	if err != nil {
		return report{}, err
	}
	var found report
	for i := range pods {
		if podexec.IsRunning(&pods[i], naming.ContainerServer) {
			found.Servers = append(found.Servers, result{Server: pods[i].Name})
		} else {
			found.Skipped = append(found.Skipped, pods[i].Name)
		}
	}
	if group, ok := target.(*v1alpha1.ServerGroup); ok {
		found.skipWorlds(group, pods)
	}
	if len(found.Servers) == 0 {
		return report{}, fmt.Errorf("%s has no running game; to see the reason, run: kubectl spawnery why %[1]s", target.GetName())
	}
	return found, nil
}

// skipWorlds adds the worlds without a pod, so that the caller learns that the command misses them.
func (r *report) skipWorlds(group *v1alpha1.ServerGroup, pods []corev1.Pod) {
	for _, world := range cluster.WorldsOf(group) {
		if !slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return pod.Name == world.Name() }) {
			r.Skipped = append(r.Skipped, world.Name())
		}
	}
}

// skipNotes names the first skipped servers, and counts the others.
func (r *report) skipNotes() string {
	const named = 10
	var text strings.Builder
	for _, name := range r.Skipped[:min(len(r.Skipped), named)] {
		text.WriteString("Skipping " + name + ", because its game is not running.\n")
	}
	if more := len(r.Skipped) - named; more > 0 {
		fmt.Fprintf(&text, "Skipping %d more; -o json lists them.\n", more)
	}
	return text.String()
}

// askAll fills in the results. A server that fails does not stop the others.
func (o *execOptions) askAll(ctx context.Context, results []result, command string) {
	// Each result must be filled in, also after an interrupt.
	workqueue.ParallelizeUntil(context.WithoutCancel(ctx), o.concurrency, len(results), func(i int) {
		err := errors.New("interrupted before the command was sent")
		if ctx.Err() == nil {
			results[i].Answer, err = o.ask(ctx, results[i].Server, command)
		}
		if err != nil {
			results[i].Error = err.Error()
		}
	})
}

// text puts each answer under its server's name. The indentation keeps an answer from posing as a name.
func (r report) text(colours terminal.Colours) string {
	var text strings.Builder
	for _, server := range r.Servers {
		text.WriteString(colours.Bold(server.Server+":") + "\n")
		answer := strings.ReplaceAll(server.Answer, "\n", "\n  ")
		switch {
		case server.Error != "":
			answer = colours.Red("failed: " + server.Error)
		case answer == "":
			answer = "(no output)"
		}
		text.WriteString("  " + answer + "\n")
	}
	return text.String()
}

// failure returns an error if any server did not answer.
func (r report) failure() error {
	failed := slices.DeleteFunc(slices.Clone(r.Servers), func(server result) bool { return server.Error == "" })
	switch {
	case len(failed) == 0:
		return nil
	case len(r.Servers) == 1:
		return fmt.Errorf("%s: %s", failed[0].Server, failed[0].Error)
	}
	return fmt.Errorf("the command failed on %d of %d servers", len(failed), len(r.Servers))
}

// line ends a text with a line break, unless it is empty.
func line(text string) string {
	if text == "" {
		return ""
	}
	return text + "\n"
}
