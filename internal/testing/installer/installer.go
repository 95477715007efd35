// SPDX-License-Identifier: Apache-2.0

// Package installer imitates the installer of itzg's image against the services of package downloads.
// Its arguments, requests, files, log lines and exit codes follow itzg/mc-image-helper 1.84.0.
//
// It has install-paper, modrinth, mcopy for URLs, get for one file, and curseforge-files for an empty list. It
// rejects other commands and options. It prints no stack trace, and does not pause before it repeats a cut download.
package installer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/utils/clock"
)

// Name is the name under which the image's scripts call the installer.
const Name = "mc-image-helper"

const version = "1.84.0"

// Installer runs commands. Paths in their arguments are relative to the working directory of the process.
type Installer struct {
	// Services is the URL of a downloads.Services.
	Services string
	// Timeout limits each request. The default is that of the real command: 5 seconds for mcopy and get, and 30 for the others.
	Timeout time.Duration
	// Log receives standard output and standard error.
	Log io.Writer
}

// Run runs a command line without the program's name, and returns the exit code.
func (i Installer) Run(ctx context.Context, args ...string) int {
	commands := map[string]func(context.Context, []string) error{
		"install-paper": i.installPaper, "modrinth": i.modrinth, "mcopy": i.mcopy, "get": i.get, "curseforge-files": curseForgeFiles,
	}
	if len(args) == 0 || commands[args[0]] == nil {
		_, _ = fmt.Fprintf(i.Log, "The imitation of %s does not have the command %q\n", Name, args)
		return 2
	}
	return i.report(args[0], commands[args[0]](ctx, args[1:]))
}

// invalidParameter is a request that no service can meet, such as a version that does not exist.
type invalidParameter string

func (e invalidParameter) Error() string { return string(e) }

func invalid(format string, args ...any) error { return invalidParameter(fmt.Sprintf(format, args...)) }

// report follows errors/ExceptionHandler.java.
func (i Installer) report(command string, err error) int {
	if err == nil {
		return 0
	}
	if _, ok := errors.AsType[invalidParameter](err); ok {
		i.log(levelError, "Invalid parameter provided for '%s' command: %v", command, err)
		return 2
	}
	separator := "\n"
	if _, ok := errors.AsType[statusError](err); ok {
		separator = ": "
	}
	i.log(levelError, "'%s' command failed. Version is %s%s%v", command, version, separator, err)
	return 1
}

// level has the color that the installer also writes to a pipe (logback.xml).
type level struct{ name, color string }

var levelInfo, levelWarn, levelError = level{"INFO", "39"}, level{"WARN", "33"}, level{"ERROR", "1;31"}

func (i Installer) log(level level, format string, args ...any) {
	line, details, hasDetails := strings.Cut(fmt.Sprintf(format, args...), "\n")
	_, _ = fmt.Fprintf(i.Log, "\x1b[%sm[%s] %s %-5s : %s\n\x1b[0;39m", level.color, Name, clock.RealClock{}.Now().Format("15:04:05.000"), level.name, line)
	if hasDetails {
		_, _ = fmt.Fprintln(i.Log, details)
	}
}

func newFlags() *pflag.FlagSet {
	flags := pflag.NewFlagSet(Name, pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	return flags
}

func parse(flags *pflag.FlagSet, args []string) error {
	if err := flags.Parse(args); err != nil {
		return invalidParameter(err.Error())
	}
	return nil
}

// splitList splits at commas and line breaks, and drops comments and empty entries.
func splitList(lists ...string) []string {
	var entries []string
	for entry := range strings.FieldsFuncSeq(strings.Join(lists, ","), func(r rune) bool { return r == ',' || r == '\n' }) {
		entry, _, _ = strings.Cut(entry, "#")
		if entry = strings.TrimSpace(entry); entry != "" {
			entries = append(entries, entry)
		}
	}
	return entries
}

// curseForgeFiles exists because the image calls it at every start of a server with plugins or mods.
func curseForgeFiles(_ context.Context, args []string) error {
	flags := newFlags()
	flags.Bool("use-http2", true, "")
	flags.String("default-category", "", "")
	if err := parse(flags, args); err != nil {
		return err
	}
	if len(splitList(flags.Args()...)) > 0 {
		return invalid("the imitation cannot download from CurseForge")
	}
	return nil
}

// manifest lists the files that a command manages, relative to its directory (files/BaseManifest.java).
type manifest struct {
	Type      string    `json:"@type"`
	Timestamp time.Time `json:"timestamp"`
	Files     []string  `json:"files"`

	MinecraftVersion string   `json:"minecraftVersion,omitempty"`
	Project          string   `json:"project,omitempty"`
	Build            int      `json:"build,omitempty"`
	Projects         []string `json:"projects,omitempty"`
}

func manifestPath(directory, id string) string {
	return filepath.Join(directory, "."+id+"-manifest.json")
}

// loadManifest treats a damaged manifest like a missing one (files/Manifests.java).
func loadManifest(path string) manifest {
	var loaded manifest
	if content, err := os.ReadFile(path); err != nil || json.Unmarshal(content, &loaded) != nil {
		return manifest{}
	}
	return loaded
}

// replaceManifest deletes the files that only the previous manifest lists. A manifest without files is deleted too.
func (i Installer) replaceManifest(path string, next manifest) error {
	for _, name := range loadManifest(path).Files {
		if slices.Contains(next.Files, name) {
			continue
		}
		if err := os.Remove(filepath.Join(filepath.Dir(path), name)); err == nil {
			i.log(levelInfo, "Removing old file %s", name)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if len(next.Files) == 0 {
		return os.RemoveAll(path)
	}
	next.Timestamp = clock.RealClock{}.Now().UTC()
	content, err := json.Marshal(next)
	if err != nil {
		return err
	}
	return os.WriteFile(path, content, 0o666)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
