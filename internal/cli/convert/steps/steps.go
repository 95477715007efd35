// SPDX-License-Identifier: Apache-2.0

// Package steps writes the steps of a move for a finished manifest. They delete nothing but the old
// workloads and their own copies, and each command can be repeated.
package steps

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// manifestFile is the file in which the steps expect the manifest.
const manifestFile = "spawnery.yaml"

// Step is one instruction. Each of its commands is one line for a POSIX shell.
type Step struct {
	Text     string
	Commands []string
}

// List is a sequence of steps that can be run again from its start.
type List []Step

// add leaves out a step that has nothing to run.
func (l *List) add(text string, commands ...string) {
	if len(commands) > 0 {
		*l = append(*l, Step{text, commands})
	}
}

// ask adds a step that the owner does by hand, unless the list has it. The commands check the result.
func (l *List) ask(text string, commands ...string) {
	if !slices.ContainsFunc(*l, func(s Step) bool { return s.Text == text }) {
		*l = append(*l, Step{text, commands})
	}
}

// Instructions are what convert prints beside the manifest.
type Instructions struct {
	Warnings, Notes, Routine []string
	// Move leads to the new servers. After it, Back returns to the old ones, or Finish removes them.
	Move, Back, Finish List
}

// For returns the instructions for a result. clusterFlags is empty or starts with a space, and sends
// kubectl to the caller's cluster.
func For(result *translate.Result, clusterFlags string) Instructions {
	w := writer{result, clusterFlags}
	in := Instructions{Warnings: result.Warnings, Notes: result.Notes, Routine: result.Routine}
	if result.Compose != "" {
		in.Move, in.Back, in.Finish = w.moveFromCompose(), w.backToCompose(), w.finishCompose()
	} else {
		in.Move, in.Back, in.Finish = w.moveInCluster(), w.backInCluster(), w.finishInCluster()
	}
	return in
}

func bullets(title string, items []string) string {
	if len(items) == 0 {
		return ""
	}
	return "\n" + title + "\n" + strings.Join(each(items, func(item string) []string { return []string{"  - " + terminal.Clean(item) + "\n"} }), "")
}

// String returns the notes and the numbered steps for a terminal. Each command has a line of its own,
// which starts with five spaces.
func (in Instructions) String() string {
	var text strings.Builder
	text.WriteString(bullets("WARNINGS:", in.Warnings) + bullets("Notes:", in.Notes))
	if len(in.Routine) > 0 {
		fmt.Fprintf(&text, "\nRoutine: %s\n", terminal.Clean(strings.Join(in.Routine, " ")))
	}
	for _, part := range []struct {
		title string
		steps List
	}{
		{"To move in, save these steps and run them. If a command fails, stop, fix the cause, and start again at step 1.", in.Move},
		{"To go back:", in.Back},
		{"To stay on Spawnery permanently:", in.Finish},
	} {
		fmt.Fprintf(&text, "\n%s\n", part.title)
		for i, step := range part.steps {
			fmt.Fprintf(&text, "%2d. %s\n", i+1, terminal.Clean(step.Text))
			for _, command := range step.Commands {
				fmt.Fprintf(&text, "     %s\n", terminal.Clean(command))
			}
		}
	}
	return strings.TrimPrefix(text.String(), "\n")
}
