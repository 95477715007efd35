// SPDX-License-Identifier: Apache-2.0

package terminal

import (
	"os"

	"golang.org/x/term"
)

// IsTerminal reports whether an input or output stream is a terminal.
func IsTerminal(stream any) bool {
	file, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// Colours colours text. The zero value leaves text unchanged.
type Colours struct {
	enabled bool
}

// ColoursFor returns the colours for an output stream. They are on only if the stream is a terminal
// and NO_COLOR is unset.
func ColoursFor(stream any) Colours {
	return Colours{enabled: IsTerminal(stream) && os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb"}
}

// Red marks a problem.
func (c Colours) Red(text string) string { return c.paint("31", text) }

// Green marks a success.
func (c Colours) Green(text string) string { return c.paint("32", text) }

// Yellow marks a warning or a wait.
func (c Colours) Yellow(text string) string { return c.paint("33", text) }

// Bold marks a name or a title.
func (c Colours) Bold(text string) string { return c.paint("1", text) }

func (c Colours) paint(code, text string) string {
	if !c.enabled {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}
