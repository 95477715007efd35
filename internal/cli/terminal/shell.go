// SPDX-License-Identifier: Apache-2.0

package terminal

import (
	"regexp"
	"strings"
)

var plainWord = regexp.MustCompile(`^[-\pL\pN_./:=,@%+]+$`)

// Shell joins words to a command for a POSIX shell, and quotes each that needs it.
func Shell(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		if quoted[i] = word; !plainWord.MatchString(word) {
			quoted[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Join(quoted, " ")
}
