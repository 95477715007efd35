// SPDX-License-Identifier: Apache-2.0

package compose

import (
	"context"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// The calls and the labels follow docker/compose f729794: the flags in cmd/compose, and their effects in pkg/compose.
const (
	projectLabel   = "com.docker.compose.project"
	serviceLabel   = "com.docker.compose.service"
	oneOffLabel    = "com.docker.compose.oneoff"
	directoryLabel = "com.docker.compose.project.working_dir"
)

// Program runs a program on this machine. Its stdin may be nil.
type Program func(ctx context.Context, words []string, stdin io.Reader, stdout io.Writer) error

// OnHost returns the Program that starts processes.
func OnHost(stderr io.Writer) Program {
	return func(ctx context.Context, words []string, stdin io.Reader, stdout io.Writer) error {
		command := exec.CommandContext(ctx, words[0], words[1:]...)
		// Status messages must not get into an archive or a Secret (stdinfo in cmd/compose/compose.go).
		command.Env = append(os.Environ(), "COMPOSE_STATUS_STDOUT=false")
		command.Stdin, command.Stdout, command.Stderr = stdin, stdout, stderr
		return command.Run()
	}
}

// Engine calls Docker, and shows each call.
type Engine struct {
	// Command is docker compose with the flags that select the project.
	Command []string
	Run     Program
	Note    func(string)
	// Log receives the output that is meant for people.
	Log io.Writer
}

// container holds the fields of docker inspect that a move reads.
type container struct {
	ID, Image string
	State     struct {
		Running   bool
		ExitCode  int32
		StartedAt string
	}
	Config struct {
		Image       string
		Env         []string
		Labels      map[string]string
		StopTimeout *int64
	}
	Mounts []mount
}

type mount struct {
	Type, Source, Destination string
	RW                        bool
}

func (e Engine) run(ctx context.Context, stdin io.Reader, stdout io.Writer, words ...string) error {
	e.Note("$ " + terminal.Shell(words...))
	return sequence.Wrapf(e.Run(ctx, words, stdin, stdout), "running %s", terminal.Shell(words...))
}

func (e Engine) compose(words ...string) []string { return slices.Concat(e.Command, words) }

func (e Engine) line(words ...string) string { return terminal.Shell(e.compose(words...)...) }

func (e Engine) output(ctx context.Context, words ...string) (string, error) {
	var text strings.Builder
	err := e.run(ctx, nil, &text, words...)
	return text.String(), err
}

// inspect also reads images, which have a Config too.
func (e Engine) inspect(ctx context.Context, kind string, ids ...string) ([]container, error) {
	text, err := e.output(ctx, append([]string{"docker", kind, "inspect"}, ids...)...)
	var found []container
	if err == nil {
		err = sequence.Wrapf(json.Unmarshal([]byte(text), &found), "reading the output of docker %s inspect", kind)
	}
	return found, err
}

// containers leaves out those of docker compose run.
func (e Engine) containers(ctx context.Context, services ...string) ([]container, error) {
	ids, err := e.output(ctx, e.compose(append([]string{"ps", "--quiet", "--all"}, services...)...)...)
	if err != nil || strings.TrimSpace(ids) == "" {
		return nil, err
	}
	found, err := e.inspect(ctx, "container", strings.Fields(ids)...)
	return slices.DeleteFunc(found, func(c container) bool { return c.Config.Labels[oneOffLabel] == "True" }), err
}

// namesake is a container of a service of the same name, in any project.
type namesake struct {
	project, directory string
	runs               bool
}

func (e Engine) namesakes(ctx context.Context, service string) ([]namesake, error) {
	const format = `{{.State}} {{.Label "` + projectLabel + `"}} {{.Label "` + directoryLabel + `"}}`
	text, err := e.output(ctx, "docker", "ps", "--all", "--filter", "label="+serviceLabel+"="+service, "--format", format)
	var found []namesake
	for line := range strings.Lines(text) {
		if fields := strings.SplitN(strings.TrimRight(line, "\r\n"), " ", 3); len(fields) == 3 {
			found = append(found, namesake{fields[1], fields[2], fields[0] != "exited" && fields[0] != "created" && fields[0] != "dead"})
		}
	}
	return found, err
}

// run identifies the last start. A container that has never started has the zero time.
func (c container) run() string {
	if strings.HasPrefix(c.State.StartedAt, "0001-") {
		return ""
	}
	return c.State.StartedAt
}

func (c container) variables() map[string]string {
	variables := map[string]string{}
	for _, entry := range c.Config.Env {
		if name, value, isSet := strings.Cut(entry, "="); isSet {
			variables[name] = value
		}
	}
	return variables
}

func (c container) mountAt(target string) (mount, bool) {
	at := slices.IndexFunc(c.Mounts, func(m mount) bool { return m.Destination == target })
	if at < 0 {
		return mount{}, false
	}
	return c.Mounts[at], true
}
