// SPDX-License-Identifier: Apache-2.0

package console

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/logs"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// console runs one command after another on a server. Each command is a pods/exec request of its own,
// so the console survives a restart of the server, and the API server can audit every command.
type console struct {
	games

	server string
}

// NewCommand returns the command console.
func NewCommand(connection *cluster.Connection) *cobra.Command {
	var session console
	cmd := &cobra.Command{
		Use:   "console SERVER",
		Short: "Open the console of a server",
		Long: `Type game commands at a prompt, while the server's log appears above it. The arrow keys
edit the line and recall earlier commands. Ctrl-D or Ctrl-C closes the console, and the
server keeps running. The game needs RCON, which itzg's image turns on by default.

If the input or the output is not a terminal, the command runs one line after another,
prints only the answers, and stops at the first line that gets no answer. It skips empty
lines and lines that start with #.`,
		Example: `  # Open a console.
  kubectl spawnery console survival-0

  # Run the commands in a file.
  kubectl spawnery console survival-0 < commands.txt`,
		Args:              cluster.Arguments("SERVER"),
		ValidArgsFunction: connection.CompleteNames(0, cluster.Server),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := session.connect(connection)
			if err != nil {
				return err
			}
			server, err := c.Find(cmd.Context(), args[0], cluster.Server)
			if err != nil {
				return err
			}
			if _, err := findGames(cmd.Context(), c, server); err != nil {
				return err
			}
			session.server = server.GetName()
			in, _ := cmd.InOrStdin().(*os.File)
			out, _ := cmd.OutOrStdout().(*os.File)
			if terminal.IsTerminal(cmd.InOrStdin()) && terminal.IsTerminal(cmd.OutOrStdout()) {
				return session.runOnTerminal(cmd.Context(), in, out, logs.NewSource(c, server))
			}
			return session.runScript(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout())
		},
	}
	session.addFlag(cmd)
	return cmd
}

// runOnTerminal runs the interactive console, and restores the terminal afterwards.
func (c *console) runOnTerminal(ctx context.Context, in, out *os.File, source logs.Source) error {
	before, err := term.MakeRaw(int(in.Fd()))
	if err != nil {
		return fmt.Errorf("preparing the terminal: %w", err)
	}
	defer func() { _ = term.Restore(int(in.Fd()), before) }()
	c.interact(ctx, device{
		Reader: in, Writer: out, colours: terminal.ColoursFor(out),
		size: func() (int, int, error) { return term.GetSize(int(out.Fd())) },
	}, source)
	return nil
}

// runScript runs each line of the input, and prints the answers.
func (c *console) runScript(ctx context.Context, in io.Reader, out io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	scanner := bufio.NewScanner(transform.NewReader(in, unicode.BOMOverride(transform.Nop)))
	lines := readLines(ctx, func() (string, bool) {
		more := scanner.Scan()
		return scanner.Text(), more
	})
	for number := 1; ; number++ {
		text, more := receive(ctx, lines)
		switch {
		case ctx.Err() != nil:
			return fmt.Errorf("interrupted before line %d", number)
		case !more && scanner.Err() != nil:
			return fmt.Errorf("reading line %d: %w", number, scanner.Err())
		case !more:
			return nil
		}
		answer, err := c.runLine(ctx, text)
		if err == nil {
			_, err = io.WriteString(out, line(answer))
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", number, err)
		}
	}
}

// runLine runs a line unless it is empty or a comment.
func (c *console) runLine(ctx context.Context, text string) (string, error) {
	if text = strings.TrimSpace(text); text == "" || strings.HasPrefix(text, "#") {
		return "", nil
	}
	command, err := parseCommand(text)
	if err != nil {
		return "", err
	}
	return c.ask(ctx, c.server, command)
}

// typeAhead is the number of lines that are read while a command runs.
const typeAhead = 1024

// readLines calls read in a goroutine, because a read from standard input cannot be cancelled. It
// closes the channel at the end of the input.
func readLines(ctx context.Context, read func() (string, bool)) <-chan string {
	lines := make(chan string, typeAhead)
	go func() {
		defer close(lines)
		for text, more := read(); more; text, more = read() {
			select {
			case lines <- text:
			case <-ctx.Done():
				return
			}
		}
	}()
	return lines
}

// receive returns the next line. It returns false at the end of the input, and after ctx has ended.
func receive(ctx context.Context, lines <-chan string) (string, bool) {
	select {
	case text, more := <-lines:
		return text, more && ctx.Err() == nil
	case <-ctx.Done():
		return "", false
	}
}
