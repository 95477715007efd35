// SPDX-License-Identifier: Apache-2.0

// Package files has the commands that work on the files of a world or a claim.
package files

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/cli/lifecycle"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// NewCommand returns the files command.
func NewCommand(connection *cluster.Connection) *cobra.Command {
	return newCommand(connection, podexec.NewRunner)
}

// NewCommandThrough returns the files command with a given client and runner, for tests in other packages.
func NewCommandThrough(c *cluster.Client, run podexec.Runner) *cobra.Command {
	return newCommand(cluster.Through(c), func(*cluster.Client) podexec.Runner { return run })
}

func newCommand(connection *cluster.Connection, newRunner func(*cluster.Client) podexec.Runner) *cobra.Command {
	root := &cobra.Command{
		Use:   "files",
		Short: "List, copy, edit and remove the files of a world, or import and export it",
		Long: "TARGET is a world such as survival-0, a group with one world, or a claim as pvc/NAME. The world may\n" +
			"be running, crashing, asleep or stopped. An ephemeral server can only be read. Paths are relative to the\n" +
			"game's data directory. To change files in the world folders, stop the game or add --restart.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	for _, define := range []func(*invocation) (*cobra.Command, action){
		listCommand, catCommand, getCommand, putCommand, editCommand, removeCommand, sftpCommand, importCommand, exportCommand,
	} {
		in := &invocation{}
		cmd, act := define(in)
		cmd.ValidArgsFunction = completeTarget(connection)
		cmd.RunE = connection.Run(func(cmd *cobra.Command, c *cluster.Client, args []string) error {
			in.cmd, in.connector = cmd, remote.Connector{Client: c, Run: newRunner(c), Note: in.note}
			var err error
			if in.target, err = remote.Find(cmd.Context(), c, args[0]); err != nil {
				return err
			}
			return act(cmd.Context(), args[1:])
		})
		root.AddCommand(cmd)
	}
	return root
}

// action carries out a subcommand with the arguments after TARGET.
type action func(ctx context.Context, args []string) error

// completeTarget leaves the other arguments to the shell, which completes local files.
func completeTarget(connection *cluster.Connection) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveDefault
		}
		return connection.CompleteNames(0, cluster.Worlds, cluster.Server)(cmd, args, prefix)
	}
}

// arguments requires the named arguments, and allows some more.
func arguments(more int, names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		return cluster.Arguments(names...)(cmd, args[min(more, max(0, len(args)-len(names))):])
	}
}

// invocation is one run of a subcommand.
type invocation struct {
	cmd       *cobra.Command
	connector remote.Connector
	// target is as it was at the start.
	target  *remote.Target
	restart lifecycle.Restart
	// check carries out a dry run that needs more than one Reply. It may be nil.
	check func(*remote.Session, files.Request) error

	// shortage is the result of the dry run, and may be nil.
	shortage *files.Shortage

	// stderr orders the notes of several connections and the progress.
	stderr sync.Mutex
}

func (in *invocation) say(format string, arguments ...any) {
	_, _ = fmt.Fprintln(in.cmd.OutOrStdout(), terminal.Clean(fmt.Sprintf(format, arguments...)))
}

func (in *invocation) note(text string) {
	in.status().replace(terminal.Clean(cluster.HintsOf(in.cmd.Flags()).Complete(text)) + "\n")
}

func (in *invocation) status() statusLine { return statusLine{in.cmd.ErrOrStderr(), &in.stderr} }

func (in *invocation) hint(args ...string) string { return cluster.HintsOf(in.cmd.Flags()).Line(args) }

// request builds a request for paths as the owner has typed them.
func (in *invocation) request(operation files.Operation, given ...string) (files.Request, error) {
	request := files.Request{Operation: operation}
	for _, name := range given {
		clean, err := in.target.Path(name)
		if err != nil {
			return files.Request{}, err
		}
		request.Paths = append(request.Paths, files.Escape(clean))
	}
	return request, nil
}

func (in *invocation) with(ctx context.Context, access remote.Access, work func(*remote.Session) error) error {
	return in.connector.With(ctx, in.target.Name, access, work)
}

func (in *invocation) read(ctx context.Context, request files.Request, talk func(files.Stream) error) error {
	return in.with(ctx, remote.Read, func(s *remote.Session) error { return s.Call(ctx, request, talk) })
}

// readAnyAgent is read, but tries again in a files pod if the game's agent fails. An agent keeps running after an
// upgrade, and may lack the operation.
func (in *invocation) readAnyAgent(ctx context.Context, request files.Request, talk func(files.Stream) error) error {
	agentErr := in.read(ctx, request, talk)
	if agentErr == nil || in.target.Server() == "" || ctx.Err() != nil {
		return agentErr
	}
	connector := in.connector
	connector.MinRevision = math.MaxInt
	session, err := connector.Open(ctx, in.target.Name, remote.Read)
	if err != nil {
		return errors.Join(agentErr, err)
	}
	defer session.Close(ctx)
	return session.Call(ctx, request, talk)
}

// change lets work carry out a request with the right to write. With --restart, the world is stopped meanwhile.
func (in *invocation) change(ctx context.Context, request files.Request, work func(*remote.Session) error) error {
	world := in.target.World
	switch {
	case world == nil && in.restart.Wanted:
		return fmt.Errorf("%s is not a world of a Persistent group, so there is nothing to restart; omit --restart", in.target.Name)
	case in.restart.Wanted:
		if err := in.dryRun(ctx, request); err != nil {
			return err
		}
		return in.whileStopped(ctx, request, work)
	}
	err := in.with(ctx, remote.Write, work)
	switch {
	case err != nil, world == nil, request.Operation == files.Remove && !slices.ContainsFunc(request.Paths, isInUse):
	case world.IsStopped():
		in.say("To start the world: %s", in.hint("start", world.Name()))
	case in.target.Upgrading:
		in.say("The game reads most files only at startup, but it is upgrading its world. Do not restart it before it is ready.")
	case in.target.Server() != "":
		in.say("The game reads most files only at startup. To restart the game: %s", in.hint("restart", world.Name()))
	}
	return err
}

func (in *invocation) whileStopped(ctx context.Context, request files.Request, work func(*remote.Session) error) error {
	cause := ordinals.ForFilesCommand
	if request.Operation == files.Import && len(request.Paths) == 0 {
		cause = ordinals.ForImportCommand
	}
	if err := in.target.CheckDeletion(); err != nil {
		// Not even --force-stop could make this change.
		return fmt.Errorf("%w\nTo stop the server and lose the world: %s", err, in.hint("stop", in.target.World.Name(), "--force-stop"))
	}
	return in.restart.Around(ctx, in.connector.Client, *in.target.World, lifecycle.Work{Cause: cause, Shortage: in.shortage, Run: func(stop func() error) error {
		session, err := in.connector.OpenAfter(ctx, in.target.Name, stop)
		if err != nil {
			return err
		}
		defer session.Close(ctx)
		return work(session)
	}})
}

// receivePaths reads a Reply with a number of paths.
func receivePaths(stream files.Stream, count int) ([]string, error) {
	var reply files.Reply
	if err := stream.Receive(&reply); err != nil {
		return nil, err
	}
	if len(reply.Paths) != count {
		return nil, files.ErrBadReply
	}
	return reply.Paths, nil
}

func isInUse(name string) bool { return !datadir.Within(name, datadir.ReplacedDir) }
