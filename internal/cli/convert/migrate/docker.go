// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"context"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// The calls follow docker/compose f729794: the flags in cmd/compose, and their effects in pkg/compose.

func (m *move) runProgram(ctx context.Context, words []string, stdin io.Reader, stdout io.Writer) error {
	command := exec.CommandContext(ctx, words[0], words[1:]...)
	// Status messages must not get into an archive or a Secret (stdinfo in cmd/compose/compose.go).
	command.Env = append(os.Environ(), "COMPOSE_STATUS_STDOUT=false")
	command.Stdin, command.Stdout, command.Stderr = stdin, stdout, m.errOut
	return command.Run()
}

func (m *move) docker(ctx context.Context, words []string, stdin io.Reader, stdout io.Writer) error {
	m.note("$ " + terminal.Shell(words...))
	return wrap(m.program(ctx, words, stdin, stdout), "running %s", terminal.Shell(words...))
}

func (m *move) compose(ctx context.Context, stdin io.Reader, stdout io.Writer, words ...string) error {
	return m.docker(ctx, slices.Concat(m.Compose, words), stdin, stdout)
}

func (m *move) composeLine(words ...string) string {
	return terminal.Shell(slices.Concat(m.Compose, words)...)
}

func (m *move) forOldServices(ctx context.Context, words ...string) error {
	return m.compose(ctx, nil, m.errOut, append(words, m.oldNames()...)...)
}

// containers returns IDs. Without --all, ps lists only the containers that run.
func (m *move) containers(ctx context.Context, words ...string) ([]string, error) {
	var ids strings.Builder
	err := m.compose(ctx, nil, &ids, append([]string{"ps", "--quiet"}, words...)...)
	return strings.Fields(ids.String()), err
}

// inOldGame runs a program in the container of the old game.
func (m *move) inOldGame(ctx context.Context, w *world, stdout io.Writer, words ...string) error {
	if m.Compose != nil {
		return m.compose(ctx, nil, stdout, append([]string{"exec", "-T", w.Old.Name}, words...)...)
	}
	err := m.exec(ctx, podexec.Process{Pod: w.oldPod.Name, Container: w.Old.Game().Name, Command: words, Stdout: stdout, Stderr: m.errOut})
	return wrap(err, "running %s in the pod %s", words[0], w.oldPod.Name)
}

// setRestart changes the policy always, with which a stopped container starts again when Docker does
// (docs.docker.com, "Start containers automatically"). Compose has no command for that.
func (m *move) setRestart(ctx context.Context, policy string) error {
	return each(m.Workloads(), func(old setup.Workload) error {
		if !slices.Contains(m.AlwaysRestarted, old.Name) {
			return nil
		}
		ids, err := m.containers(ctx, "--all", old.Name)
		if err != nil || len(ids) == 0 {
			return err
		}
		return m.docker(ctx, append([]string{"docker", "update", "--restart=" + policy}, ids...), nil, io.Discard)
	})
}

// stopContainers waits longer than Docker's ten seconds, which are too short for a large world.
func (m *move) stopContainers(ctx context.Context) error {
	if err := m.setRestart(ctx, "unless-stopped"); err != nil {
		return err
	}
	return m.forOldServices(ctx, "stop", "--timeout", "300")
}

// startContainers also creates those that are gone, which start passes over (startService in pkg/compose).
func (m *move) startContainers(ctx context.Context) error {
	if err := m.setRestart(ctx, "always"); err != nil {
		return err
	}
	ids, err := m.containers(ctx, append([]string{"--all"}, m.oldNames()...)...)
	if err == nil && len(ids) < len(m.oldNames()) {
		err = m.forOldServices(ctx, "create", "--no-recreate")
	}
	if err != nil {
		return err
	}
	return m.forOldServices(ctx, "start")
}

// removeContainers keeps the volumes, because it does not pass --volumes.
func (m *move) removeContainers(ctx context.Context) error {
	if err := m.stopContainers(ctx); err != nil {
		return err
	}
	return m.forOldServices(ctx, "rm", "--force")
}
