// SPDX-License-Identifier: Apache-2.0

package installer

import (
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// Variables returns the shell commands that keep the image at the release of a run, and make its set-up cheap.
// env has the variables of the game's container.
func Variables(spec serverspec.Spec, run preflight.Run, env itzg.Env) string {
	set := keptRelease(spec.DataDir, run, env)
	const options = "MC_IMAGE_HELPER_OPTS"
	// The installer runs for a second or two. Java refuses a second collector, and the owner's flags come last.
	set[options] = "-XX:TieredStopAtLevel=1 " + env[options].Text
	if !strings.Contains(env[options].Text+env["JAVA_TOOL_OPTIONS"].Text+env["JDK_JAVA_OPTIONS"].Text+env["JAVA_OPTS"].Text+env["_JAVA_OPTIONS"].Text, "GC") {
		set[options] = "-XX:+UseSerialGC " + set[options]
	}
	if !env.Has("SKIP_DOWNLOAD_DEFAULTS") && !gameconfig.NeedsDefaultFiles(spec, env) {
		// The game writes these files itself.
		set["SKIP_DOWNLOAD_DEFAULTS"] = "true"
	}
	var commands strings.Builder
	for _, name := range slices.Sorted(maps.Keys(set)) {
		commands.WriteString("export " + name + "=" + itzg.Quote(set[name]) + "\n")
	}
	return commands.String()
}

// keptRelease covers what the scripts resolve themselves, and the types whose installer has no row in servers.
func keptRelease(directory string, run preflight.Run, env itzg.Env) map[string]string {
	set, version := map[string]string{}, env[itzg.VersionVariable].Text
	if (version == "" || itzg.IsMoving(version)) && run.Game != "" && run.Pending != preflight.UpdateVersion && !itzg.TypeOf(env.Type()).Modpack {
		set[itzg.VersionVariable], set["VERSION_FROM_MODRINTH_PROJECTS"] = run.Game, "false"
	}
	if run.Pending == "" {
		maps.Copy(set, keptByScripts(directory, run, env))
	}
	return set
}

func keptByScripts(directory string, run preflight.Run, env itzg.Env) map[string]string {
	set := map[string]string{}
	if step, found := run.Steps[ftbStep]; found && env["FTB_MODPACK_VERSION_ID"].Text == "" && step.Source == env["FTB_MODPACK_ID"].Text {
		set["FTB_MODPACK_VERSION_ID"] = step.Build
	}
	pack := strings.ToLower(env["GTNH_PACK_VERSION"].Text)
	if (run.SameSelection || pack == "" || strings.HasPrefix(pack, "latest")) && exists(filepath.Join(directory, ".gtnh-version")) {
		set["SKIP_GTNH_UPDATE_CHECK"] = "true"
	}
	if env.Has("SPIGET_RESOURCES") && !env.Has("SPIGET_DOWNLOAD_TOLERANCE") {
		// scripts/start-spiget asks again after this many minutes.
		set["SPIGET_DOWNLOAD_TOLERANCE"] = "50000000"
	}
	return set
}

// javaVersion matches 1.8.0_312 and 25.0.1 in the file "release" of a Java installation.
var javaVersion = regexp.MustCompile(`(?m)^JAVA_VERSION="(?:1\.)?(\d+)`)

// answers handles the calls for which starting Java would be all the work, and reports whether it has.
func (w Wrapper) answers(c call) bool {
	switch c.command {
	case "java-release":
		match := javaVersion.FindSubmatch(readFile(filepath.Join(w.Env["JAVA_HOME"].Text, "release")))
		if match != nil {
			_, _ = fmt.Fprintf(w.Out, "%s\n", match[1])
		}
		return match != nil
	case copyCommand:
		// For the default files, the command asks for each name, and then skips the file (scripts/start-setupEnvVariables).
		isMissing := func(address string) bool {
			return !exists(filepath.Join(w.path(c.value(destinationFlag)), path.Base(address)))
		}
		return c.has("--ignore-missing-sources") && c.has("--skip-existing") && c.value("--skip-up-to-date") == "false" &&
			!slices.ContainsFunc(splitLines(strings.Join(c.operands, "\n"), ","), isMissing)
	case "sync", "sync-and-interpolate":
		// The command skips each source that is no directory. The last operand is the destination.
		sources := splitLines(strings.Join(c.operands, "\n"), ",")
		return len(sources) > 1 && !slices.ContainsFunc(sources[:len(sources)-1], func(source string) bool {
			info, err := os.Stat(w.path(source))
			return err == nil && info.IsDir()
		})
	}
	return false
}
