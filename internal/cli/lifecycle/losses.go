// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/cli/worlds"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/losses"
)

// NewAcknowledgeLossCommand returns the acknowledge-loss command.
func NewAcknowledgeLossCommand(connection *cluster.Connection) *cobra.Command {
	var o operation
	return o.bindWorlds(&cobra.Command{
		Use:   "acknowledge-loss WORLD|GROUP",
		Short: "Accept that a world was lost, and end the Error",
		Long: "Ends the Error for one lost world, or for all lost worlds of a group. Use it if you do not want to\n" +
			"restore the world. The command only sets an annotation of the group. It changes no claim and no\n" +
			"snapshot, and a later loss is reported again.",
		Example:           "  kubectl spawnery acknowledge-loss survival-0",
		Args:              cluster.Arguments("WORLD or GROUP"),
		ValidArgsFunction: connection.CompleteNames(0, cluster.Worlds, cluster.ServerGroup),
	}, connection, o.acknowledgeLoss)
}

func (o *operation) acknowledgeLoss(ctx context.Context, argument string) error {
	selection, err := worlds.Select(ctx, o.Client, argument)
	if err != nil {
		return err
	}
	lost := selection.Losses()
	if len(lost) == 0 {
		o.Say("No loss is reported for %s, so nothing was changed.", selection.Name())
		return nil
	}
	if err := worlds.Acknowledge(ctx, o.Client, selection.Group, lost); err != nil {
		return err
	}
	names := make([]string, len(lost))
	for i, loss := range lost {
		names[i] = cluster.World{Group: selection.Group, Ordinal: *loss.Ordinal}.Name()
	}
	o.Say("Acknowledged the loss of %s. No claim and no snapshot was changed.", shorten.Join(names, manyWorlds))
	return o.follow(ctx, "the acknowledgement", o.checkGroup(selection.Group.Name, func(view worldsView) progress {
		if slices.ContainsFunc(view.group.Status.Integrity.Losses, func(loss v1alpha1.WorldLoss) bool { return worlds.Includes(lost, loss) }) {
			return progress{stage: requested}
		}
		return progress{done, "The loss is no longer reported."}
	}))
}

// warnOfLosses precedes a start, which may generate a new world.
func (o *operation) warnOfLosses(selection worlds.Selection) {
	lost := losses.Reported(selection.Group, selection.Losses())
	for _, loss := range lost[:min(len(lost), manyWorlds)] {
		o.Cmd.PrintErrf("Warning: %s\n", cluster.HintsOf(o.Cmd.Flags()).Complete(terminal.Clean(claims.DescribeLoss(selection.Group, loss))))
	}
}
