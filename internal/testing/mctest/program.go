// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"bufio"
	"context"
	"io"
	"time"
)

// Program runs a Server as a separate process. It has no Spawnery-specific configuration and reads
// the same settings as a real server.
type Program struct {
	Directory string              // the working directory
	Getenv    func(string) string // the environment
	Name      string              // the host name, shown in the welcome line
	Console   io.Reader           // commands, one per line
	Log       io.Writer

	// FlushDelay is the duration of a save when the world has changed. It simulates a large world
	// on a slow disk.
	FlushDelay time.Duration
}

// programStartup simulates the startup time of a real server.
const programStartup = time.Second

// Run runs the server until ctx is done or a stop command arrives, and then saves the world. It
// returns an error for settings that would prevent a real server from starting. For ErrEULA, a real
// server exits with code 0.
func (p Program) Run(ctx context.Context) error {
	settings, err := ReadSettings(p.Directory, p.Getenv)
	if err != nil {
		return err
	}
	settings.Name, settings.Log, settings.StartupDelay = p.Name, p.Log, programStartup
	settings.FlushDelay, settings.AutosaveInterval = p.FlushDelay, time.Second
	server, err := Start(ctx, settings)
	if err != nil {
		return err
	}
	go func() {
		lines := bufio.NewScanner(p.Console)
		for lines.Scan() {
			server.Console(lines.Text())
		}
	}()
	<-server.Done()
	return server.Err()
}
