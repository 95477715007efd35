// SPDX-License-Identifier: Apache-2.0

// Package imagesetup runs the set-up of itzg's image within a test's process, with the real agent and the imitation of
// the installer. It installs Paper, and puts MODS into the folder mods, as a server with both plugins and mods does.
package imagesetup

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"k8s.io/utils/clock"

	wrapper "github.com/spawnery/spawnery-operator/internal/agent/installer"
	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/testing/downloads"
	"github.com/spawnery/spawnery-operator/internal/testing/installer"
)

// Container is one start of the game's container, after the prepare container has run with Config.
type Container struct {
	prepare.Config

	// Variables are those of the pod. The image's defaults are added.
	Variables map[string]string
	// Services is the URL of a downloads.Services. If it is empty, the set-up installs nothing.
	Services string
	Log      io.Writer
}

// Run returns the variables with which the game starts.
func (c Container) Run(ctx context.Context) (map[string]string, error) {
	variables := map[string]string{"TYPE": "VANILLA", "VERSION": "LATEST", "MODRINTH_API_BASE_URL": c.Services}
	maps.Copy(variables, c.Variables)
	commands, err := prepare.BeginSetUp(ctx, c.with(variables))
	if err != nil {
		return nil, err
	}
	assign(variables, strings.ReplaceAll(commands, "export ", ""))
	variables["DECLARED_TYPE"] = variables["TYPE"]
	if c.Services != "" {
		if err := c.install(ctx, variables); err != nil {
			return nil, err
		}
	}
	return variables, prepare.FinishSetUp(ctx, c.with(variables))
}

// Load runs the set-up, and returns the releases of the server, its plugins and its mods.
func (c Container) Load(ctx context.Context) ([]downloads.Release, error) {
	variables, err := c.Run(ctx)
	if err != nil {
		return nil, err
	}
	return downloads.Load(c.Spec.DataDir, variables["SERVER"])
}

func (c Container) with(variables map[string]string) prepare.Config {
	cfg := c.Config
	cfg.Environment = nil
	for name, value := range variables {
		cfg.Environment = append(cfg.Environment, name+"="+value)
	}
	return cfg
}

// assign reads lines such as NAME="value", whose values have no quotes of their own.
func assign(variables map[string]string, lines string) {
	for line := range strings.Lines(lines) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		variables[name] = strings.Trim(value, `'"`)
	}
}

// install follows scripts/start-deployPaper and scripts/start-setupModpack of itzg/docker-minecraft-server 2026.12.2.
func (c Container) install(ctx context.Context, variables map[string]string) error {
	data := c.Spec.DataDir
	results := filepath.Join(data, ".paper.env")
	paper := []string{"install-paper", "--output-directory=" + data, "--results-file=" + results, "--project=paper", "--base-url=" + c.Services}
	if build := variables["PAPER_BUILD"]; build != "" {
		paper = append(paper, "--build="+build)
	}
	if err := c.call(ctx, variables, append(paper, "--version="+variables["VERSION"], "--channel=default")...); err != nil {
		return err
	}
	content, err := os.ReadFile(results)
	assign(variables, string(content))
	for _, list := range []string{"MODS", "PLUGINS"} {
		if entries, isSet := variables[list]; isSet && err == nil {
			err = c.call(ctx, variables, "mcopy", "--glob=*.jar", "--scope=var-list", "--to="+filepath.Join(data, strings.ToLower(list)), entries)
		}
	}
	if projects, isSet := variables["MODRINTH_PROJECTS"]; isSet && err == nil {
		err = c.call(ctx, variables, "modrinth", "--output-directory="+data, "--projects="+projects, "--game-version="+variables["VERSION"], "--loader=paper")
	}
	return err
}

func (c Container) call(ctx context.Context, variables map[string]string, arguments ...string) error {
	data, err := os.OpenRoot(c.Spec.DataDir)
	if err != nil {
		return err
	}
	defer func() { _ = data.Close() }()
	return wrapper.Wrapper{
		Data: data, Env: itzg.ParseEnv(c.with(variables).Environment), Install: c.Spec.Install, Out: c.Log, HTTP: http.DefaultClient, Clock: clock.RealClock{},
		Real: func(ctx context.Context, arguments []string) error {
			if code := (installer.Installer{Services: c.Services, Log: c.Log}).Run(ctx, arguments...); code != 0 {
				return fmt.Errorf("%s exits with code %d", arguments[0], code)
			}
			return nil
		},
	}.Call(ctx, arguments)
}
