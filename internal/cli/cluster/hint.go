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
	if namespace, _ := cmd.Flags().GetString("namespace"); namespace != "" {
		words = append(words, "-n", quoteWord(namespace))
	}
	return terminal.Clean(strings.Join(words, " ") + RepeatFlags(cmd.Flags()))
}
