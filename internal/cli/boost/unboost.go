// SPDX-License-Identifier: Apache-2.0

package boost

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/await"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/manager/boosteffect"
	"github.com/spawnery/spawnery-operator/internal/objects/gitops"
)

// unboostOptions holds the flags of unboost.
type unboostOptions struct {
	await.Command
	force, dryRun bool
	format        terminal.Format
}

// unboosted is the result of unboost.
type unboosted struct {
	Group string   `json:"group"`
	Ended []string `json:"ended"`
	// Kept are the boosts that were not deleted, because a GitOps tool tracks them.
	Kept   []string `json:"kept"`
	DryRun bool     `json:"dryRun,omitempty"`

	remaining []v1alpha1.ScaleBoost
	// effect is nil unless the group exists and is Ephemeral.
	effect *boosteffect.Group
}

// NewUnboostCommand returns the unboost command.
func NewUnboostCommand(connection *cluster.Connection) *cobra.Command {
	var o unboostOptions
	cmd := &cobra.Command{
		Use:   "unboost GROUP|BOOST",
		Short: "End one boost, or all boosts and pins of a group",
		Long: "Deletes one ScaleBoost, or all active ones of a group, regardless of who created them. The group\n" +
			"then scales down as usual. A boost that Flux, Argo CD or Helm tracks is kept, and the\n" +
			"command fails, because that tool would create it again.",
		Example:           "  kubectl spawnery unboost hub\n  kubectl spawnery unboost hub-friday",
		Args:              cluster.Arguments("GROUP or BOOST"),
		ValidArgsFunction: connection.CompleteNames(0, cluster.ServerGroup, cluster.ScaleBoost),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd, connection, args) },
	}
	cmd.Flags().BoolVar(&o.force, "force", false, "also delete boosts that a GitOps tool tracks")
	cmd.Flags().BoolVar(&o.dryRun, "dry-run", false, "show the effect without deleting anything")
	o.format.AddFlag(cmd)
	o.AddFlags(cmd)
	return cmd
}

func (o *unboostOptions) run(cmd *cobra.Command, connection *cluster.Connection, args []string) error {
	if err := o.Connect(connection); err != nil {
		return err
	}
	ctx, c := cmd.Context(), o.Client
	result, selected, err := selectBoosts(ctx, c, args[0])
	if err != nil {
		return err
	}
	result.DryRun = o.dryRun
	err = o.end(ctx, c, selected, &result)
	if err != nil && len(result.Ended) == 0 {
		return err
	}
	if len(result.Ended) > 0 && !o.dryRun {
		if unconfirmed := confirm(ctx, &o.Command, result.Group, await.Change{Name: "the end of " + strings.Join(result.Ended, ", ")}); unconfirmed != nil {
			return errors.Join(err, unconfirmed)
		}
	}
	return errors.Join(err, o.format.Print(cmd.OutOrStdout(), result, result.describe))
}

// selectBoosts returns the state before the command, and the boosts that name stands for.
func selectBoosts(ctx context.Context, c *cluster.Client, name string) (unboosted, []v1alpha1.ScaleBoost, error) {
	object, err := c.Find(ctx, name, cluster.ServerGroup, cluster.ScaleBoost)
	if err != nil {
		return unboosted{}, nil, err
	}
	result, now := unboosted{Group: object.GetName(), Ended: []string{}, Kept: []string{}}, time.Now()
	single, isBoost := object.(*v1alpha1.ScaleBoost)
	if isBoost {
		result.Group = single.Spec.GroupRef.Name
	}
	if result.remaining, err = listActive(ctx, c, result.Group, now); err != nil {
		return result, nil, err
	}
	var group v1alpha1.ServerGroup
	if c.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: result.Group}, &group) == nil && group.IsEphemeral() {
		result.effect, err = readEffect(ctx, c, &group, now)
	}
	if isBoost {
		return result, []v1alpha1.ScaleBoost{*single}, err
	}
	return result, slices.Clone(result.remaining), err
}

// PreviewEnd returns the effect of unboost in lines, and changes nothing.
func PreviewEnd(ctx context.Context, c *cluster.Client, name string) (string, error) {
	result, selected, err := selectBoosts(ctx, c, name)
	if err == nil {
		err = (&unboostOptions{dryRun: true}).end(ctx, c, selected, &result)
	}
	if err != nil {
		return "", err
	}
	return result.describeEffect(), nil
}

// end deletes the selected boosts and records them in the result.
func (o *unboostOptions) end(ctx context.Context, c *cluster.Client, selected []v1alpha1.ScaleBoost, result *unboosted) error {
	for i := range selected {
		boost := &selected[i]
		if gitops.Tracks(boost) && !o.force {
			result.Kept = append(result.Kept, boost.Name)
			continue
		}
		if err := writerOf(c, o.dryRun).Delete(ctx, boost, client.Preconditions{UID: &boost.UID}); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting boost %s: %w", boost.Name, cluster.NameRole(err, "spawnery-booster"))
		}
		result.Ended = append(result.Ended, boost.Name)
		result.remaining = slices.DeleteFunc(result.remaining, func(other v1alpha1.ScaleBoost) bool { return other.Name == boost.Name })
	}
	if len(result.Kept) > 0 {
		return fmt.Errorf("kept %s, which a GitOps tool tracks and would create again; remove the boost from that tool's manifests, or use --force",
			strings.Join(result.Kept, ", "))
	}
	return nil
}

func (u unboosted) describe() string {
	var text strings.Builder
	for _, name := range u.Ended {
		fmt.Fprintf(&text, "Ended boost %s.\n", name)
	}
	text.WriteString(u.describeEffect())
	if u.DryRun {
		text.WriteString("This was a dry run. No boost was deleted.\n")
	}
	return text.String()
}

func (u unboosted) describeEffect() string {
	if u.effect == nil {
		return "No Ephemeral group named " + terminal.Clean(u.Group) + " was found, so no size changes.\n"
	}
	return lines(u.effect.Ended(u.remaining))
}
