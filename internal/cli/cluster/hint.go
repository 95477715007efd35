// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// Hint returns a command line of the plugin that a message suggests. It selects the cluster and the
// namespace of the running command, so that it can be pasted.
func Hint(cmd *cobra.Command, args ...string) string {
	words := append([]string{"kubectl spawnery"}, args...)
	for _, flag := range [][2]string{{"namespace", "-n"}, {"context", "--context"}} {
		if value, _ := cmd.Flags().GetString(flag[0]); value != "" {
			words = append(words, flag[1], value)
		}
	}
	return terminal.Clean(strings.Join(words, " "))
}
