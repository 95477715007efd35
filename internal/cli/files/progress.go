// SPDX-License-Identifier: Apache-2.0

package files

import (
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/files"
)

// The times between two reports of progress, in a terminal and in a log.
const (
	terminalInterval = 200 * time.Millisecond
	logInterval      = 5 * time.Second
)

// progress reports how many bytes were written to it.
type progress struct {
	in          *invocation
	done, total int64
	interval    time.Duration
	ending      string
	shown       time.Time
}

func (in *invocation) newProgress(total int64) *progress {
	if terminal.IsTerminal(in.cmd.ErrOrStderr()) {
		return &progress{in: in, total: total, interval: terminalInterval, shown: time.Now()}
	}
	return &progress{in: in, total: total, interval: logInterval, ending: "\n", shown: time.Now()}
}

func (p *progress) Write(data []byte) (int, error) {
	// A tar stream is a little longer than its files.
	p.done = min(p.done+int64(len(data)), p.total)
	if time.Since(p.shown) >= p.interval {
		p.shown = time.Now()
		percent := int(100 * p.done / max(1, p.total))
		p.in.printStatus(fmt.Sprintf("[%-20s] %s of %s (%d%%)%s", strings.Repeat("=", percent/5), size(p.done), size(p.total), percent, p.ending))
	}
	return len(data), nil
}

func (p *progress) end() { p.in.printStatus("") }

func size(bytes int64) string { return humanize.IBytes(uint64(max(0, bytes))) }

// amount returns a phrase such as "3 files (1.2 MiB)".
func amount(entry files.Entry) string {
	return fmt.Sprintf("%s (%s)", english.Plural(int(entry.Files), "file", ""), size(entry.Size))
}
