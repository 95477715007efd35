// SPDX-License-Identifier: Apache-2.0

package installer

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

const (
	// ftbStep is the key for an FTB pack, which the script installs itself (scripts/start-deployFTBA).
	ftbStep   = "ftb"
	ftbMarker = ".ftb-installed"
)

// Derive returns a run whose Steps follow from the installer's own files, for a set-up that the agent has not seen.
// asked names the type if the run does not, and saved is the version of the world.
func Derive(directory string, run preflight.Run, asked itzg.Env, saved string) preflight.Run {
	if run.IsKnown() {
		asked = run.Env()
	}
	run.Steps, run.Installer = map[string]preflight.Step{}, ""
	for command, kind := range servers {
		if found := kind.observe(directory); found.exists {
			run.Steps[command] = derive(directory, found)
			if slices.Contains(kind.types, cmp.Or(asked.Type(), "VANILLA")) {
				run.Installer = command
			}
		}
	}
	for command, kind := range lists {
		if found := readManifest(directory, command); found.exists && found.Projects != nil {
			step := derive(directory, found)
			step.Version, step.Entries = cmp.Or(run.Server().Version, saved), digestsOf(splitEntries(directory, found.Projects))
			if kind.pins != nil {
				step.Pins = kind.pins(found)
			}
			run.Steps[command] = step
		}
	}
	if run = withFTB(directory, run, asked); !run.IsKnown() || saved == "" {
		// Otherwise the owner may have gone back to a world from before the installed version.
		run.Game = cmp.Or(run.Game, run.Server().Version)
	}
	return run
}

func derive(directory string, found installed) preflight.Step {
	return preflight.Step{Release: found.release, Name: found.name, Result: found.result, Jars: found.jarsIn(directory), InstalledAt: found.writtenAt()}
}

// withFTB records the release in the script's marker, which has the form PACK=RELEASE.
func withFTB(directory string, run preflight.Run, env itzg.Env) preflight.Run {
	pack, release, found := strings.Cut(strings.TrimSpace(string(readFile(filepath.Join(directory, ftbMarker)))), "=")
	if !found || env.Type() != "FTBA" {
		return run
	}
	step := preflight.Step{Name: "FTB pack " + pack, Build: release, Source: pack, Version: env.Version()}
	if old := run.Steps[ftbStep]; old.Build == release {
		step.InstalledAt = old.InstalledAt
	}
	run.Steps[ftbStep], run.Installer = step, ftbStep
	return run
}

// Finished returns a run as the image's set-up has left it. env has the variables with which the game starts.
func Finished(directory string, run preflight.Run, env itzg.Env, now int64) preflight.Run {
	if run = run.WithoutUpdate(""); run.Steps == nil {
		run.Steps = map[string]preflight.Step{}
	}
	// The scripts replace TYPE with the mod loader of a pack.
	declared := itzg.Env{"TYPE": env["DECLARED_TYPE"], "MODPACK_PLATFORM": env["MODPACK_PLATFORM"], "MOD_PLATFORM": env["MOD_PLATFORM"]}
	declared[itzg.VersionVariable] = env[itzg.VersionVariable]
	run = withFTB(directory, run, declared)
	if kind, isServer := servers[run.Installer]; isServer && !slices.Contains(kind.types, declared.Type()) || !isServer && declared.Type() != "FTBA" {
		run.Installer = ""
	}
	if step, found := run.Steps[run.Installer]; found {
		step.InstalledAt = cmp.Or(step.InstalledAt, now)
		run.Steps[run.Installer] = step
	}
	run.Game = cmp.Or(protocol.FindVersion(run.Server().Version), run.Game)
	if run.Installer == "" && !itzg.TypeOf(declared.Type()).Modpack {
		run.Game = cmp.Or(protocol.FindVersion(env[itzg.VersionVariable].Text), run.Game)
	}
	return run
}
