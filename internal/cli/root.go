// SPDX-License-Identifier: Apache-2.0

// Package cli assembles the commands of the kubectl plugin.
package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/spawnery/spawnery-operator/internal/cli/addversion"
	"github.com/spawnery/spawnery-operator/internal/cli/backup"
	"github.com/spawnery/spawnery-operator/internal/cli/boost"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/console"
	"github.com/spawnery/spawnery-operator/internal/cli/convert"
	"github.com/spawnery/spawnery-operator/internal/cli/doctor"
	"github.com/spawnery/spawnery-operator/internal/cli/files"
	"github.com/spawnery/spawnery-operator/internal/cli/lifecycle"
	"github.com/spawnery/spawnery-operator/internal/cli/logs"
	"github.com/spawnery/spawnery-operator/internal/cli/notify"
	"github.com/spawnery/spawnery-operator/internal/cli/orphans"
	"github.com/spawnery/spawnery-operator/internal/cli/playerlists"
	"github.com/spawnery/spawnery-operator/internal/cli/players"
	"github.com/spawnery/spawnery-operator/internal/cli/report"
	"github.com/spawnery/spawnery-operator/internal/cli/scaffold"
	"github.com/spawnery/spawnery-operator/internal/cli/simulate"
	"github.com/spawnery/spawnery-operator/internal/cli/status"
	"github.com/spawnery/spawnery-operator/internal/cli/ui"
	"github.com/spawnery/spawnery-operator/internal/cli/uninstall"
	"github.com/spawnery/spawnery-operator/internal/cli/velocity"
	"github.com/spawnery/spawnery-operator/internal/cli/version"
	"github.com/spawnery/spawnery-operator/internal/cli/why"
)

// Run runs one command line.
func Run(ctx context.Context, args []string, streams genericiooptions.IOStreams) error {
	root := NewCommand() //nolint:contextcheck // Each command gets ctx from cobra.
	// Cobra reads os.Args if the arguments are nil.
	root.SetArgs(append([]string{}, args...))
	root.SetIn(streams.In)
	root.SetOut(streams.Out)
	root.SetErr(streams.ErrOut)
	return root.ExecuteContext(ctx)
}

// NewCommand returns the plugin's root command.
func NewCommand() *cobra.Command {
	connection := cluster.NewConnection(genericclioptions.NewConfigFlags(true))
	root := &cobra.Command{
		Use:           "kubectl-spawnery",
		Short:         "Run a Spawnery network from the terminal",
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl spawnery"},
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          rejectUnknownCommand,
		RunE:          func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	root.SuggestionsMinimumDistance = 2
	connection.AddFlags(root)
	addCommands(root, connection)
	return root
}

func addCommands(root *cobra.Command, connection *cluster.Connection) {
	addGroup(root, "Set up:",
		scaffold.NewCommand(),
		convert.NewCommand(),
		convert.NewMigrateCommand(connection),
		playerlists.NewCommand(connection),
		velocity.NewCommand(connection),
		addversion.NewCommand(),
		simulate.NewCommand(),
		uninstall.NewCommand(connection),
	)
	addGroup(root, "Inspect a network:",
		status.NewCommand(connection),
		why.NewCommand(connection),
		ui.NewCommand(connection),
		notify.NewCommand(connection),
		orphans.NewCommand(connection),
	)
	addGroup(root, "Change a network:",
		boost.NewBoostCommand(connection),
		boost.NewPinCommand(connection),
		boost.NewUnboostCommand(connection),
		lifecycle.NewRetireCommand(connection),
		lifecycle.NewUnretireCommand(connection),
		lifecycle.NewDrainCommand(connection),
		lifecycle.NewRestartCommand(connection),
		lifecycle.NewUpdateCommand(connection),
		lifecycle.NewWakeCommand(connection),
		lifecycle.NewStopCommand(connection),
		lifecycle.NewStartCommand(connection),
	)
	addGroup(root, "Back up worlds:",
		backup.NewCommand(connection),
		backup.NewListCommand(connection),
		backup.NewRestoreCommand(connection),
		backup.NewRecoverCommand(connection),
		lifecycle.NewAcknowledgeLossCommand(connection),
		backup.NewDrillCommand(connection),
	)
	addGroup(root, "Work with players and servers:",
		players.NewCommand(connection),
		players.NewSendCommand(connection),
		players.NewKickCommand(connection),
		players.NewAnnounceCommand(connection),
		playerlists.NewBanCommand(connection),
		playerlists.NewUnbanCommand(connection),
		playerlists.NewBanAddressCommand(connection),
		playerlists.NewUnbanAddressCommand(connection),
		playerlists.NewAllowlistCommand(connection),
		playerlists.NewMaintenanceCommand(connection),
		console.NewExecCommand(connection),
		console.NewCommand(connection),
		logs.NewCommand(connection),
		files.NewCommand(connection),
	)
	addGroup(root, "Troubleshoot:",
		doctor.NewCommand(connection),
		report.NewCommand(connection),
		version.NewCommand(connection),
	)
}

// addGroup adds commands that the help lists under one title.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, command := range commands {
		command.GroupID = title
		cluster.CompleteErrors(command)
		root.AddCommand(command)
	}
}

func rejectUnknownCommand(root *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if similar := root.SuggestionsFor(args[0]); len(similar) > 0 {
		return fmt.Errorf("unknown command %q; did you mean %s?", args[0], strings.Join(similar, " or "))
	}
	return fmt.Errorf("unknown command %q; kubectl spawnery --help lists the commands", args[0])
}
