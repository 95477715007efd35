// SPDX-License-Identifier: Apache-2.0

// Package installer stands between the scripts of itzg's image and its installer. It skips a command whose result
// is still installed, repeats it for the recorded release if a file is missing, and lets it choose only for an
// edit or an update. The facts are from itzg/docker-minecraft-server 2026.12.2 and itzg/mc-image-helper 1.84.0.
package installer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/utils/clock"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// These programs of the image are found through PATH, so the agent can take their place.
const (
	// Program is the installer.
	Program = "mc-image-helper"
	// Runner starts the game when the set-up is complete.
	Runner = "mc-server-runner"
)

// Wrapper handles the calls of Program in the game's container.
type Wrapper struct {
	// Data is the data directory, which is also the working directory of the scripts.
	Data    *os.Root
	Env     itzg.Env
	Install serverspec.Install
	// Real runs the image's own Program.
	Real  func(ctx context.Context, arguments []string) error
	Out   io.Writer
	HTTP  *http.Client
	Clock clock.PassiveClock
}

// Call handles one command of the image's installer. It keeps the installed release unless the spec or an update selects another.
func (w Wrapper) Call(ctx context.Context, arguments []string) error {
	c := parseCall(arguments)
	if kind, found := servers[c.command]; found {
		return w.ensure(ctx, w.serverTask(kind, c))
	}
	if kind, found := lists[c.command]; found && (c.command != copyCommand || c.has(scopeFlag)) {
		return w.ensure(ctx, w.listTask(kind, c))
	}
	if w.answers(c) {
		return nil
	}
	return w.Real(ctx, arguments)
}

// errKept means that the installer has kept its files after a failure, as the owner has allowed.
var errKept = errors.New("the installer has kept the previous files")

// task is one call that installs something.
type task struct {
	key string
	// asked has the fields of a step that follow from the arguments.
	asked preflight.Step
	// forced is true if the owner lets the installer check its files at each start.
	forced bool
	// isPack is true if a failure may have overwritten more than jars.
	isPack bool
	// idle is true if the command has nothing to do unless it has installed something before.
	idle bool

	observe func() installed
	// selects reports whether the arguments still select the release of a step.
	selects func(preflight.Run, preflight.Step) bool
	// repeat installs the release of a step, and choose installs the newest that the arguments allow.
	repeat, choose func(context.Context, preflight.Step) error
	// pins returns preflight.Step.Pins. It may be nil.
	pins func(installed) []string
}

// action is what a task needs.
type action uint8

const (
	keep action = iota
	repeat
	update
	// replace installs what the arguments select, whatever is installed.
	replace
)

// decide returns the action, and whether the installed files will do if it fails.
func (t task) decide(run preflight.Run, found installed) (action, bool) {
	step, known := run.Steps[t.key]
	if !known {
		// A list that no record describes may have been edited, so each start tries it again.
		return replace, found.exists && t.asked.Entries != nil && run.SameSelection
	}
	unedited := found.result == step.Result && (found.exists || t.asked.Entries != nil) && t.hasInputsOf(step)
	switch {
	case !t.selects(run, step):
		return replace, false
	case step.Stale:
		return update, unedited
	case unedited && !t.forced && len(found.lacks(step.Absent)) == 0:
		return keep, true
	}
	return repeat, unedited
}

func (w Wrapper) ensure(ctx context.Context, t task) error {
	record, found := lastrun.Load(w.Data.FS()), t.observe()
	if t.idle && !found.exists {
		return nil
	}
	step := record.Started.Steps[t.key]
	needed, mayKeep := t.decide(record.Started, found)
	install := t.choose
	switch needed {
	case keep:
		w.say("Keeping the installed %s", describe(t.key, step))
		w.store(record, t, found)
		return nil
	case repeat:
		install = t.repeat
	case replace:
		step = preflight.Step{}
	case update:
	}
	jars := lastrun.Jars(w.Data.FS())
	switch err := install(ctx, step); {
	case err == nil:
		w.store(record, t, t.observe())
	case mayKeep && w.canKeep(t, found, jars), errors.Is(err, errKept):
		w.keepAfterFailure(record, t.key)
	default:
		return err
	}
	return nil
}

// hasInputsOf takes a derived step at its word, because nothing has recorded its arguments.
func (t task) hasInputsOf(step preflight.Step) bool {
	return (step.Source == "" || step.Inputs == t.asked.Inputs) && slices.Equal(step.Entries, t.asked.Entries)
}

// canKeep removes the jars of a failed command, and reports whether the earlier installation is whole.
func (w Wrapper) canKeep(t task, before installed, jarsBefore map[string]string) bool {
	jars := lastrun.Jars(w.Data.FS())
	if t.isPack && !maps.Equal(jars, jarsBefore) {
		return false
	}
	for jar := range jars {
		if _, existed := jarsBefore[jar]; !existed && w.Data.Remove(jar) != nil {
			return false
		}
	}
	after := t.observe()
	return after.result == before.result && !after.lacksJar()
}

// keepAfterFailure gives up the step's update, which would otherwise happen after some later crash.
func (w Wrapper) keepAfterFailure(record lastrun.Record, key string) {
	run := &record.Started
	step, known := run.Steps[key]
	w.say("The installer has failed, so the server starts with the installed %s", describe(key, step))
	if run.Pending != "" {
		const before, after = "the installer could not update ", "; kubectl spawnery logs shows the cause"
		failed := describe(key, step)
		if others, found := strings.CutPrefix(strings.TrimSuffix(run.UpdateProblem, after), before); found {
			failed = others + ", " + failed
		}
		run.UpdateProblem = before + failed + after
	}
	if known {
		step.Stale = false
		run.Steps[key] = step
	}
	w.warn(record.Store(w.Data))
}

// store records what a task has left installed. A failure does not keep the game from starting.
func (w Wrapper) store(record lastrun.Record, t task, found installed) {
	run := &record.Started
	old, step := run.Steps[t.key], t.asked
	step.Name, step.Result, step.Jars, step.Absent = found.name, found.result, found.jarsIn(w.Data.Name()), found.lacks(nil)
	step.InstalledAt, step.Pins = old.InstalledAt, old.Pins
	if _, isServer := servers[t.key]; isServer {
		step.Release, run.Installer = found.release, t.key
		maps.DeleteFunc(run.Steps, func(key string, _ preflight.Step) bool { return servers[key].manifest != "" })
	}
	if step.Result != old.Result && t.pins != nil {
		step.Pins = t.pins(found)
	}
	if step.Release != old.Release || step.InstalledAt == 0 {
		step.InstalledAt = w.Clock.Now().Unix()
	}
	if run.Steps == nil {
		run.Steps = map[string]preflight.Step{}
	}
	run.Steps[t.key] = step
	w.warn(record.Store(w.Data))
}

func describe(key string, step preflight.Step) string {
	if step.Name != "" {
		return step.String()
	}
	return "files of " + key
}

func (w Wrapper) say(format string, arguments ...any) {
	_, _ = fmt.Fprintf(w.Out, "[spawnery] "+format+"\n", arguments...)
}

func (w Wrapper) warn(err error) {
	if err != nil {
		w.say("Could not record the installed software: %v", err)
	}
}

// path returns a path of the arguments as an absolute one.
func (w Wrapper) path(name string) string { return resolve(w.Data.Name(), name) }

func resolve(directory, name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(directory, name)
}
