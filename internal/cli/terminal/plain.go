// SPDX-License-Identifier: Apache-2.0

package terminal

import "github.com/spawnery/spawnery-operator/internal/minecraft/gamelog"

// Plain is like CleanLines for the output of a game. It first removes colours and other formatting,
// which would otherwise leave marks in every line.
func Plain(text string) string {
	return CleanLines(gamelog.StripFormatting(text))
}
