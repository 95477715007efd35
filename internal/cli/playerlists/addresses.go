// SPDX-License-Identifier: Apache-2.0

package playerlists

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/iprange"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/manager/observe/nodes"
)

// NewBanAddressCommand returns the ban-ip command.
func NewBanAddressCommand(connection *cluster.Connection) *cobra.Command {
	r := &ruleChange{kind: v1alpha1.JoinRuleBanAddress}
	return r.addTerms(r.bind(connection, r.banAddress, &cobra.Command{
		Use:   "ban-ip ADDRESS [--for DURATION] [--reason TEXT]",
		Short: "Ban an IP address or a range from the network",
		Long: "Creates a JoinRule that disconnects the players from an address or a range, and refuses their\n" +
			"logins. It refuses ranges wider than /16, or /32 for IPv6, and addresses that all players may\n" +
			"share: private ones, the trustedCIDRs of a ProxyGroup, and those of nodes if you may list nodes.\n" +
			"Check the address yourself too, because the command does not know every node or load balancer.",
		Example: "  kubectl spawnery ban-ip 203.0.113.7 --for 7d\n  kubectl spawnery ban-ip 2001:db8:1::/48",
		Args:    cluster.Arguments("ADDRESS"),
	}))
}

// NewUnbanAddressCommand returns the unban-ip command.
func NewUnbanAddressCommand(connection *cluster.Connection) *cobra.Command {
	r := &ruleChange{kind: v1alpha1.JoinRuleBanAddress}
	return r.bind(connection, r.unbanAddress, &cobra.Command{
		Use:   "unban-ip ADDRESS",
		Short: "Lift the ban of an IP address or a range",
		Long: "Deletes the bans of exactly this address or range that a command or an import created. If\n" +
			"another rule still covers a part of it, the command names that rule, and fails.",
		Example: "  kubectl spawnery unban-ip 203.0.113.7",
		Args:    cluster.Arguments("ADDRESS"),
	})
}

func (r *ruleChange) setAddress(text string) (netip.Prefix, error) {
	prefix, err := iprange.Parse(text)
	if err != nil {
		return prefix, fmt.Errorf("ADDRESS %q %w", text, err)
	}
	r.entry = iprange.Format(prefix)
	return prefix, nil
}

func (r *ruleChange) banAddress(ctx context.Context, args []string) error {
	const remedy = "if you mean it, apply a JoinRule of the type BanAddress"
	prefix, err := r.setAddress(args[0])
	switch {
	case err != nil:
		return err
	case iprange.NeedsManifest(prefix):
		return fmt.Errorf("%s is wider than /16, or /32 for IPv6; %s", r.entry, remedy)
	case iprange.IsInternal(prefix):
		return fmt.Errorf("%s is not public, so all players may share it; %s", r.entry, remedy)
	}
	switch forwarder, err := findForwarder(ctx, r.api, prefix); {
	case err != nil:
		return err
	case forwarder != "":
		return fmt.Errorf("%s overlaps %s, so a ban could lock out all players; %s", r.entry, forwarder, remedy)
	}
	return r.add(ctx, []string{r.entry})
}

// findForwarder names a machine in the range that forwards the connections of players, or returns "".
// It skips what the caller may not list, because staff usually have no access to nodes.
func findForwarder(ctx context.Context, api *cluster.Client, prefix netip.Prefix) (string, error) {
	var groups v1alpha1.ProxyGroupList
	if err := api.List(ctx, &groups, client.InNamespace(api.Namespace)); err != nil && !apierrors.IsForbidden(err) {
		return "", fmt.Errorf("listing the ProxyGroups: %w", cluster.Explain(err))
	}
	for i := range groups.Items {
		spec := &groups.Items[i].Spec
		if iprange.OverlapsAny(prefix, slices.Concat(spec.Config.ProxyProtocol.TrustedCIDRs, spec.Upstream.TrustedCIDRs)) {
			return "the trustedCIDRs of ProxyGroup " + groups.Items[i].Name, nil
		}
	}
	var all corev1.NodeList
	if err := api.List(ctx, &all); err != nil && !apierrors.IsForbidden(err) {
		return "", fmt.Errorf("listing the nodes: %w", err)
	}
	for i := range all.Items {
		if iprange.OverlapsAny(prefix, nodes.RangesOf(&all.Items[i])) {
			return "the addresses of node " + all.Items[i].Name, nil
		}
	}
	return "", nil
}

func (r *ruleChange) unbanAddress(ctx context.Context, args []string) error {
	if _, err := r.setAddress(args[0]); err != nil {
		return err
	}
	return r.remove(ctx)
}
