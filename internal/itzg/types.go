// SPDX-License-Identifier: Apache-2.0

package itzg

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// Type describes a value of the variable TYPE.
type Type struct {
	// Name is in upper case.
	Name string
	// Flavor is the value for spec.server.flavor.
	Flavor string
	// Bukkit is true for a type of the flavor Custom that reads bukkit.yml.
	Bukkit bool
	// BreaksManagement is true if the game's management server must be off.
	BreaksManagement bool
	// Modpack is true if the type installs a pack, which decides the software and its version.
	Modpack bool
	// Needs names the variables without which the type does not start.
	Needs []string
	// Unbound names a variable that may be empty, but without which the type's script fails.
	Unbound string
	// Minecraft is the only version that the type runs, or empty.
	Minecraft string
	// Memory and Disk are the memory limit and the claim that the type needs, or empty.
	Memory, Disk string

	// java replaces the Java that the version of Minecraft needs.
	java int
	// pins replace VERSION as the variables that select one release. The first is the usual one.
	pins []string
	// jars replace the download of a version with the user's file.
	jars []string
}

const (
	flavorPaper = "Paper"
	defaultType = "VANILLA"
	// serverPack is the type that unpacks a zip into a directory of its own, and runs the script in it.
	serverPack = "CURSEFORGE"
	// ServerPackDir is that directory by default (scripts/start-deployCF).
	ServerPackDir = "FeedTheBeast"
	// LevelVariable overrides level-name (files/property-definitions.json).
	LevelVariable = "LEVEL"
	// RCONFile has the line "password=..." while RCON is on (scripts/start-configuration).
	RCONFile = ".rcon-cli.env"
)

// types follows scripts/start-configuration and scripts/start-deploy*.
var types = map[string]Type{
	defaultType:  {Flavor: "Vanilla"},
	"PAPER":      {Flavor: flavorPaper, jars: []string{"PAPER_CUSTOM_JAR", "PAPER_DOWNLOAD_URL"}},
	"FOLIA":      {Flavor: flavorPaper, BreaksManagement: true, jars: []string{"PAPER_CUSTOM_JAR", "PAPER_DOWNLOAD_URL", "FOLIA_DOWNLOAD_URL"}},
	"PURPUR":     {Flavor: flavorPaper, jars: []string{"PURPUR_DOWNLOAD_URL"}},
	"PUFFERFISH": {Flavor: flavorPaper, Unbound: "PUFFERFISH_CONFIG_REPO"},
	"LEAF":       {Flavor: flavorPaper},

	"FABRIC":        {Flavor: "Fabric", jars: []string{"FABRIC_LAUNCHER", "FABRIC_LAUNCHER_URL"}},
	"QUILT":         {jars: []string{"QUILT_LAUNCHER", "QUILT_LAUNCHER_URL"}},
	"FORGE":         {jars: []string{"FORGE_INSTALLER", "FORGE_INSTALLER_URL"}},
	"NEOFORGE":      {jars: []string{"NEOFORGE_INSTALLER"}},
	"SPONGEVANILLA": {Needs: []string{"SPONGEVERSION"}, pins: []string{"SPONGEVERSION"}},
	"CUSTOM":        {Needs: []string{"CUSTOM_SERVER"}},

	"BUKKIT":           {Bukkit: true, jars: []string{"BUKKIT_DOWNLOAD_URL"}},
	"SPIGOT":           {Bukkit: true, jars: []string{"SPIGOT_DOWNLOAD_URL"}},
	"ARCLIGHT":         {Bukkit: true},
	"BANNER":           {Bukkit: true},
	"CRUCIBLE":         {Bukkit: true, Minecraft: "1.7.10"},
	"KETTING":          {Bukkit: true},
	"MAGMA":            {Bukkit: true, Needs: []string{"MAGMA_VERSION"}},
	"MAGMA_MAINTAINED": {Bukkit: true, Needs: []string{"FORGE_VERSION", "MAGMA_MAINTAINED_TAG"}, pins: []string{VersionVariable}},
	"MOHIST":           {Bukkit: true},
	"YOUER":            {Bukkit: true},

	"AUTO_CURSEFORGE": {
		Modpack: true, Needs: []string{"CF_API_KEY", "CF_SLUG"},
		pins: []string{"CF_FILE_ID", "CF_FILENAME_MATCHER", "CF_MODPACK_ZIP", "CF_MODPACK_MANIFEST"},
	},
	serverPack: {Modpack: true, Needs: []string{"CF_SERVER_MOD"}},
	"FTBA":     {Modpack: true, Needs: []string{"FTB_MODPACK_ID"}, pins: []string{"FTB_MODPACK_VERSION_ID"}},
	"MODRINTH": {Modpack: true, Needs: []string{"MODRINTH_MODPACK"}, pins: []string{"MODRINTH_VERSION", "MODRINTH_VERSION_ID"}},
	// docs/types-and-platforms/mod-platforms/gtnh.md asks for 6 GB, which is the heap of this limit.
	"GTNH": {Modpack: true, Minecraft: "1.7.10", Memory: "8Gi", Disk: "20Gi", java: 25, pins: []string{"GTNH_PACK_VERSION"}},
}

var aliases = map[string]string{"FTB": serverPack, "NEOFORGED": "NEOFORGE", "CRAFTBUKKIT": "BUKKIT"}

// TypeNames returns the known types, sorted.
func TypeNames() []string { return slices.Sorted(maps.Keys(types)) }

// TypeOf returns a type by its name in any letter case. An unknown type has the flavor Custom.
func TypeOf(name string) Type {
	name = strings.ToUpper(name)
	name = cmp.Or(aliases[name], name)
	found := types[name]
	found.Name, found.Flavor = name, cmp.Or(found.Flavor, "Custom")
	return found
}

// LacksBukkit reports whether the type is known not to be based on Bukkit. CUSTOM can be any game.
func (t Type) LacksBukkit() bool {
	_, known := types[t.Name]
	return known && t.Name != "CUSTOM" && t.Flavor != flavorPaper && !t.Bukkit
}

var typeVariables = []string{"TYPE", "MODPACK_PLATFORM", "MOD_PLATFORM"}

// Type returns the name of the type that the image installs, or "" if it is unset or hidden.
func (e Env) Type() string {
	declared := TypeOf(e.literal("TYPE"))
	if declared.Modpack || !e.hasValue("MODPACK_PLATFORM", "MOD_PLATFORM") {
		return declared.Name
	}
	return TypeOf(cmp.Or(e.literal("MODPACK_PLATFORM"), e.literal("MOD_PLATFORM"))).Name
}

// IsDefaultType reports whether no variable replaces the image's default, which is vanilla.
func (e Env) IsDefaultType() bool { return !e.hasValue(typeVariables...) }

// InstallsPack reports whether the image may unpack files over the prepared ones (scripts/start-setupModpack).
func (e Env) InstallsPack() bool {
	return TypeOf(e.Type()).Modpack || e.hides(typeVariables...) || e.hasValue("GENERIC_PACK", "GENERIC_PACKS", "PACKWIZ_URL")
}
