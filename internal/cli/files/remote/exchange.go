// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spawnery/spawnery-operator/internal/base/remedy"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/files"
)

// exitTimeout is the time in which the program removes a half-written file after its input has ended.
const exitTimeout = 3 * time.Second

var (
	errInterrupted = errors.New("interrupted")
	// errEnded is what a stream returns after the program has failed or the connection is lost.
	errEnded = errors.New("the connection was closed")
)

// exchange runs the program for one request. If several things go wrong, it returns the first cause.
func (s *Session) exchange(ctx context.Context, request files.Request, talk func(files.Stream) error) error {
	stdin, toPod := io.Pipe()
	fromPod, stdout := io.Pipe()
	messages, stderr := io.Pipe()
	hangUp := func() { _, _ = toPod.Close(), stdout.CloseWithError(errEnded) }
	defer context.AfterFunc(ctx, hangUp)()
	running, cut := context.WithCancel(context.WithoutCancel(ctx))
	defer cut()
	go func() {
		err := s.Run(running, podexec.Process{
			Pod: s.pod, Container: s.container, Command: []string{"/agent", files.CommandServe}, Stdin: stdin, Stdout: drainingWriter{stdout}, Stderr: drainingWriter{stderr},
		})
		_ = stderr.CloseWithError(err)
	}()
	failure := make(chan error, 1)
	go func() { failure <- s.readMessages(messages, hangUp) }()

	stream := files.NewStream(fromPod, toPod)
	request.Place = s.Place
	err := stream.Send(request)
	if err == nil {
		err = talk(stream)
	}
	hangUp()
	defer time.AfterFunc(exitTimeout, func() { _ = stderr.Close() }).Stop()
	switch cause := <-failure; {
	case !errors.Is(err, errEnded) && !errors.Is(err, io.ErrClosedPipe):
		return err
	case errors.Is(ctx.Err(), context.Canceled):
		return errInterrupted
	default:
		return cmp.Or(cause, fmt.Errorf("pod %s: %w; try again", s.pod, errEnded))
	}
}

// readMessages passes the program's notes on until it has ended, and returns why it failed, or nil.
func (s *Session) readMessages(stderr io.ReadCloser, hangUp func()) error {
	defer stderr.Close()
	defer hangUp()
	var refusal error
	var complaint, lastNote string
	lines := bufio.NewScanner(stderr)
	for lines.Scan() {
		var message files.Message
		switch {
		case json.Unmarshal(lines.Bytes(), &message) != nil:
			complaint = cmp.Or(complaint, lines.Text())
		case message.Cause != "":
			refusal = remedy.Error{Cause: message.Cause, Remedy: message.Remedy}
			hangUp()
		case message.Error != "":
			refusal = errors.New(message.Error)
			hangUp()
		case message.Shortage != nil:
			s.shortage.Store(message.Shortage)
		case message.Note != lastNote:
			lastNote = message.Note
			s.Note(message.Note)
		}
	}
	if err := podexec.ExplainExit(lines.Err(), s.container, complaint); refusal == nil && err != nil {
		return fmt.Errorf("pod %s: %w", s.pod, err)
	}
	return refusal
}

// drainingWriter discards the pod's output after its pipe is closed. If it returned the error, the executor
// would stop reading that stream, which blocks the connection's other streams.
type drainingWriter struct{ out io.Writer }

func (w drainingWriter) Write(data []byte) (int, error) {
	_, _ = w.out.Write(data)
	return len(data), nil
}
