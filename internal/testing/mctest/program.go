// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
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

	// Paper turns the Paper profile on, unless it is nil.
	Paper Durations
	// Signals makes the program call Server.Terminate.
	Signals <-chan os.Signal
}

// programStartup simulates the startup time of a real server.
const programStartup = time.Second

// Run runs the server until ctx is done or a stop command arrives, and then saves the world. It
// returns an error for settings that would prevent a real server from starting. For ErrEULA, a real
// server exits with code 0.
func (p Program) Run(ctx context.Context) error {
	if p.Paper != nil {
		if err := p.install(ctx); err != nil {
			return err
		}
	}
	settings, err := ReadSettings(p.Directory, p.Getenv)
	if err != nil {
		return err
	}
	settings.Name, settings.Log, settings.Version = p.Name, p.Log, protocol.FindVersion(p.Getenv("VERSION"))
	settings.FlushDelay, settings.AutosaveInterval = p.FlushDelay, time.Second
	if p.Paper == nil {
		settings.StartupDelay = programStartup
	} else {
		// The default is that of the image's scripts/start-finalExec.
		seconds, _ := strconv.Atoi(cmp.Or(p.Getenv("STOP_DURATION"), "60"))
		settings.Paper = &Paper{Durations: p.Paper, StopDuration: time.Duration(seconds) * time.Second, installed: true}
	}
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
	for {
		select {
		case <-p.Signals:
			server.Terminate()
		case <-server.Done():
			return server.Err()
		}
	}
}

// install is PhaseInstalling. It precedes the Server, because it changes the settings.
func (p Program) install(ctx context.Context) error {
	_, _ = fmt.Fprintln(p.Log, installationBegins)
	if err := waiting.Sleep(ctx, clock.RealClock{}, p.Paper[PhaseInstalling]); err != nil {
		return err
	}
	if err := p.configureRCON(); err != nil {
		return err
	}
	for len(p.Signals) > 0 {
		<-p.Signals
	}
	_, _ = fmt.Fprintln(p.Log, installationEnds)
	return nil
}

// configureRCON turns RCON on, with a new password at each start (image, scripts/start-configuration
// and files/property-definitions.json).
func (p Program) configureRCON() error {
	props, err := readProperties(filepath.Join(p.Directory, propertiesFile))
	if err != nil {
		return err
	}
	_, _, _ = props.Set("enable-rcon", strings.ToLower(cmp.Or(p.Getenv("ENABLE_RCON"), "true")))
	_, _, _ = props.Set("rcon.port", cmp.Or(p.Getenv("RCON_PORT"), "25575"))
	_, _, _ = props.Set("rcon.password", cmp.Or(p.Getenv("RCON_PASSWORD"), rand.Text()))
	return props.store()
}
