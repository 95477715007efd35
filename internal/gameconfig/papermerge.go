// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"maps"
	"slices"
	"strconv"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// Since mergedRelease, Paper keeps the settings of bukkit.yml and spigot.yml in the files in config. It imports the
// old files, and moves them away, only if the _version of paper-global.yml is missing or below mergedFileVersion.
// The operator therefore never writes _version. A key that the new file already has wins over an imported one
// (PaperConfigurationsInitializer in PaperMC/Paper 83ba4d0e86, and mergeFrom in
// https://github.com/SpongePowered/Configurate 27829125).
const (
	mergedRelease     = "26.4"
	mergedFileVersion = 32
)

// legacyPaths are the files that Paper has merged.
var legacyPaths = []string{bukkitPath, spigotPath}

// mergedSettings are the operator's settings of the old files, under their new keys. An older Paper keeps
// such keys without reading them. With forwarding, Paper does not use the throttle.
var mergedSettings = []setting{{paperBungeeCord, "false"}, {paperThrottle, "-1"}}

// renamedPaperKeys maps keys of paper-global.yml to their names since mergedRelease (V32_SpigotConfigCleanup).
var renamedPaperKeys = map[string]string{
	"player-auto-save.max-per-tick":           "players.auto-save.max-per-tick",
	"player-auto-save.rate":                   "players.auto-save.rate",
	"misc.strict-advancement-dimension-check": "advancements.strict-dimension-check",
}

// addsMergedKeys reports whether mergedSettings are written even if paper-global.yml lacks them, or is missing.
// itzg's image downloads that file only if it is missing. Its copy also spares a mounted old file the import,
// which fails the start, because Paper cannot move a mount.
func addsMergedKeys(spec serverspec.Spec) bool {
	return !itzg.IsBefore(spec.Software.Version, mergedRelease) && !spec.PaperFileFromImage && mountedLegacyPaths(spec) == nil
}

// NeedsDefaultFiles reports whether itzg's image must download the default configuration files.
func NeedsDefaultFiles(spec serverspec.Spec, env itzg.Env) bool {
	return spec.PaperFileFromImage || PaperFileFromImage(env) || mountedLegacyPaths(spec) != nil
}

func mountedLegacyPaths(spec serverspec.Spec) []string {
	var mounted []string
	for _, name := range legacyPaths {
		if slices.Contains(spec.MountPoints, name) && !slices.Contains(spec.SidecarPoints, name) {
			mounted = append(mounted, name)
		}
	}
	return mounted
}

// PaperFileFromImage reports whether the variables make itzg's image download the owner's paper-global.yml, or patch
// sections that only a downloaded file has (start-setupEnvVariables in itzg/docker-minecraft-server b7fac3ae).
func PaperFileFromImage(env itzg.Env) bool {
	return slices.ContainsFunc([]string{
		"PATCH_DEFINITIONS", "APPLY_EXTRA_FILES", "DOWNLOAD_EXTRA_CONFIGS", "CONFIG_DEFAULTS_REPO",
		"PAPER_CONFIG_DEFAULTS_REPO", "PAPER_CONFIG_REPO", "PUFFERFISH_CONFIG_REPO", "PURPUR_CONFIG_REPO",
	}, func(name string) bool { return env[name] != itzg.Value{} })
}

// PaperSettings are the settings of Paper's and Bukkit's files that the operator reads.
type PaperSettings struct {
	// Merged is true if paper-global.yml is that of Paper 26.4 or later. An earlier game may have left it behind.
	Merged bool
	// WorldContainers are the folders that the files name as the parent of the worlds. The one that counts is first.
	WorldContainers []string

	throttles bool
}

// ReadPaperSettings gets each file from read, by its path in the game's folder. A broken file counts as an empty one.
func ReadPaperSettings(read func(name string) []byte) PaperSettings {
	global, bukkit := yamlValues(read(paperGlobalPath)), yamlValues(read(bukkitPath))
	// A missing or invalid number counts as 0.
	version, _ := strconv.Atoi(global["_version"])
	throttle, _ := strconv.Atoi(global[paperThrottle])
	settings := PaperSettings{Merged: version >= mergedFileVersion, throttles: throttle > 0}
	containers := []string{bukkit["settings.world-container"], global["misc.world-container"]}
	if settings.Merged {
		slices.Reverse(containers)
	}
	settings.WorldContainers = slices.DeleteFunc(containers, func(folder string) bool { return folder == "" })
	return settings
}

// yamlValues returns the values of a file by their full keys, or nil if it is broken.
func yamlValues(content []byte) map[string]string {
	document, err := readYAML(content)
	if err != nil {
		return nil
	}
	values := map[string]string{}
	for _, found := range yamlLeaves(document) {
		if !isNull(found.node) {
			values[found.key] = found.node.Value
		}
	}
	return values
}

// PaperChoices are the parts of a spec that may have no effect on Paper 26.4 or later.
type PaperChoices struct {
	// LegacyFiles names each old file with its source.
	LegacyFiles []string `json:"legacyFiles,omitempty"`
	// RenamedKeys are the keys of renamedPaperKeys that the overlays set without their new names.
	RenamedKeys []string `json:"renamedKeys,omitempty"`
	// Unforwarded is true if the game sees players come from a few addresses.
	Unforwarded bool `json:"unforwarded,omitempty"`
}

// paperChoicesOf returns nil if there is nothing to check.
func paperChoicesOf(spec serverspec.Spec, overlays Overlays) *PaperChoices {
	if spec.Flavor != serverspec.FlavorPaper || spec.Itzg.Bukkit {
		return nil
	}
	choices := PaperChoices{Unforwarded: spec.Forwarding == serverspec.ForwardingNone || spec.Forwarding == serverspec.ForwardingGame}
	for _, name := range mountedLegacyPaths(spec) {
		choices.LegacyFiles = append(choices.LegacyFiles, "The mount of "+name)
	}
	for _, name := range legacyPaths {
		if slices.ContainsFunc(overlays.Files, func(overlay Overlay) bool { return overlay.Path == name }) {
			choices.LegacyFiles = append(choices.LegacyFiles, name+" in "+overlaySource)
		}
	}
	choices.RenamedKeys = renamedKeysIn(overlays)
	if !choices.Unforwarded && choices.LegacyFiles == nil && choices.RenamedKeys == nil {
		return nil
	}
	return &choices
}

func renamedKeysIn(overlays Overlays) []string {
	overlaid := map[string]string{}
	for _, overlay := range overlays.Files {
		if overlay.Path == paperGlobalPath {
			maps.Copy(overlaid, yamlValues(overlay.Content))
		}
	}
	var renamed []string
	for _, key := range slices.Sorted(maps.Keys(renamedPaperKeys)) {
		if overlaid[key] != "" && overlaid[renamedPaperKeys[key]] == "" {
			renamed = append(renamed, key)
		}
	}
	return renamed
}

// checkPaper trusts the file unless the game is known to be older, because a downgrade keeps _version. It also reports
// a file that this start has imported: on a new claim, the defaults that itzg's image downloads win over its world settings.
func (r *Review) checkPaper(choices *PaperChoices, game RunningGame) {
	if choices == nil || !game.Paper.Merged || itzg.IsBefore(game.Version, mergedRelease) {
		return
	}
	for _, subject := range choices.LegacyFiles {
		r.ignore("%s may have no effect, because Paper imports that file at most once since %s. "+
			"Move its settings to an overlay of %s or config/paper-world-defaults.yml.", subject, mergedRelease, paperGlobalPath)
	}
	for _, key := range choices.RenamedKeys {
		r.ignore("%s in %s has no effect, because Paper has renamed it in %s. Change it to %s.", key, overlaySource, mergedRelease, renamedPaperKeys[key])
	}
	if choices.Unforwarded && game.Paper.throttles {
		r.ignore("%s in %s is not -1, so players who share an address are refused. Restart the server. If that does not help, "+
			"set it in the file or patch that the image applies, or in an overlay.", paperThrottle, paperGlobalPath)
	}
}
