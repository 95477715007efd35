// SPDX-License-Identifier: Apache-2.0

// Package orphans is the command that lists the claims that no server uses.
package orphans

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
)

// options holds the flags of the orphans command.
type options struct {
	allNamespaces bool
	format        string
	commands      bool
}

// NewCommand returns the orphans command.
func NewCommand(connection *cluster.Connection) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "orphans [-n NAMESPACE | -A] [-o FORMAT | --commands]",
		Short: "List the world claims that no server uses and no group requires",
		Long: "Lists the claims that no server uses and no group requires. They may contain\n" +
			"worlds that you still need. The command does not delete anything.",
		Example: "  kubectl spawnery orphans -A",
		Args:    cluster.Arguments(),
		RunE:    func(cmd *cobra.Command, _ []string) error { return o.run(cmd, connection) },
	}
	flags := cmd.Flags()
	flags.BoolVarP(&o.allNamespaces, "all-namespaces", "A", false, "list claims in all namespaces")
	flags.StringVarP(&o.format, "output", "o", "", "output format: json, yaml, or name (orphans only); the default is a table")
	flags.BoolVar(&o.commands, "commands", false, "print the commands that remove each orphaned claim, instead of the table")
	return cmd
}

func (o *options) run(cmd *cobra.Command, connection *cluster.Connection) error {
	if err := o.validate(); err != nil {
		return err
	}
	client, err := connection.Connect()
	if err != nil {
		return err
	}
	namespace := client.Namespace
	if o.allNamespaces {
		namespace = ""
	}
	inventory, err := live.Inventory(cmd.Context(), client, namespace)
	if err != nil {
		return err
	}
	client.WarnIfStale(cmd, namespace)
	text, err := o.render(&inventory, live.DescribeScope(namespace), cluster.HintsOf(cmd.Flags()), time.Now())
	if err != nil {
		return err
	}
	_, err = io.WriteString(cmd.OutOrStdout(), text)
	return err
}

func (o *options) validate() error {
	if o.commands && o.format != "" {
		return errors.New("--commands and -o cannot be combined")
	}
	if o.allNamespaces && o.format == "name" {
		return errors.New("-o name cannot be combined with -A, because a claim of the same name may be in use in another namespace; use -n, or -o json")
	}
	if !slices.Contains([]string{"", "json", "yaml", "name"}, o.format) {
		return fmt.Errorf("-o %s is unknown; use json, yaml or name", o.format)
	}
	return nil
}

func (o *options) render(inventory *claims.Inventory, where string, hints cluster.Hints, now time.Time) (string, error) {
	switch {
	case o.commands:
		return hints.Complete(inventory.Commands(where, now)), nil
	case o.format == "json":
		content, err := json.MarshalIndent(inventory.Listing(), "", "  ")
		return string(content) + "\n", err
	case o.format == "yaml":
		content, err := yaml.Marshal(inventory.Listing())
		return string(content), err
	case o.format == "name":
		var names strings.Builder
		for _, claim := range inventory.InState(claims.Orphaned) {
			names.WriteString("persistentvolumeclaim/" + claim.Name + "\n")
		}
		return names.String(), nil
	}
	return inventory.Text(where, now), nil
}
