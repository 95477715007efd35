// SPDX-License-Identifier: Apache-2.0

package files

import (
	"context"
	"io"
	"os"
	"sync"

	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
)

// event is a kind of moment at which a fault can strike the file server.
type event string

const (
	onRead   event = "read"
	onAnswer event = "answer"
	// onFlush lies before and after each step of a swap.
	onFlush event = "flush"
)

// fault ends a command's connections after a number of events. The zero value of on means never.
type fault struct {
	h     *harness
	on    event
	after int
	// kills also takes back all that the server does afterwards, such as cleaning up.
	kills bool

	running  sync.RWMutex
	mu       sync.Mutex
	struck   bool
	snapshot string
	err      error
}

// hasStruck counts an event.
func (f *fault) hasStruck(e event) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if e == f.on && !f.struck {
		f.after--
		if f.struck = f.after < 0; f.struck && f.kills {
			f.snapshot = f.h.claim + "-killed"
			f.err = os.CopyFS(f.snapshot, os.DirFS(f.h.claim))
		}
	}
	return f.struck
}

func (f *fault) exec(ctx context.Context, process podexec.Process) error {
	f.running.RLock()
	defer f.running.RUnlock()
	conn := faultyConn{f, process.Stdin, process.Stdout}
	process.Stdin, process.Stdout = conn, conn
	//nolint:contextcheck // flushCounter wraps ctx.
	return f.h.exec(flushCounter{context.WithoutCancel(ctx), f}, process)
}

// end waits for the server, and leaves the claim as the fault has left it.
func (f *fault) end() {
	f.running.Lock()
	defer f.running.Unlock()
	if f.snapshot != "" {
		f.h.must(f.err, os.RemoveAll(f.h.claim), os.Rename(f.snapshot, f.h.claim))
	}
}

type faultyConn struct {
	*fault

	in  io.Reader
	out io.Writer
}

func (c faultyConn) Read(data []byte) (int, error) {
	if c.hasStruck(onRead) {
		return 0, io.EOF
	}
	return c.in.Read(data[:min(len(data), 700)])
}

func (c faultyConn) Write(data []byte) (int, error) {
	if !c.hasStruck(onAnswer) {
		return c.out.Write(data)
	}
	if pipe, ok := c.in.(io.Closer); ok {
		_ = pipe.Close()
	}
	return 0, io.ErrClosedPipe
}

// flushCounter sees each volume.Sync, because that waits for its context.
type flushCounter struct {
	context.Context

	fault *fault
}

func (c flushCounter) Done() <-chan struct{} {
	c.fault.hasStruck(onFlush)
	return nil
}
