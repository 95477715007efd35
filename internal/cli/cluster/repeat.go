// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"strings"

	"github.com/spf13/pflag"
)

// RepeatFlags returns the caller's flags that select the cluster, such as " --context=prod". A command
// that the plugin suggests ends with them, so that it goes to the same cluster.
func RepeatFlags(flags *pflag.FlagSet) string {
	var text strings.Builder
	flags.Visit(func(flag *pflag.Flag) {
		switch flag.Name {
		case "kubeconfig", "context", "cluster", "user", "server":
			text.WriteString(" --" + flag.Name + "=" + quoteWord(flag.Value.String()))
		}
	})
	return text.String()
}

// quoteWord quotes a word for a POSIX shell, if necessary.
func quoteWord(word string) string {
	if !strings.ContainsAny(word, " \t\n'\"\\$`&|;<>()*?[]#~!{}") {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
