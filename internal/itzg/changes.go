// SPDX-License-Identifier: Apache-2.0

package itzg

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// These variables list what the image installs, and what it leaves out of a pack. The image deletes a mod
// that leaves a list (scripts/start-setupModpack, start-deployAutoCF and start-deployModrinth).
var (
	modLists = []string{
		"MODS", "MODS_FILE", "MODRINTH_PROJECTS", "CURSEFORGE_FILES", "MODS_FORGEAPI_FILE", "MODS_FORGEAPI_PROJECTIDS",
		"CF_FORCE_INCLUDE_MODS", "MODRINTH_FORCE_INCLUDE_FILES",
	}
	modExclusions = []string{"CF_EXCLUDE_MODS", "CF_EXCLUDE_INCLUDE_FILE", "MODRINTH_EXCLUDE_FILES", "GENERIC_PACKS_DISABLE_MODS", "REMOVE_OLD_MODS"}
)

// These variables select downloads whose change can be undone (scripts/start-deploy*, start-setupModpack and start-spiget).
var (
	pluginLists   = []string{"PLUGINS", "PLUGINS_FILE", "SPIGET_RESOURCES", "HANGAR_PROJECTS"}
	buildVariable = regexp.MustCompile(`(BUILD|_CHANNEL)$`)
)

// Plugins returns the entries of the lists that add only plugins.
func (e Env) Plugins() []string { return e.entries(pluginLists) }

// Builds returns the settings that pin the build of the server, or choose its channel.
func (e Env) Builds() []string {
	return e.entries(slices.DeleteFunc(slices.Collect(maps.Keys(e)), func(name string) bool { return !buildVariable.MatchString(name) }))
}

// ListsMods reports whether a variable adds mods or excludes them.
func ListsMods(name string) bool {
	return slices.Contains(modLists, name) || slices.Contains(modExclusions, name)
}

// Mods returns the entries of the lists that add mods, and of those that exclude them.
func (e Env) Mods() ([]string, []string) { return e.entries(modLists), e.entries(modExclusions) }

func (e Env) entries(names []string) []string {
	var entries []string
	for _, name := range names {
		for line := range strings.Lines(e[name].Text) {
			if strings.HasPrefix(strings.TrimSpace(line), "#") {
				continue
			}
			for entry := range strings.FieldsFuncSeq(line, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }) {
				entries = append(entries, name+"="+entry)
			}
		}
	}
	return entries
}

// ChangedVariable returns a variable whose new value installs other software, or "". It leaves out VERSION,
// which is compared with the world. A release that is no longer pinned stays, so that is no change either.
func ChangedVariable(before, after map[string]string) string {
	names := slices.Concat(slices.Collect(maps.Keys(before)), slices.Collect(maps.Keys(after)))
	slices.Sort(names)
	for _, name := range names {
		switch was, is := before[name], after[name]; {
		case was == is, name == VersionVariable:
		case name == "TYPE" && TypeOf(cmp.Or(was, defaultType)).Name == TypeOf(cmp.Or(is, defaultType)).Name:
		case is == "" && slices.Contains(keptVariables, name):
		default:
			return name
		}
	}
	return ""
}
