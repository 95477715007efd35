// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/minecraft/management"
	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
	"github.com/spawnery/spawnery-operator/internal/testing/poll"
)

// runningProgram is a started Program.
type runningProgram struct {
	log     *lockedLog
	console *io.PipeWriter
	ended   chan error
	stop    context.CancelFunc
}

func runProgram(t *testing.T, directory string) *runningProgram {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	reader, writer := io.Pipe()
	r := &runningProgram{log: &lockedLog{}, console: writer, ended: make(chan error, 1), stop: cancel}
	t.Cleanup(func() {
		cancel()
		_ = writer.Close()
	})
	program := Program{Directory: directory, Getenv: emptyEnv, Name: "survival-0", Console: reader, Log: r.log}
	go func() { r.ended <- program.Run(ctx) }()
	return r
}

func TestProgramReturnsStartupErrors(t *testing.T) {
	if err := <-runProgram(t, t.TempDir()).ended; !errors.Is(err, ErrEULA) {
		t.Fatalf("Run() without an accepted EULA = %v, want ErrEULA", err)
	}
	directory := dataDirectory(t, map[string]string{eulaFile: "eula=true", propertiesFile: "management-server-enabled=true\nmanagement-server-secret=short"})
	if err := <-runProgram(t, directory).ended; err == nil {
		t.Fatal("Run() accepted a five-character secret, want an error")
	}
}

func TestProgramSavesWorldOnEveryKindOfStop(t *testing.T) {
	if testing.Short() {
		t.Skip("the test waits for real timeouts")
	}
	host := loopback.IP()
	directory := dataDirectory(t, map[string]string{eulaFile: "eula=true", propertiesFile: fmt.Sprintf(
		"server-ip=%[1]s\nserver-port=25565\nonline-mode=false\nwhite-list=false\nmanagement-server-enabled=true\nmanagement-server-host=%[1]s\n"+
			"management-server-port=25585\nmanagement-server-tls-enabled=false\nmanagement-server-secret=%[2]s\n", host, testSecret)})
	stops := []func(*runningProgram) error{
		func(r *runningProgram) error { r.stop(); return nil },
		func(r *runningProgram) error { _, err := io.WriteString(r.console, "stop\n"); return err },
		func(*runningProgram) error {
			client, err := management.Dial(testContext(t), net.JoinHostPort(host, "25585"), testSecret, nil)
			if err != nil {
				return err
			}
			return errors.Join(client.Stop(testContext(t)), client.Close())
		},
	}
	for i, stop := range stops {
		r := runProgram(t, directory)
		poll.Until(t, "startup", func() bool { return strings.Contains(r.log.String(), "Done (") })
		b := joinBot(t, BotSettings{Address: net.JoinHostPort(host, "25565"), Name: "player"})
		waitForServer(t, b, "survival-0")
		want := fmt.Sprintf("This world has seen %d joins", i+1)
		if _, err := b.WaitLine(testContext(t), func(line string) bool { return line == want }); err != nil {
			t.Fatal(err)
		}
		if err := stop(r); err != nil {
			t.Fatal(err)
		}
		if err := <-r.ended; err != nil {
			t.Fatal(err)
		}
	}
}
