// SPDX-License-Identifier: Apache-2.0

package playerlists

import (
	"context"
	"fmt"
	"net/netip"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/iprange"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

// NewBanAddressCommand returns the ban-ip command.
func NewBanAddressCommand(connection *cluster.Connection) *cobra.Command {
	r := &ruleChange{kind: v1alpha1.JoinRuleBanAddress}
	return r.addTerms(r.bind(connection, r.banAddress, &cobra.Command{
		Use:   "ban-ip ADDRESS [--for DURATION] [--reason TEXT]",
		Short: "Ban an IP address or a range from the network",
		Long: "Creates a JoinRule that disconnects the players from an address or a range, and refuses their\n" +
			"logins. It refuses private addresses, and ranges wider than /16, or /32 for IPv6. Do not ban the\n" +
			"public address of a node or a load balancer, because all players may share it.",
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
	switch prefix, err := r.setAddress(args[0]); {
	case err != nil:
		return err
	case iprange.NeedsManifest(prefix):
		return fmt.Errorf("%s is wider than /16, or /32 for IPv6; %s", r.entry, remedy)
	case iprange.IsInternal(prefix):
		return fmt.Errorf("%s is not public, so all players may share it; %s", r.entry, remedy)
	}
	return r.add(ctx, []string{r.entry})
}

func (r *ruleChange) unbanAddress(ctx context.Context, args []string) error {
	if _, err := r.setAddress(args[0]); err != nil {
		return err
	}
	return r.remove(ctx)
}
