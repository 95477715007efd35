// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
)

// completerName is the program that kubectl runs to complete the plugin's arguments
// (k8s.io/kubectl v0.37.2, pkg/cmd/plugin/plugin_completion.go).
const completerName = "kubectl_complete-spawnery"

// Arguments returns the arguments for Run from those of the process. If the program was started
// through a link named kubectl_complete-spawnery, they request a completion.
func Arguments(process []string) []string {
	if strings.TrimSuffix(filepath.Base(process[0]), ".exe") == completerName {
		return append([]string{cobra.ShellCompRequestCmd}, process[1:]...)
	}
	return process[1:]
}
