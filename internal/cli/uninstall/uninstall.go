// SPDX-License-Identifier: Apache-2.0

// Package uninstall is the command that removes a manager and its networks, and keeps the worlds.
package uninstall

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
)

type options struct {
	dryRun, yes, force bool
	timeout            time.Duration
	format             terminal.Format
}

// NewCommand returns the uninstall command.
func NewCommand(connection *cluster.Connection) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "uninstall [-n MANAGER_NAMESPACE] [--dry-run | --yes]",
		Short: "Remove the operator and its networks, and keep the worlds",
		Long: "Shows a plan and asks for confirmation. Then it drains and deletes the networks of all namespaces\n" +
			"that the manager watches, stops the manager, and deletes the operator's objects.\n" +
			"It never deletes a claim, a Secret or a namespace. For objects that Helm, OLM or a GitOps tool owns, it\n" +
			"prints how to remove them. It keeps the CRDs while another manager uses them.\n" +
			"If it is interrupted, run it again.",
		Example:           "  kubectl spawnery uninstall --dry-run\n  kubectl spawnery uninstall -n team-a --yes",
		Args:              cluster.Arguments(),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(cmd *cobra.Command, _ []string) error { return o.run(cmd, connection) },
	}
	flags := cmd.Flags()
	flags.BoolVar(&o.dryRun, "dry-run", false, "show the plan without changing anything")
	flags.BoolVarP(&o.yes, "yes", "y", false, "do not ask for confirmation")
	flags.DurationVar(&o.timeout, "timeout", 15*time.Minute, "how long the removal may take, including the drain")
	worlds.AddForceFlag(cmd, &o.force)
	o.format.AddFlag(cmd)
	return cmd
}

func (o *options) run(cmd *cobra.Command, connection *cluster.Connection) error {
	if o.timeout <= 0 {
		return fmt.Errorf("--timeout is %s; it must be positive", o.timeout)
	}
	client, err := connection.Connect()
	if err != nil {
		return err
	}
	r := &removal{client: client, progress: cmd.ErrOrStderr(), force: o.force}
	// The kubeconfig's namespace is usually that of a network, so only the flag selects a manager.
	if cmd.Flags().Changed("namespace") {
		r.namespace = client.Namespace
	}
	_, p, err := r.plan(cmd.Context())
	if err != nil {
		return err
	}
	for i, step := range p.next {
		p.next[i] = cluster.HintsOf(cmd.Flags()).Complete(step)
	}
	summary := p.summary()
	if err := o.format.Print(cmd.OutOrStdout(), summary, summary.text); err != nil || o.dryRun || len(p.networks)+len(p.operator) == 0 {
		return err
	}
	if !o.yes {
		if err := confirm(cmd.Context(), cmd.InOrStdin(), cmd.ErrOrStderr(), client.Config.Host); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeoutCause(cmd.Context(), o.timeout, fmt.Errorf("--timeout of %s was exceeded", o.timeout))
	defer cancel()
	if err := r.carryOut(ctx, p); err != nil {
		return fmt.Errorf("%w\nThe removal is not finished. Repeat the command to continue", err)
	}
	_, err = io.WriteString(cmd.ErrOrStderr(), "Done. No claim was deleted.\n"+section("Left for you to do:", p.next))
	return err
}

func confirm(ctx context.Context, in io.Reader, out io.Writer, host string) error {
	if _, err := fmt.Fprintf(out, "Type yes to do this in the cluster at %s: ", terminal.Clean(host)); err != nil {
		return err
	}
	if terminal.ReadAnswer(ctx, in) == "yes" {
		return nil
	}
	return errors.New("not confirmed, so nothing was deleted; type yes, or add --yes")
}
