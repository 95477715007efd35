// SPDX-License-Identifier: Apache-2.0

package itzg

import (
	_ "embed"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode/utf16"
)

// The container prepare writes a file that the image sources at each start. It sets the variables that the manager
// cannot set, because the manager reads no overlay, no claim and no envFrom. One is CUSTOM_SERVER_PROPERTIES,
// which alone is applied after a pack has overwritten server.properties.
const (
	// EnvFileVariable names that file (scripts/start-configuration).
	EnvFileVariable = "LOAD_ENV_FROM_FILE"
	// OwnEnvFileVariable holds the user's value of EnvFileVariable.
	OwnEnvFileVariable = "SPAWNERY_OWN_ENV_FILE"
	// EnvFileSince is the first release that knows EnvFileVariable.
	EnvFileSince = "2026.5.3"

	levelKey = "level-name"
)

//go:embed envfile.sh
var envFileFunctions string

// Setup tells the container prepare what the manager has found in the game's variables.
type Setup struct {
	Pack   bool `json:"pack,omitempty"`
	Bukkit bool `json:"bukkit,omitempty"`
	// WithoutRCON is true if the owner of a persistent world has turned RCON off.
	WithoutRCON bool `json:"withoutRcon,omitempty"`
	// DerivedHeap is the MAX_MEMORY that the operator has chosen, and SizedHeap the same in megabytes.
	DerivedHeap string `json:"derivedHeap,omitempty"`
	SizedHeap   string `json:"sizedHeap,omitempty"`
}

// Setup lets the file correct the heap only if there may be a pack, or a flag that competes with a heap in megabytes.
func (c Container) Setup() Setup {
	setup := Setup{}.With(c.Env)
	mayCompete := setup.Pack || c.HasEnvFrom || c.hidesFlags() && c.hasOldJava()
	for _, variable := range c.HeapVariables() {
		if mayCompete && variable.Name == "MAX_MEMORY" {
			setup.DerivedHeap, setup.SizedHeap = variable.Value, c.megabytes(maxHeapPercent)
		}
	}
	return setup
}

// With adds what further variables show, such as those of envFrom.
func (s Setup) With(env Env) Setup {
	s.Pack, s.Bukkit = s.Pack || env.InstallsPack(), s.Bukkit || TypeOf(env.Type()).Bukkit
	return s
}

// LosesProperties reports whether a pack overwrites the user's properties, because the image is too old.
func (c Container) LosesProperties() bool {
	return c.Env.InstallsPack() && IsImage(c.Image) && IsBefore(c.tag(), EnvFileSince)
}

// EnvFile describes the file that EnvFileVariable names.
type EnvFile struct {
	Setup

	// Properties are set again after a pack.
	Properties map[string]string
	// Prepared has the paths of the files that prepare writes.
	Prepared []string
	// Persistent is true if the world and its whitelist must survive an update of the pack.
	Persistent bool
	// ProgramDir has the agent's binary, which keeps the installed software. It is empty if there is none.
	ProgramDir string
}

var plainKey = regexp.MustCompile(`^[A-Za-z][\w.-]*$`)

// Render returns the file's content.
func (f EnvFile) Render() string {
	lines := []string{envFileFunctions, "spawnery_load_own_file", call("spawnery_heap", f.DerivedHeap, f.SizedHeap, smallHeap)}
	if names := f.preparedConfigs(); names != "" {
		lines = append(lines, call("spawnery_keep_configs", names))
	}
	if f.Pack {
		lines = append(lines, f.propertyCalls()...)
	}
	if f.ProgramDir != "" {
		lines = append(lines, call("spawnery_keep_software", f.ProgramDir))
	}
	return strings.Join(append(lines, ""), "\n")
}

// globSyntax matches what separates the image's patterns, or has a meaning in them (itzg/mc-image-helper 1.84.0, FindCommand).
var globSyntax = regexp.MustCompile(`[,*?\[\]{}\\]`)

// preparedConfigs returns patterns for the prepared files in the folder that REMOVE_OLD_CONFIGS empties (scripts/start-setupModpack).
func (f EnvFile) preparedConfigs() string {
	var patterns []string
	for _, file := range f.Prepared {
		if strings.HasPrefix(file, "config/") {
			patterns = append(patterns, globSyntax.ReplaceAllString(path.Base(file), "?"))
		}
	}
	return strings.Join(patterns, ",")
}

func (f EnvFile) propertyCalls() []string {
	var calls []string
	for _, key := range slices.Sorted(maps.Keys(f.Properties)) {
		function := "spawnery_property"
		if key == levelKey {
			function = "spawnery_level"
		}
		// The variable cannot express a literal \u.
		if value := f.Properties[key]; plainKey.MatchString(key) && !strings.Contains(value, `\u`) {
			calls = append(calls, call(function, append([]string{key, escapeValue(value)}, variablesOf(key)...)...))
		}
	}
	if f.Persistent {
		keep := func(function, key string) string {
			return call(function, append([]string{key}, variablesOf(key)...)...)
		}
		calls = append(calls, keep("spawnery_keep_world", levelKey), keep("spawnery_keep_on", "white-list"), keep("spawnery_keep_on", "enforce-whitelist"))
	}
	return calls
}

func call(function string, arguments ...string) string {
	words := []string{function}
	for _, argument := range arguments {
		words = append(words, Quote(argument))
	}
	return strings.Join(words, " ")
}

// Quote returns a text as one word of the shell.
func Quote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

// escapeValue follows SetPropertiesCommand of itzg/mc-image-helper 8bd3adc, which splits at line breaks
// outside of double quotes, and then replaces \uXXXX.
func escapeValue(value string) string {
	var out strings.Builder
	for _, unit := range utf16.Encode([]rune(value)) {
		if unit < ' ' || unit > '~' || unit == '"' {
			_, _ = fmt.Fprintf(&out, `\u%04X`, unit)
		} else {
			out.WriteByte(byte(unit))
		}
	}
	return out.String()
}

// irregularVariables follows files/property-definitions.json and scripts/start-setupServerProperties.
var irregularVariables = map[string][]string{
	"enable-jmx-monitoring": {"ENABLE_JMX"},
	"enforce-whitelist":     {"ENFORCE_WHITELIST", "ENABLE_WHITELIST", "WHITELIST", "WHITELIST_FILE"},
	"gamemode":              {"MODE"},
	levelKey:                {LevelVariable, "CF_SET_LEVEL_FROM"},
	"level-seed":            {"SEED"},
	"require-resource-pack": {"RESOURCE_PACK_ENFORCE"},
	"white-list":            {"WHITELIST_PROP", "ENABLE_WHITELIST", "WHITELIST", "WHITELIST_FILE"},
}

// variablesOf returns the variables with which the image overrides a property.
func variablesOf(key string) []string {
	if names, irregular := irregularVariables[key]; irregular {
		return names
	}
	return []string{strings.ToUpper(strings.NewReplacer("-", "_", ".", "_").Replace(key))}
}
