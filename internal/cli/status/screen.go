// SPDX-License-Identifier: Apache-2.0

package status

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/term"

	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// clearScreen moves the cursor to the top left and erases everything after it (ECMA-48, CUP and ED).
const clearScreen = "\x1b[H\x1b[J"

var colourCode = regexp.MustCompile(`\x1b\[\d+m`)

// screen is the output of --watch. It redraws a terminal, and appends to anything else.
type screen struct {
	out, notes io.Writer
	format     terminal.Format
	colours    terminal.Colours
	// size returns the columns and rows of the terminal. It is nil if the screen appends.
	size func() (int, int, error)

	last   string
	broken bool
}

func newScreen(out, notes io.Writer, format terminal.Format) *screen {
	s := &screen{out: out, notes: notes, format: format, colours: terminal.ColoursFor(out)}
	if file, ok := out.(*os.File); ok && terminal.IsTerminal(out) && format == "" && os.Getenv("TERM") != "dumb" {
		s.size = func() (int, int, error) { return term.GetSize(int(file.Fd())) }
	}
	return s
}

// show prints the text if it has changed. failure is the error of a broken watch, or nil.
func (s *screen) show(text string, failure error) error {
	var warning string
	if failure != nil {
		warning = "The watch is broken, so the status may be out of date. Retrying after an error: " + terminal.Clean(failure.Error())
	}
	if s.size != nil {
		return s.redraw(text, warning)
	}
	if broken := failure != nil; broken != s.broken {
		s.broken = broken
		if !broken {
			warning = "The watch has resumed."
		}
		_, _ = fmt.Fprintln(s.notes, warning)
	}
	return s.write(s.separator(), text)
}

func (s *screen) separator() string {
	switch s.format {
	case terminal.JSON:
		return ""
	case terminal.YAML:
		return "---\n"
	}
	return "--- " + model.FormatTime(time.Now()) + "\n"
}

func (s *screen) redraw(text, warning string) error {
	if warning != "" {
		text = s.colours.Red(warning) + "\n\n" + text
	}
	if columns, rows, err := s.size(); err == nil && columns > 0 && rows > 0 {
		text = fit(text, columns, rows)
	}
	return s.write(clearScreen, text)
}

func (s *screen) write(prefix, text string) error {
	if text == s.last {
		return nil
	}
	s.last = text
	_, err := io.WriteString(s.out, prefix+text)
	return err
}

// fit cuts off the end of a text that would scroll the problems out of the terminal.
func fit(text string, columns, rows int) string {
	const note = "The rest does not fit. Name a GROUP to see only that group.\n"
	// The cursor needs a row of its own.
	free := rows - 1
	if height(text, columns) <= free {
		return text
	}
	free -= height(note, columns)
	var kept strings.Builder
	for line := range strings.Lines(text) {
		if free -= height(line, columns); free < 0 {
			break
		}
		kept.WriteString(line)
	}
	return kept.String() + note
}

// height returns the number of rows that a text takes when its long lines wrap.
func height(text string, columns int) int {
	rows := 0
	for line := range strings.Lines(colourCode.ReplaceAllString(text, "")) {
		width := utf8.RuneCountInString(strings.TrimSuffix(line, "\n"))
		rows += max(1, (width+columns-1)/columns)
	}
	return rows
}
