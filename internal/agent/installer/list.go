// SPDX-License-Identifier: Apache-2.0

package installer

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

const (
	copyCommand        = "mcopy"
	scopeFlag          = "--scope"
	destinationFlag    = "--to"
	projectsFlag       = "--projects"
	gameVersionFlag    = "--game-version"
	ignoreFailuresFlag = "--ignore-failed-upgrades"
)

// list describes a command that installs a list of mods or plugins.
type list struct {
	// pins returns what identifies the installed files. It may be nil.
	pins func(installed) []string
	// keep returns the call that installs the entries, and leaves the files of a step as they are. It may be nil.
	keep func(listCall, context.Context, preflight.Step) (call, error)
}

// lists follows scripts/start-setupModpack. Each command has a manifest with its name, except for copyCommand.
var lists = map[string]list{
	"modrinth":         {pins: modrinthPins, keep: listCall.keepModrinth},
	"hangar":           {},
	"curseforge-files": {pins: curseForgePins, keep: listCall.keepCurseForge},
	copyCommand:        {keep: listCall.keepCopies},
}

// listCall is a call of a command of lists.
type listCall struct {
	Wrapper

	call    call
	entries []string
	observe func() installed
}

func (w Wrapper) listTask(kind list, c call) task {
	key, id, directory, version := c.command, c.command, w.path(c.value(outputFlag)), cmp.Or(c.value(gameVersionFlag), w.Env[itzg.VersionVariable].Text)
	if c.command == copyCommand {
		id, directory, version = c.value(scopeFlag), w.path(c.value(destinationFlag)), ""
		key = filepath.Base(directory) + "/" + id
	}
	l := listCall{Wrapper: w, call: c, entries: splitEntries(w.Data.Name(), append(slices.Clone(c.operands), c.value(projectsFlag)))}
	l.observe = func() installed { return readManifest(directory, id) }
	asked := preflight.Step{
		Version: version, Entries: digestsOf(l.entries), Source: serverspec.Digest(directory, c.value("--loader"), c.value("--mod-loader")),
		Inputs: w.inputs(c.without(projectsFlag, gameVersionFlag), l.localSources()...),
	}
	return task{
		key: key, asked: asked, idle: len(l.entries) == 0, observe: l.observe, pins: kind.pins,
		selects: func(_ preflight.Run, step preflight.Step) bool {
			return step.Version == version && (step.Source == "" || step.Source == asked.Source)
		},
		choose: func(ctx context.Context, _ preflight.Step) error { return l.install(ctx, c) },
		repeat: func(ctx context.Context, step preflight.Step) error {
			if kind.keep == nil {
				return l.install(ctx, c)
			}
			kept, err := kind.keep(l, ctx, step)
			if err != nil {
				return err
			}
			return l.install(ctx, kept)
		},
	}
}

// install notices a failure that the installer ignores, because the manifest then keeps its time.
func (l listCall) install(ctx context.Context, c call) error {
	before := l.observe()
	err := l.Real(ctx, c.arguments())
	if after := l.observe(); err == nil && c.has(ignoreFailuresFlag) && before.exists && after.exists && after.Timestamp == before.Timestamp {
		return errKept
	}
	return err
}

// splitEntries follows NormalizeOptions, and reads the files that entries name with "@".
func splitEntries(directory string, values []string) []string {
	var entries []string
	for _, entry := range splitLines(strings.Join(values, "\n"), ",") {
		if content := readFile(resolve(directory, strings.TrimPrefix(entry, "@"))); strings.HasPrefix(entry, "@") && content != nil {
			entries = append(entries, splitLines(string(content), "\n")...)
		} else {
			entries = append(entries, entry)
		}
	}
	return entries
}

func splitLines(text, separator string) []string {
	var entries []string
	for line := range strings.Lines(text) {
		for part := range strings.SplitSeq(line, separator) {
			if entry, _, _ := strings.Cut(part, "#"); strings.TrimSpace(entry) != "" {
				entries = append(entries, strings.TrimSpace(entry))
			}
		}
	}
	return entries
}

// digestsOf keeps a token in an address out of the record.
func digestsOf(entries []string) []string {
	digests := []string{}
	for _, entry := range entries {
		digests = append(digests, serverspec.Digest(entry))
	}
	slices.Sort(digests)
	return slices.Compact(digests)
}

// localSources returns the paths among the entries. An entry may begin with a destination and "<".
func (l listCall) localSources() []string {
	var sources []string
	for _, entry := range l.entries {
		if l.call.command == copyCommand && !strings.Contains(entry, "://") {
			sources = append(sources, l.path(entry[strings.LastIndexByte(entry, '<')+1:]))
		}
	}
	return sources
}

// added returns the entries that a step lacks.
func (l listCall) added(step preflight.Step) []string {
	return slices.DeleteFunc(slices.Clone(l.entries), func(entry string) bool { return slices.Contains(step.Entries, serverspec.Digest(entry)) })
}

// hasRemoved reports whether an entry of a step has left the list.
func (l listCall) hasRemoved(step preflight.Step) bool {
	present := digestsOf(l.entries)
	return slices.ContainsFunc(step.Entries, func(entry string) bool { return !slices.Contains(present, entry) })
}

// keepCopies downloads everything again if an address was replaced, because the new file may have the old name.
func (l listCall) keepCopies(_ context.Context, step preflight.Step) (call, error) {
	if len(l.localSources()) > 0 || l.hasRemoved(step) && len(l.added(step)) > 0 {
		return l.call, nil
	}
	// The first flag has no effect without the second (http/OutputToDirectoryFetchBuilder.java).
	return l.call.with("--skip-existing", "true").with("--skip-up-to-date", "false"), nil
}

func curseForgePins(found installed) []string {
	var pins []string
	for _, entry := range found.Entries {
		pins = append(pins, fmt.Sprintf("%d:%d", entry.IDs.ModID, entry.IDs.FileID))
	}
	return pins
}

// keepCurseForge cannot keep the other files after a removal, because nothing says which entry a file is from.
func (l listCall) keepCurseForge(_ context.Context, step preflight.Step) (call, error) {
	c := l.call
	if !l.hasRemoved(step) && len(step.Pins) > 0 {
		c.operands = []string{strings.Join(slices.Concat(step.Pins, l.added(step)), "\n")}
	}
	return c, nil
}
