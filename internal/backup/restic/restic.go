// SPDX-License-Identifier: Apache-2.0

// Package restic runs the program restic, and explains its errors. It follows restic/restic v0.14.0,
// v0.18.1 and v0.20.0.
package restic

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

const (
	// exitTimeout is the time that an interrupted restic gets to remove its lock.
	exitTimeout = 10 * time.Second
	// keptLines is the number of lines of restic's error output that explain a failure.
	keptLines = 30
)

// Client runs restic on one repository.
type Client struct {
	// Environment holds the repository, its password and its credentials.
	Environment []string
	// Flags follow the arguments of each command.
	Flags []string
	// Patience limits how long restic may retry one request. Since 0.17, it would retry for 15 minutes.
	Patience time.Duration
	Clock    clock.PassiveClock
}

// Command is one run of restic.
type Command struct {
	Args []string
	// Dir is the working directory, and Input the standard input. Both are optional.
	Dir, Input string
	// OnLine receives each line of the output, and Output all of it. If both are nil, Run returns the output.
	OnLine func(line []byte)
	Output io.Writer
}

// With returns a client with an additional environment variable.
func (c Client) With(name, value string) Client {
	c.Environment = append(slices.Clone(c.Environment), name+"="+value)
	return c
}

// Run runs a command. Its error is an *Error, also if ctx has ended.
func (c Client) Run(ctx context.Context, command Command) ([]byte, error) {
	runCtx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	cmd := exec.CommandContext(runCtx, "restic", slices.Concat(command.Args, c.Flags)...)
	cmd.Env, cmd.Dir, cmd.Stdin = c.Environment, command.Dir, strings.NewReader(command.Input)
	// 0.14 removes its lock on SIGINT, but not on SIGTERM (cmd/restic/cleanup.go).
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = exitTimeout
	var output bytes.Buffer
	cmd.Stdout = cmp.Or[io.Writer](command.Output, &output)
	if command.OnLine != nil {
		cmd.Stdout = &lineWriter{handle: command.OnLine}
	}
	complaints := &errorOutput{client: c, giveUp: giveUp, failingSince: map[string]time.Time{}}
	cmd.Stderr = &lineWriter{handle: complaints.add}
	err := cmd.Run()
	if err == nil {
		return output.Bytes(), nil
	}
	if cmd.Process == nil && ctx.Err() == nil {
		return nil, &Error{Failure: job.ResticFailed, Detail: "restic cannot be started: " + err.Error()}
	}
	failure := explain(complaints.lines, err.Error(), newRedactor(c.Environment))
	failure.File = complaints.file
	exit, ok := errors.AsType[*exec.ExitError](err)
	// 0.18 also exits with this code if it cannot read the previous snapshot.
	failure.Incomplete = ok && exit.ExitCode() == exitIncomplete && failure.Failure != job.RepositoryDamaged
	if complaints.gaveUp && failure.Failure == job.ResticFailed {
		failure.Failure = job.RepositoryUnreachable
	}
	return nil, failure
}

// errorOutput collects restic's errors, and ends restic if its retries are hopeless.
type errorOutput struct {
	client Client
	giveUp func()
	gaveUp bool
	lines  []string
	file   string
	// failingSince has an entry for each request that restic is retrying.
	failingSince map[string]time.Time
}

// add reads a line. The wording of retries is in cmd/restic/global.go.
func (e *errorOutput) add(raw []byte) {
	e.file = cmp.Or(e.file, failedFile(raw))
	line := plainText(raw)
	if request, _, ok := strings.Cut(line, " operation successful after "); ok {
		delete(e.failingSince, request)
		e.lines = slices.DeleteFunc(e.lines, func(old string) bool { return strings.HasPrefix(old, request) })
		return
	}
	if e.gaveUp || line == "" {
		return
	}
	e.lines = append(e.lines[max(0, len(e.lines)-keptLines):], line)
	request, _, ok := strings.Cut(line, " returned error, retrying after ")
	if !ok {
		return
	}
	if _, known := e.failingSince[request]; !known {
		e.failingSince[request] = e.client.Clock.Now()
	}
	if isPermanent(line) || e.client.Clock.Since(e.failingSince[request]) >= e.client.Patience {
		e.gaveUp = true
		e.giveUp()
	}
}

// lineWriter passes each complete line to handle.
type lineWriter struct {
	handle func(line []byte)
	rest   []byte
}

func (w *lineWriter) Write(data []byte) (int, error) {
	w.rest = append(w.rest, data...)
	for {
		line, rest, found := bytes.Cut(w.rest, []byte("\n"))
		if !found {
			return len(data), nil
		}
		// restic erases the terminal's line even if there is no terminal.
		w.handle(bytes.TrimSpace(bytes.ReplaceAll(line, []byte("\x1b[2K"), nil)))
		w.rest = rest
	}
}
