// SPDX-License-Identifier: Apache-2.0

// Package version is the command that prints the versions of the plugin, the operator and Kubernetes.
package version

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/installation"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// Versions is the output of the command.
type Versions struct {
	Client     string     `json:"client"`
	Kubernetes string     `json:"kubernetes,omitempty"`
	Operators  []Operator `json:"operators,omitempty"`
	// Note says why Operators is empty or may be incomplete.
	Note string `json:"note,omitempty"`
}

// Operator describes one manager.
type Operator struct {
	Namespace string `json:"namespace"`
	// Version is empty if it is unknown.
	Version string `json:"version,omitempty"`
	Image   string `json:"image"`
	// WatchNamespaces is empty for a manager that watches all namespaces.
	WatchNamespaces []string `json:"watchNamespaces,omitempty"`
}

// NewCommand returns the version command.
func NewCommand(connection *cluster.Connection) *cobra.Command {
	var clientOnly bool
	var format terminal.Format
	cmd := &cobra.Command{
		Use:   "version [--client]",
		Short: "Print the versions of the plugin, the operator and Kubernetes",
		Long: "Prints the version of the plugin, of each manager in the cluster, and of Kubernetes.\n" +
			"A manager's version comes from its Lease, or else from its image tag or its package.",
		Example:           "  kubectl spawnery version\n  kubectl spawnery version --client -o json",
		Args:              cluster.Arguments(),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			versions := Versions{Client: Client()}
			var err error
			if !clientOnly {
				versions, err = read(cmd.Context(), connection)
			}
			return errors.Join(format.Print(cmd.OutOrStdout(), versions, versions.text), err)
		},
	}
	cmd.Flags().BoolVar(&clientOnly, "client", false, "print only the plugin's version; no cluster is needed")
	format.AddFlag(cmd)
	return cmd
}

// read returns the plugin's version even with an error.
func read(ctx context.Context, connection *cluster.Connection) (Versions, error) {
	client, err := connection.Connect()
	if err != nil {
		return Versions{Client: Client()}, err
	}
	found, err := installation.Find(ctx, client)
	if err != nil {
		return Versions{Client: Client()}, err
	}
	return Of(found), nil
}

// Of returns the versions of an installation.
func Of(found *installation.Installation) Versions {
	versions := Versions{Client: Client(), Kubernetes: found.Kubernetes}
	for _, manager := range found.Managers {
		versions.Operators = append(versions.Operators, Operator{
			Namespace: manager.Namespace, Version: manager.Version(), Image: manager.Image, WatchNamespaces: manager.Watched,
		})
	}
	switch {
	case found.Gap != "":
		versions.Note = "Some managers may be missing, because " + string(found.Gap) + "."
	case len(found.Managers) == 0:
		versions.Note = "The operator is not installed in this cluster."
	}
	return versions
}

func (v Versions) text() string {
	lines := []string{"Client:     " + v.Client}
	for _, operator := range v.Operators {
		lines = append(lines, fmt.Sprintf("Operator:   %s in namespace %s (%s)", cmp.Or(operator.Version, "unknown"), operator.Namespace, operator.Image))
	}
	if v.Kubernetes != "" {
		lines = append(lines, "Kubernetes: "+v.Kubernetes)
	}
	if v.Note != "" {
		lines = append(lines, v.Note)
	}
	return terminal.CleanLines(strings.Join(lines, "\n")) + "\n"
}
