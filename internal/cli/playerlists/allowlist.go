// SPDX-License-Identifier: Apache-2.0

package playerlists

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

// NewAllowlistCommand returns the allowlist command.
func NewAllowlistCommand(connection *cluster.Connection) *cobra.Command {
	r := &ruleChange{}
	return r.addTerms(r.addWorldFlag(connection, r.bind(connection, r.changeAllowlist, &cobra.Command{
		Use:   "allowlist on|off|add PLAYER|remove PLAYER [--for DURATION] [--reason TEXT]",
		Short: "Turn the allowlist on or off, or add or remove a player",
		Long: "Creates or deletes a JoinRule of type AllowlistOnly or Allow. While the allowlist is on,\n" +
			"players who are not on the list are disconnected after a warning.\n" +
			"An enabled allowlist cannot be empty, so its last player\n" +
			"cannot be removed. The allowlist is not switched on if that would close direct access to a group (spec.expose).\n" +
			"A rule from a manifest is not deleted; the command reports it and fails.\n\n" +
			"If the Network has no ProxyGroup, or with --world, the command changes the game's own whitelist instead.\n" +
			"That needs a name, RCON and a running game. The command fails if it changes nothing.",
		Example: "  kubectl spawnery allowlist add Ada\n  kubectl spawnery allowlist on --reason 'The beta is closed.'\n" +
			"  kubectl spawnery allowlist add Ada --world survival",
		Args: func(cmd *cobra.Command, args []string) error {
			const first = "on, off, add or remove"
			if len(args) > 0 && (args[0] == "add" || args[0] == "remove") {
				return cluster.Arguments(first, "PLAYER")(cmd, args)
			}
			return cluster.Arguments(first)(cmd, args)
		},
	})))
}

func (r *ruleChange) changeAllowlist(ctx context.Context, args []string) error {
	r.Kind = v1alpha1.JoinRuleAllowlistOnly
	if len(args) > 1 {
		r.Kind = v1alpha1.JoinRuleAllow
		if err := r.setPlayer(args[1]); err != nil {
			return err
		}
	}
	switch args[0] {
	case "on", "add":
		return r.add(ctx)
	case "off", "remove":
		if r.duration+r.reason != "" {
			return errors.New("--for and --reason are only for allowlist on and allowlist add; omit them")
		}
		return r.remove(ctx)
	}
	return fmt.Errorf("the first argument is %q; use on, off, add or remove", args[0])
}
