// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"fmt"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// Instructions returns the notes and the numbered steps for a terminal. Each command has a line of
// its own, which starts with five spaces. addFlags makes a command go to the caller's cluster.
func (r *Result) Instructions(addFlags func(command string) string) string {
	var text strings.Builder
	if len(r.Notes) > 0 {
		text.WriteString("Notes:\n")
	}
	for _, note := range r.Notes {
		fmt.Fprintf(&text, "  - %s\n", terminal.Clean(note))
	}
	for _, part := range []struct {
		title string
		steps []Step
	}{{"To move in, run these steps. Stop if a command fails.", r.Move}, {"To go back:", r.Back}, {"To stay for good:", r.Finish}} {
		fmt.Fprintf(&text, "\n%s\n", part.title)
		for i, step := range part.steps {
			fmt.Fprintf(&text, "%2d. %s\n", i+1, terminal.Clean(step.Text))
			for _, command := range step.Commands {
				fmt.Fprintf(&text, "     %s\n", terminal.Clean(addFlags(command)))
			}
		}
	}
	return strings.TrimPrefix(text.String(), "\n")
}
