// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"sync"
	"time"

	"k8s.io/utils/clock"
)

// maxSilence is how long a step may print nothing before the demo reports that it is still running.
const maxSilence = 15 * time.Second

// printer prints the demo's output. It never overwrites a line, so the output is also readable in a
// file.
type printer struct {
	out   io.Writer
	clock clock.PassiveClock

	start     time.Time
	stepStart time.Time
	title     string
	results   []stepResult

	// mu guards out and lastOutput, because reportSilence runs concurrently with a step.
	mu         sync.Mutex
	lastOutput time.Time
}

// stepResult is one row of the final summary.
type stepResult struct {
	title, summary string
	duration       time.Duration
}

func newPrinter(out io.Writer, clock clock.PassiveClock) *printer {
	return &printer{out: out, clock: clock, start: clock.Now()}
}

func (p *printer) printf(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastOutput = p.clock.Now()
	_, _ = fmt.Fprintf(p.out, format, args...)
}

// reportSilence prints a line if nothing was printed for maxSilence.
func (p *printer) reportSilence() {
	p.mu.Lock()
	silence := p.clock.Since(p.lastOutput)
	p.mu.Unlock()
	if silence >= maxSilence {
		p.progress("still waiting")
	}
}

func (p *printer) line(text string) {
	p.printf("%s\n", strings.TrimRight("     "+text, " "))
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
	p.printf("\n== %d/%d %s\n", number, total, title)
}

// progress prints a state change with the time since the step began.
func (p *printer) progress(state string) {
	p.line(fmt.Sprintf("%5.1f s  %s", p.clock.Since(p.stepStart).Seconds(), state))
}

func (p *printer) stepPassed(summary string) {
	duration := p.clock.Since(p.stepStart)
	p.results = append(p.results, stepResult{p.title, summary, duration})
	p.printf("   ✓ %s (%.1f s)\n", summary, duration.Seconds())
}

func (p *printer) stepFailed(err error) {
	p.results = append(p.results, stepResult{p.title, "FAILED", p.clock.Since(p.stepStart)})
	p.printf("   ✗ %v\n", err)
}

// printSummary prints the result and duration of each step.
func (p *printer) printSummary() {
	p.printf("\n== Summary\n")
	for i, r := range p.results {
		p.printf("  %2d  %-38s %6.1f s  %s\n", i+1, r.title, r.duration.Seconds(), r.summary)
	}
	p.printf("      %-38s %6.1f s\n", "Total", p.clock.Since(p.start).Seconds())
}
