// SPDX-License-Identifier: Apache-2.0

// Package convert has the commands convert and migrate, which share their input: servers that run itzg's image.
package convert

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/steps"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

var serviceTypes = []string{string(v1alpha1.ServiceLoadBalancer), string(v1alpha1.ServiceNodePort), string(v1alpha1.ServiceClusterIP)}

// smallestSize catches a quantity without a unit, which means bytes.
var smallestSize = resource.MustParse("16Mi")

// options holds the flags that select and translate the input.
type options struct {
	input                    setup.Input
	translation              translate.Options
	onlineMode, expose, size string
	widerAccess, noBackups   bool
}

// NewCommand returns the convert command.
func NewCommand() *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "convert FILE",
		Short: "Convert servers that run itzg's image to Spawnery manifests",
		Long: `Reads a Compose file, or Deployments and StatefulSets with their Services. FILE may be - for stdin.
The manifest goes to stdout. Notes and migration steps go to stderr. The command does not need a cluster
or apply anything. It does not print values that may be secret, or publish ports that may administer the server.`,
		Example: `  kubectl spawnery convert compose.yaml > spawnery.yaml
  kubectl get deploy,sts,cronjob,svc,ing,netpol,pvc,cm -n minecraft --show-managed-fields -o yaml > old.yaml
  kubectl spawnery convert old.yaml > spawnery.yaml 2> steps.txt`,
		Args: cluster.Arguments("FILE"),
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd, args[0]) },
	}
	o.addFlags(cmd)
	return cmd
}

// addFlags adds the flags that convert and migrate share.
func (o *options) addFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.StringVar(&o.onlineMode, "online-mode", "", "true if players have the UUIDs of their Minecraft accounts, otherwise false")
	flags.StringSliceVar(&o.input.Only, "only", nil, "services or workloads to convert; the default is all that use itzg's image")
	flags.StringVar(&o.input.EnvFile, "env-file", "", "file with variables for the Compose file; the default is the .env file in the same directory")
	flags.StringVar(&o.translation.Network, "network", "", "existing Network to join; the default is a new one")
	flags.StringVar(&o.expose, "expose", "", "LoadBalancer, NodePort or ClusterIP; the default is the old Service's type")
	flags.StringVar(&o.translation.Version, "version", "", "fixed Minecraft version to set")
	flags.StringVar(&o.translation.Image, "image", "", "image to use instead of the old server's image")
	flags.StringVar(&o.translation.User, "user-id", "", "UID:GID of the game")
	flags.StringVar(&o.translation.SubPath, "sub-path", "", "directory of the world on its existing claim")
	flags.StringVar(&o.size, "size", "", "size of the world's claim; the default is the old size, or twice the files' size")
	flags.StringVar(&o.translation.StorageClass, "storage-class", "", "StorageClass of new claims")
	flags.BoolVar(&o.widerAccess, string(setup.Opens), false, "continue even if the migration could expose the server to more clients, and publish ports such as RCON")
	flags.BoolVar(&o.noBackups, string(setup.EndsBackups), false, "continue even if the existing backups would stop")
	cobra.CheckErr(errors.Join(
		cmd.RegisterFlagCompletionFunc("online-mode", cobra.FixedCompletions([]string{"true", "false"}, cobra.ShellCompDirectiveNoFileComp)),
		cmd.RegisterFlagCompletionFunc("expose", cobra.FixedCompletions(serviceTypes, cobra.ShellCompDirectiveNoFileComp)),
	))
}

func (o *options) parseFlags() error {
	o.translation.Accepted = map[setup.LossKind]bool{setup.Opens: o.widerAccess, setup.EndsBackups: o.noBackups}
	if o.onlineMode != "" {
		online, err := strconv.ParseBool(o.onlineMode)
		if err != nil {
			return fmt.Errorf("--online-mode is %q; use true or false", o.onlineMode)
		}
		o.translation.OnlineMode = &online
	}
	if o.expose != "" {
		at := slices.IndexFunc(serviceTypes, func(name string) bool { return strings.EqualFold(name, o.expose) })
		if at < 0 {
			return fmt.Errorf("--expose is %q; use one of %s", o.expose, strings.Join(serviceTypes, ", "))
		}
		o.translation.Expose = v1alpha1.ServiceType(serviceTypes[at])
	}
	if o.size != "" {
		size, err := resource.ParseQuantity(o.size)
		if err != nil || size.Cmp(smallestSize) < 0 {
			return fmt.Errorf("--size is %q; specify at least %s, with a unit such as 10Gi", o.size, &smallestSize)
		}
		o.translation.Size = &size
	}
	return nil
}

// read translates the input. The steps repeat the command's own flags, except those named in omit.
func (o *options) read(cmd *cobra.Command, file string, omit ...string) (steps.Writer, error) {
	if err := o.parseFlags(); err != nil {
		return steps.Writer{}, err
	}
	o.input.File, o.input.Stdin, o.input.Environment = file, cmd.InOrStdin(), os.Environ()
	o.translation.Namespace = cmd.Flag("namespace").Value.String()
	w := steps.Writer{File: file, ClusterFlags: cluster.HintsOf(cmd.Flags()).ClusterFlags()}
	old, err := setup.Read(cmd.Context(), o.input)
	if err == nil {
		w.Result, err = translate.Translate(cmd.Context(), old, o.translation)
	}
	if err != nil {
		return steps.Writer{}, errors.New(terminal.CleanLines(err.Error()))
	}
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if !flag.Changed || slices.Contains(omit, flag.Name) {
			return
		}
		value := flag.Value.String()
		if list, isList := flag.Value.(pflag.SliceValue); isList {
			value = strings.Join(list.GetSlice(), ",")
		}
		w.Flags = append(w.Flags, "--"+flag.Name+"="+value)
	})
	return w, nil
}

func (o *options) run(cmd *cobra.Command, file string) error {
	w, err := o.read(cmd, file)
	if err != nil {
		return err
	}
	if _, err := io.WriteString(cmd.OutOrStdout(), w.Manifest); err != nil {
		return err
	}
	cmd.PrintErr(w.Instructions())
	return nil
}

// NewMigrateCommand returns the migrate command.
func NewMigrateCommand(connection *cluster.Connection) *cobra.Command {
	var (
		o       options
		request migrate.Request
	)
	cmd := &cobra.Command{
		Use:   "migrate FILE",
		Short: "Move servers that run itzg's image to Spawnery, or move them back",
		Long: `Takes the same FILE and flags as convert, and applies the manifest that convert has printed, with your edits.
It compares the input with what runs, shows its plan and asks once. It then stops the old server, copies the world,
checks the copy and starts the new server.
After an interruption, run it again in the same directory. It never deletes a folder, a volume, a claim or an archive.`,
		Example: `  kubectl spawnery convert compose.yaml > spawnery.yaml
  kubectl spawnery migrate compose.yaml
  kubectl spawnery migrate compose.yaml --rollback`,
		Args: cluster.Arguments("FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.translation.EndsMove = request.EndsMove()
			w, err := o.read(cmd, args[0], "rollback", "finalize", "dry-run", "yes", "keep", "folder", "committed", "no-start")
			if err != nil {
				return err
			}
			c, err := connection.Connect()
			if err != nil {
				return err
			}
			return migrate.Run(cmd, c, w, request)
		},
	}
	request.AddFlags(cmd)
	o.addFlags(cmd)
	return cmd
}
