// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"fmt"

	"github.com/spf13/cobra"
)

// Arguments requires one argument for each name, such as GROUP. Its error names what is missing.
func Arguments(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) > len(names):
			return fmt.Errorf("unexpected argument %q", args[len(names)])
		case len(args) < len(names):
			return fmt.Errorf("%s is missing; usage: %s", names[len(args)], cmd.UseLine())
		}
		return nil
	}
}

// OptionalArgument allows one argument or none.
func OptionalArgument(cmd *cobra.Command, args []string) error {
	return Arguments()(cmd, args[min(1, len(args)):])
}
