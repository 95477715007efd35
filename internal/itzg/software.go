// SPDX-License-Identifier: Apache-2.0

package itzg

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// VersionVariable selects the version of Minecraft. Its default is LATEST (Dockerfile).
const VersionVariable = "VERSION"

var softwareVariable = regexp.MustCompile(`VERSION|MODPACK|_DOWNLOAD_URL$|^LOAD_ENV_FROM_|^(TYPE|MOD_PLATFORM|ARCLIGHT_TYPE|PAPER_PROJECT|` +
	`CUSTOM_(SERVER|JAR_EXEC)|GENERIC_PACK(S|S_PREFIX|S_SUFFIX)?|PACKWIZ_URL|MODRINTH_(PROJECT|LOADER)|GTNH_USE_DAILY_BUILD|FTB_SERVER_MOD|` +
	`APPLY_CLEANROOM|CLEANROOM_FROM_(FILE|URL)|CF_(SLUG|PAGE_URL|FILE_ID|FILENAME_MATCHER|SERVER_MOD))$`)

// ChoosesSoftware reports whether a variable selects the game's version, its server software or its
// modpack. Another build of the same version does not count. After a name is added, the stopped worlds
// that set it wait for one backup.
func ChoosesSoftware(name string) bool {
	for _, t := range types {
		if slices.Contains(t.jars, name) {
			return true
		}
	}
	return softwareVariable.MatchString(name)
}

// Version returns the version of Minecraft that the variables ask for, or "" if it is unset or hidden.
func (e Env) Version() string { return cmp.Or(TypeOf(e.Type()).Minecraft, e.literal(VersionVariable)) }

// Pack describes the modpack, as in "CF_SLUG=atm9 CF_FILE_ID=123", or returns "". It leaves out URLs,
// which may contain a token.
func (e Env) Pack() string {
	var parts []string
	if t := TypeOf(e.Type()); t.Modpack {
		for _, name := range slices.Concat(t.Needs, t.pins) {
			if value := e.literal(name); ChoosesSoftware(name) && value != "" && !strings.Contains(value, "://") {
				parts = append(parts, name+"="+value)
			}
		}
	}
	return strings.Join(parts, " ")
}

// FollowsVersion reports whether VERSION selects the game, and no pack, jar or file of variables does.
func (e Env) FollowsVersion() bool {
	t := TypeOf(e.Type())
	return !t.Modpack && t.Needs == nil && !e.hides(typeVariables...) && !e.hasValue(t.jars...) &&
		!e.hasValue(EnvFileVariable, "LOAD_ENV_FROM_ARCHIVE", "LOAD_ENV_FROM_GENERIC_PACK")
}

// AsksForNewest reports whether an update may move to another version of Minecraft. An unset VERSION stays.
func (e Env) AsksForNewest() bool {
	return IsMoving(e[VersionVariable].Text) || IsTrue(e["VERSION_FROM_MODRINTH_PROJECTS"].Text)
}

// IsMoving reports whether a value of VERSION stands for the newest one.
func IsMoving(version string) bool {
	return strings.EqualFold(version, "LATEST") || strings.EqualFold(version, "SNAPSHOT")
}

// keptVariables are the results of Unpinned without which a server stays at the installed release.
var keptVariables = []string{VersionVariable, "CF_FILE_ID", "MODRINTH_VERSION", "FTB_MODPACK_VERSION_ID", "GTNH_PACK_VERSION"}

// Unpinned returns the variable without which the image installs the newest version of Minecraft or of the
// pack. It returns "" if the variables seem to select one release, or if a hidden value decides. It only serves
// advice about servers that lack the EnvFile, because a value can also be a pattern.
func (e Env) Unpinned() string {
	t := TypeOf(e.Type())
	pins := t.pins
	if pins == nil && t.Needs == nil {
		pins = []string{VersionVariable}
	}
	isPinned := func(name string) bool {
		// GTNH also has latest-beta.
		return e.hasValue(name) && !IsMoving(e[name].Text) && !strings.HasPrefix(e[name].Text, "latest-")
	}
	if pins == nil || slices.ContainsFunc(pins, isPinned) || e.hasValue(t.jars...) || e.pinsPack() {
		return ""
	}
	if e.hides(typeVariables...) && !e.hasValue(pins[0]) {
		return ""
	}
	return pins[0]
}

// packFile matches the address of one release (docs/types-and-platforms/mod-platforms).
var packFile = regexp.MustCompile(`/(files|download)/\d|/version/.|\.mrpack`)

func (e Env) pinsPack() bool {
	return IsTrue(e["SKIP_GTNH_UPDATE_CHECK"].Text) ||
		slices.ContainsFunc([]string{"CF_PAGE_URL", "MODRINTH_MODPACK", "MODRINTH_PROJECT"}, func(name string) bool {
			return e.hides(name) || packFile.MatchString(e[name].Text)
		})
}

// Unpinned is like Env.Unpinned, but a missing variable counts only if neither envFrom nor another image may set it.
func (c Container) Unpinned() string {
	if name := c.Env.Unpinned(); c.Env.Has(name) || IsImage(c.Image) && !c.HasEnvFrom {
		return name
	}
	return ""
}

// CannotKeepRelease is like Unpinned, but returns "" if the EnvFile keeps a server at its release.
func (c Container) CannotKeepRelease() string {
	if name := c.Unpinned(); !slices.Contains(keptVariables, name) || IsImage(c.Image) && IsBefore(c.tag(), EnvFileSince) {
		return name
	}
	return ""
}

// WorldDir returns the folder that arguments of the game name as the parent of its worlds, or ""
// (docs/misc/world-data.md).
func WorldDir(arguments []string) string {
	var dir string
	for i, argument := range arguments {
		switch option, value, joined := strings.Cut(argument, "="); {
		case !slices.Contains([]string{"--world-dir", "--world-container", "--universe", "-W"}, option):
		case joined:
			dir = value
		case i+1 < len(arguments):
			dir = arguments[i+1]
		}
	}
	return dir
}

// Arguments returns the words that the image appends to the game's command.
func (e Env) Arguments() []string { return strings.Fields(e.literal("EXTRA_ARGS")) }

// ResetsWorld reports whether each start replaces the world with a copy of WORLD (scripts/start-setupWorld).
func (e Env) ResetsWorld() bool { return e.hasValue("WORLD") && IsTrue(e["FORCE_WORLD_COPY"].Text) }
