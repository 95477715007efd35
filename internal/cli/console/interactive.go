// SPDX-License-Identifier: Apache-2.0

package console

import (
	"context"
	"errors"
	"io"
	"regexp"
	"slices"
	"sync"

	"golang.org/x/term"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/logs"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// recentLines is the number of old log lines that a new console shows.
	recentLines = 20
	ctrlC       = 3
)

// connectionNotice matches the two lines that the game logs for each RCON connection from loopback.
// It starts at the log's own prefix, so that a player cannot hide a chat message by quoting them.
var connectionNotice = regexp.MustCompile(`^(\[[^\]]*\] ?)+: Thread RCON Client /127\.0\.0\.1 (started|shutting down)$`)

// device is a terminal in raw mode.
type device struct {
	io.Reader
	io.Writer

	colours terminal.Colours
	size    func() (int, int, error)
	// interrupt is called for Ctrl-C, which sends no signal in raw mode.
	interrupt func()
}

func (d device) Read(keys []byte) (int, error) {
	n, err := d.Reader.Read(keys)
	if slices.Contains(keys[:n], ctrlC) {
		d.interrupt()
	}
	return n, err
}

// interact shows the prompt and the log. Ctrl-D ends it after the commands that were typed before,
// and Ctrl-C at once.
func (c *console) interact(ctx context.Context, screen device, source logs.Source) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	screen.interrupt = cancel
	editor := term.NewTerminal(screen, screen.colours.Bold(c.server+">")+" ")
	// Only Unix signals a new size, so the size is read for each line instead.
	resize := func() {
		if width, height, err := screen.size(); err == nil && width > 0 {
			_ = editor.SetSize(width, height)
		}
	}
	show := func(text string) {
		resize()
		// If the terminal is gone, the next read fails and ends the console.
		_, _ = io.WriteString(editor, text+"\n")
	}
	show("This is the console of " + c.server + ". Ctrl-D closes the console, and the server keeps running.")
	var following sync.WaitGroup
	following.Go(func() {
		followLog(ctx, source, show, func(note string) { show(screen.colours.Yellow(note)) })
	})
	lines := readLines(ctx, func() (string, bool) {
		resize()
		text, err := editor.ReadLine()
		return text, err == nil || errors.Is(err, term.ErrPasteIndicator)
	})
	for text, more := receive(ctx, lines); more; text, more = receive(ctx, lines) {
		if answer, err := c.runLine(ctx, text); err != nil {
			show(screen.colours.Red("error: " + err.Error()))
		} else if answer != "" {
			show(answer)
		}
	}
	cancel()
	following.Wait()
	_, _ = io.WriteString(screen, "\r\n")
}

// followLog shows the game's log until ctx ends. Commands also work without it.
func followLog(ctx context.Context, source logs.Source, show, warn func(string)) {
	reader := logs.Reader{
		Source: source, MaxPods: 1, Note: warn,
		Options: corev1.PodLogOptions{Container: naming.ContainerServer, Follow: true, TailLines: new(int64(recentLines))},
		Print: func(logged logs.Line) {
			if !connectionNotice.MatchString(logged.Text) {
				show(logged.Text)
			}
		},
	}
	if err := reader.Run(ctx); err != nil && ctx.Err() == nil {
		warn("The log is not shown: " + terminal.Clean(err.Error()))
	}
}
