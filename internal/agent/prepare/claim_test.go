// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
	"github.com/spawnery/spawnery-operator/internal/testing/imagesetup"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

const (
	itzgImage = "docker.io/itzg/minecraft-server:2026.8.1-java25"
	region    = "world/region/r.0.0.mca"
	mebibyte  = 1 << 20
	day       = 24 * time.Hour
)

// variables is the spec.env of a group.
type variables = map[string]string

// claim is a persistent world on which pods start one after the other.
type claim struct {
	t *testing.T
	prepare.Config

	// env is in the spec, and only the game's container sees hidden.
	env, hidden variables
	saves       int
}

// newClaim returns a claim whose world 1.21.4 has played with some variables.
func newClaim(t *testing.T, env variables) *claim {
	t.Helper()
	return newEmptyClaim(t).edit(env).mustStart().play("1.21.4", "first terrain")
}

func newEmptyClaim(t *testing.T) *claim {
	t.Helper()
	c := &claim{t: t, Config: newConfig(t)}
	c.Spec.Ordinal, c.Spec.Software.Image = new(int32(0)), itzgImage
	c.Spec.Safeguard = serverspec.Safeguard{Serial: time.Now().Unix(), Guardians: "first", WatchedSince: 1}
	return c
}

// edit changes variables as the manager passes them on. An empty value removes one.
func (c *claim) edit(changes variables) *claim {
	c.env = maps.Clone(c.env)
	if c.env == nil {
		c.env = variables{}
	}
	maps.Copy(c.env, changes)
	maps.DeleteFunc(c.env, func(_, value string) bool { return value == "" })
	env, software := itzg.Env{}, variables{}
	for name, value := range c.env {
		if env[name] = (itzg.Value{Text: value}); itzg.ChoosesSoftware(name) {
			software[name] = value
		}
	}
	c.Spec.Software.Variables, c.Spec.Software.Version = software, protocol.FindVersion(software["VERSION"])
	c.Spec.Itzg, c.Spec.Safeguard.Mods = itzg.Container{Image: c.Spec.Software.Image, Env: env}.Setup(), serverspec.ModsOf(env)
	return c
}

// start runs the prepare container of a new pod.
func (c *claim) start() error {
	c.Spec.Safeguard.Serial++
	return prepare.Run(c.t.Context(), c.Config)
}

func (c *claim) mustStart() *claim {
	c.t.Helper()
	if err := c.start(); err != nil {
		c.t.Fatal(err)
	}
	return c
}

func (c *claim) expectHold(want preflight.HoldCause) preflight.Hold {
	c.t.Helper()
	err := c.start()
	hold, _ := errors.AsType[preflight.Hold](err)
	if hold.Cause != want {
		c.t.Fatalf("the start ends with %v, want the hold %s", err, want)
	}
	return hold
}

func (c *claim) path(name string) string { return filepath.Join(c.Spec.DataDir, name) }

// convert changes the world in place, as a game does.
func (c *claim) convert(version, terrain string) *claim {
	c.t.Helper()
	filetree.Tree{"world/level.dat": filetree.Level(version), region: terrain}.Write(c.t, c.Spec.DataDir)
	// The clock of a file system is coarse, so each save gets a time of its own.
	c.saves++
	must(c.t, os.Chtimes(c.path(region), time.Time{}, time.Unix(int64(c.saves), 0)))
	return c
}

// play is convert for a game that becomes Ready.
func (c *claim) play(version, terrain string) *claim {
	c.t.Helper()
	c.Spec.Safeguard.LastReady = c.Spec.Safeguard.Serial
	must(c.t, worldcopy.MarkAllReady(c.Spec.DataDir, time.Now()))
	return c.convert(version, terrain)
}

// wait lets time pass without an update.
func (c *claim) wait(duration time.Duration) *claim {
	c.t.Helper()
	for _, copied := range worldcopy.List(os.DirFS(c.Spec.DataDir)) {
		must(c.t, os.Chtimes(c.path(copied.Folder+"/"+worldcopy.RecordFile), time.Time{}, copied.Updated.Add(-duration)))
		if !copied.ReadyAt.IsZero() {
			must(c.t, os.Chtimes(c.path(copied.Folder+"/"+worldcopy.ReadyFile), time.Time{}, copied.ReadyAt.Add(-duration)))
		}
	}
	return c
}

// copies returns the terrain of each copy, oldest first.
func (c *claim) copies() string {
	c.t.Helper()
	var terrain []string
	for _, copied := range worldcopy.List(os.DirFS(c.Spec.DataDir)) {
		terrain = append(terrain, read(c.t, c.path(copied.Folder+"/"+region)))
	}
	return strings.Join(terrain, ", ")
}

func (c *claim) expectCopies(want string) *claim {
	c.t.Helper()
	if got := c.copies(); got != want {
		c.t.Errorf("the copies hold %.60q, want %.60q", got, want)
	}
	return c
}

// limitDisk lets the claim have a disk of its own.
func (c *claim) limitDisk(bytes int64) {
	c.Measure = func(directory string) volume.Space {
		root, err := os.OpenRoot(directory)
		if err != nil {
			c.t.Fatal(err)
		}
		defer func() { _ = root.Close() }()
		used, _ := worldcopy.Size(root, ".")
		return volume.Space{Size: volume.Amount{Bytes: bytes}, Free: volume.Amount{Bytes: bytes - used.Bytes}}
	}
}

func (c *claim) container() imagesetup.Container {
	container := imagesetup.Container{Config: c.Config, Variables: variables{}, Log: c.t.Output()}
	maps.Copy(container.Variables, c.env)
	maps.Copy(container.Variables, c.hidden)
	return container
}

// installs starts the game's container, and returns the value that a variable has for the image's scripts.
func (c *claim) installs(variable string) string {
	c.t.Helper()
	set, err := c.container().Run(c.t.Context())
	must(c.t, err)
	return set[variable]
}

func (c *claim) expectInstalled(variable, want string) *claim {
	c.t.Helper()
	if got := c.installs(variable); got != want {
		c.t.Errorf("the image starts with %s=%q, want %q", variable, got, want)
	}
	return c
}
