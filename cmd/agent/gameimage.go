// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/agent/installer"
	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// requestTimeout is that of the installer.
const requestTimeout = 30 * time.Second

// runInGameImage runs a command of the binary that prepare has installed, and returns the exit code.
func runInGameImage(command string, arguments []string) int {
	log := funcr.NewJSON(func(line string) { fmt.Fprintln(os.Stderr, line) }, funcr.Options{LogTimestamp: true}).WithName("spawnery")
	ctx, stop := signal.NotifyContext(logr.NewContext(context.Background(), log), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	cfg, err := readInstalledConfig()
	if err == nil {
		err = runWith(ctx, cfg, command, arguments)
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		// The installer has printed the cause.
		return max(1, exit.ExitCode())
	}
	if err == nil {
		return 0
	}
	log.Error(err, "command failed")
	code, message := prepare.TerminationOf(err)
	if command == installer.Runner || command == serverspec.ImageCommand {
		// A failed write is ignored, because the error is also logged.
		_ = os.WriteFile(serverspec.TerminationLog, []byte(message), 0o644)
	}
	return code
}

func readInstalledConfig() (prepare.Config, error) {
	program, err := os.Executable()
	if err != nil {
		return prepare.Config{}, fmt.Errorf("finding the agent's directory: %w", err)
	}
	cfg := prepare.Config{ProgramDir: filepath.Dir(program), Environment: os.Environ()}
	document, err := os.ReadFile(filepath.Join(cfg.ProgramDir, prepare.SpecFile))
	if err == nil {
		err = json.Unmarshal(document, &cfg.Spec)
	}
	if err != nil {
		return cfg, fmt.Errorf("reading what the prepare container has left: %w", err)
	}
	return cfg, nil
}

func runWith(ctx context.Context, cfg prepare.Config, command string, arguments []string) error {
	// The image's own programs come after the agent in PATH, and the game needs only those.
	others := slices.DeleteFunc(filepath.SplitList(os.Getenv("PATH")), func(directory string) bool { return directory == cfg.ProgramDir })
	if err := os.Setenv("PATH", strings.Join(others, ":")); err != nil {
		return err
	}
	switch command {
	case serverspec.ImageCommand:
		syscall.Umask(groupWritable)
		return prepare.CheckImage(ctx, cfg, prepare.ImageID(os.DirFS("/")))
	case prepare.VariablesCommand:
		variables, err := prepare.BeginSetUp(ctx, cfg)
		if err == nil {
			fmt.Printf("%sexport PATH=%s:$PATH\n", variables, itzg.Quote(cfg.ProgramDir))
		}
		return err
	case installer.Runner:
		return execRunner(ctx, cfg, arguments)
	}
	return install(ctx, cfg, arguments)
}

// execRunner returns only with an error.
func execRunner(ctx context.Context, cfg prepare.Config, arguments []string) error {
	runner, err := exec.LookPath(installer.Runner)
	if err != nil {
		return err
	}
	// A signal that has arrived meanwhile would be lost.
	if err := prepare.FinishSetUp(ctx, cfg); err != nil || ctx.Err() != nil {
		return errors.Join(err, ctx.Err())
	}
	return syscall.Exec(runner, append([]string{installer.Runner}, arguments...), os.Environ())
}

func install(ctx context.Context, cfg prepare.Config, arguments []string) error {
	data, err := os.OpenRoot(cfg.Spec.DataDir)
	if err != nil {
		return fmt.Errorf("opening the data directory: %w", err)
	}
	defer func() { _ = data.Close() }()
	return installer.Wrapper{
		Data: data, Env: itzg.ParseEnv(cfg.Environment), Install: cfg.Spec.Install, Out: os.Stdout,
		HTTP: &http.Client{Timeout: requestTimeout}, Clock: clock.RealClock{},
		Real: func(ctx context.Context, arguments []string) error {
			program := exec.CommandContext(ctx, installer.Program, arguments...)
			program.Stdin, program.Stdout, program.Stderr = os.Stdin, os.Stdout, os.Stderr
			return program.Run()
		},
	}.Call(ctx, arguments)
}
