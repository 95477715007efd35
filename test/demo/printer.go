// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"

	"k8s.io/utils/clock"
)

// printer prints the demo's output. It never overwrites a line, so the output is also readable in a
// file.
type printer struct {
	out   io.Writer
	clock clock.PassiveClock

	start     time.Time
	stepStart time.Time
	title     string
	results   []stepResult
}

// stepResult is one row of the final summary.
type stepResult struct {
	title, summary string
	duration       time.Duration
}

func newPrinter(out io.Writer, clock clock.PassiveClock) *printer {
	return &printer{out: out, clock: clock, start: clock.Now()}
}

func (p *printer) line(text string) {
	_, _ = fmt.Fprintln(p.out, strings.TrimRight("     "+text, " "))
}

// block prints indented text, such as a program's output.
func (p *printer) block(text string) {
	for line := range strings.Lines(text) {
		p.line("  " + strings.TrimRight(line, "\n"))
	}
}

// command prints a shell command.
func (p *printer) command(args ...string) {
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = quote(arg)
	}
	p.line("$ " + strings.Join(words, " "))
}

var plainWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// quote quotes a word for a shell, if it contains special characters.
func quote(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

func (p *printer) beginStep(number, total int, title string) {
	p.stepStart, p.title = p.clock.Now(), title
	_, _ = fmt.Fprintf(p.out, "\n== %d/%d %s\n", number, total, title)
}

// progress prints a state change with the time since the step began.
func (p *printer) progress(state string) {
	p.line(fmt.Sprintf("%5.1f s  %s", p.clock.Since(p.stepStart).Seconds(), state))
}

func (p *printer) stepPassed(summary string) {
	duration := p.clock.Since(p.stepStart)
	p.results = append(p.results, stepResult{p.title, summary, duration})
	_, _ = fmt.Fprintf(p.out, "   ✓ %s (%.1f s)\n", summary, duration.Seconds())
}

func (p *printer) stepFailed(err error) {
	p.results = append(p.results, stepResult{p.title, "FAILED", p.clock.Since(p.stepStart)})
	_, _ = fmt.Fprintf(p.out, "   ✗ %v\n", err)
}

// printSummary prints the result and duration of each step.
func (p *printer) printSummary() {
	_, _ = fmt.Fprintln(p.out, "\n== Summary")
	for i, r := range p.results {
		_, _ = fmt.Fprintf(p.out, "  %2d  %-38s %6.1f s  %s\n", i+1, r.title, r.duration.Seconds(), r.summary)
	}
	_, _ = fmt.Fprintf(p.out, "      %-38s %6.1f s\n", "Total", p.clock.Since(p.start).Seconds())
}
