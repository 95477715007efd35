// SPDX-License-Identifier: Apache-2.0

// Package notify posts the Errors and the crashes of a namespace to chat services. It finds no problem
// itself: an Error is whatever status lists as one.
package notify

import (
	"errors"
	"os"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

type options struct {
	test, manifest bool
	image          string
}

// NewCommand returns the notify command.
func NewCommand(connection *cluster.Connection) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "notify [--test | --manifest]",
		Short: "Post errors and crashes to Discord, Slack, ntfy or a webhook",
		Long: `Watches a namespace, and posts a message when an error in the network's status appears or is resolved, or when a game crashes.
While the network is healthy, it can call a heartbeat URL once a minute. It needs only the spawnery-viewer role.

It reads its URLs from these variables, and never prints them:
SPAWNERY_DISCORD_URL, SPAWNERY_SLACK_URL, SPAWNERY_NTFY_URL, SPAWNERY_WEBHOOK_URL, SPAWNERY_HEARTBEAT_URL.
SPAWNERY_CA_CERT can hold the PEM certificate of a private CA, which is then trusted too.
In the cluster, these variables are the keys of the spawnery-notify Secret.`,
		Example: `  # Run it in the cluster. It sends a test message when it starts.
  kubectl create secret generic spawnery-notify -n minecraft --from-literal=SPAWNERY_DISCORD_URL=URL
  kubectl spawnery notify --manifest -n minecraft | kubectl apply -f -

  # Run it on this machine, until Ctrl-C.
  SPAWNERY_DISCORD_URL=URL kubectl spawnery notify -n minecraft`,
		Args:              o.validate,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              connection.Run(o.run),
	}
	cmd.Flags().BoolVar(&o.test, "test", false, "send a test message and exit; this does not call the heartbeat URL")
	cmd.Flags().BoolVar(&o.manifest, "manifest", false, "print the objects that run the notifier in the cluster")
	cmd.Flags().StringVar(&o.image, "image", "", "the operator's image for --manifest; the default is the installed one")
	return cmd
}

// validate does not quote an argument, because it is probably a URL.
func (o *options) validate(_ *cobra.Command, args []string) error {
	switch {
	case len(args) > 0:
		return errors.New("notify takes no argument; put a URL into one of the variables " + variableNames())
	case o.test && o.manifest:
		return errors.New("--test and --manifest cannot be combined; the notifier in the cluster sends a test message when it starts")
	case o.image != "" && !o.manifest:
		return errors.New("--image applies only to the manifest; add --manifest")
	}
	return nil
}

func (o *options) run(cmd *cobra.Command, c *cluster.Client, _ []string) error {
	if o.manifest {
		return printManifest(cmd.Context(), c, o.image, cmd.OutOrStdout())
	}
	notifier, err := New(os.Environ(), c.Namespace, cmd.OutOrStdout())
	if err != nil {
		return err
	}
	if o.test {
		return notifier.test(cmd.Context())
	}
	return notifier.Run(cmd.Context(), c.Config)
}
