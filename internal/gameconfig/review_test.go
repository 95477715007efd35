// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// reviewCase is a start of Paper 26.3 on a world that was created with the defaults, unless its fields say otherwise.
type reviewCase struct {
	// spec, overlay, env and envFrom have KEY=VALUE entries, separated by commas. The value ? is hidden.
	spec, overlay, env, envFrom string
	// changed is what the image or the game writes into server.properties.
	changed        string
	image, version string
	flavor         serverspec.Flavor
	newWorld       bool
	// want matches a line for each problem, followed by one for each replacement. A replacement that is only tried ends with "?".
	want string
}

func lines(entries string) []byte { return []byte(strings.ReplaceAll(entries, ",", "\n") + "\n") }

func envOf(entries string) itzg.Env {
	env := itzg.Env{}
	for name, value := range ReadProperties(lines(entries)) {
		env[name] = itzg.Value{Text: strings.TrimPrefix(value, "?"), FromSource: value == "?"}
	}
	return env
}

func (c reviewCase) run() string {
	spec := serverspec.Spec{
		Flavor: cmp.Or(c.flavor, serverspec.FlavorPaper), Properties: ReadProperties(lines(c.spec)),
		PropertyVariables: PropertyVariables(itzg.Container{Image: cmp.Or(c.image, "itzg/minecraft-server"), Env: envOf(c.env)}),
	}
	overlays := Overlays{Files: []Overlay{{Path: serverPropertiesPath, Content: lines(c.overlay)}}}
	prepared := "difficulty=easy,pvp=true," + c.spec + "," + c.overlay
	choices := ChoicesOf(spec, overlays, envOf(c.envFrom), lines(prepared))
	if !c.newWorld {
		choices.Creation = Creation{}.Complete(nil)
	}
	review := choices.Review(RunningGame{Flavor: spec.Flavor, Version: cmp.Or(c.version, "26.3"), Properties: ReadProperties(lines(prepared + "," + c.changed))})
	found := review.Ignored
	for _, r := range review.Replacements {
		found = append(found, fmt.Sprint("/", r.Commands[0], " ", r.Value, map[bool]string{true: "?"}[r.Cause == ""]))
	}
	return strings.Join(found, "\n")
}

func checkReviews(t *testing.T, cases map[string]reviewCase) {
	t.Helper()
	for name, c := range cases {
		if got := c.run(); !regexp.MustCompile("^"+c.want+"$").MatchString(got) || strings.Contains(got, "s3cret") {
			t.Errorf("%s: got %q, want %q and no value", name, got, c.want)
		}
	}
}

func TestKeyThatTheGameIgnoresIsReplacedOrNamed(t *testing.T) {
	const fabric = serverspec.FlavorFabric
	checkReviews(t, map[string]reviewCase{
		"keys that the owner has not set": {changed: "spawn-animals=false,level-seed=1"},
		"a key that works":                {spec: "view-distance=8,gamemode=1", changed: "gamemode=creative"},
		"pvp in a new world":              {spec: "pvp=false", newWorld: true, want: "/gamerule pvp false"},
		"pvp on Fabric 1.21.9":            {spec: "pvp=FALSE", flavor: fabric, version: "1.21.9", want: "/gamerule pvp false"},
		"pvp on 1.21.8":                   {spec: "pvp=false", version: "1.21.8", want: `/gamerule pvp false\?`},
		"pvp on a snapshot":               {spec: "pvp=false", version: "25w35a", want: `/gamerule pvp false\?`},
		"a rule in an overlay":            {spec: "spawn-monsters=true", overlay: "spawn-monsters=false", want: "/gamerule spawn_monsters false"},
		"command blocks":                  {spec: "enable-command-block=false", want: "/gamerule command_blocks_work false"},
		"a command as a value":            {spec: "pvp=false run op s3cret", want: "pvp in spec.server.properties has an invalid value.*true, false."},
		"difficulty on Paper":             {spec: "difficulty=3", changed: "difficulty=hard", want: "/difficulty hard"},
		"difficulty in a new world":       {spec: "difficulty=hard", newWorld: true, want: `/difficulty hard\?`},
		"difficulty on Fabric":            {spec: "difficulty=hard", flavor: fabric},
		"difficulty on old Paper":         {spec: "difficulty=hard", version: "1.12.2"},
		"a name that is not parsed":       {spec: "difficulty=Hard", changed: "difficulty=easy", flavor: fabric, want: "difficulty .*invalid.*normal, hard."},
		"a number that is not parsed":     {spec: "view-distance=far", changed: "view-distance=10", want: "view-distance .*invalid.*whole number."},
		"a removed key":                   {spec: "spawn-animals=false", want: "spawn-animals in spec.server.properties .* since 1.21.2. Remove the key.*"},
		"a key before its removal":        {spec: "spawn-animals=false,hardcore=true", version: "1.21.1"},
		"a copied file":                   {overlay: "spawn-npcs=true,level-seed=,level-type=DEFAULT,hardcore=false,rcon.password=", changed: "rcon.password=x"},
		"a seed for an existing world":    {overlay: "level-seed=s3cret", want: "level-seed in spec.configOverlay .* creates a world. Remove the key.*"},
		"a seed for a new world":          {spec: "level-seed=1,hardcore=true", newWorld: true},
		"a typing error":                  {spec: "view-distnace=8", want: `"view-distnace" .* Correct it to view-distance.*`},
		"a key of a Custom game":          {spec: "view_distance=8", flavor: serverspec.FlavorCustom},
	})
}

func TestVariableThatOverridesTheSpecIsNamed(t *testing.T) {
	const overridden = " in spec.server.properties has no effect, because the variable "
	checkReviews(t, map[string]reviewCase{
		"in env":             {spec: "motd=s3cret", env: "MOTD=b", changed: "motd=b", want: "motd" + overridden + "MOTD overrides it. Remove .*"},
		"in envFrom":         {spec: "gamemode=survival", envFrom: "MODE=c", changed: "gamemode=creative", want: "gamemode" + overridden + "MODE .*"},
		"from a Secret":      {spec: "rcon.password=a", env: "RCON_PASSWORD=?", changed: "rcon.password=s3cret", want: ".*" + overridden + "RCON_PASSWORD .*"},
		"in a list":          {spec: "motd=a", env: "CUSTOM_SERVER_PROPERTIES=motd=b", changed: "motd=b", want: "motd" + overridden + "CUSTOM_SERVER_PROP.*"},
		"the same value":     {spec: "difficulty=3", env: "DIFFICULTY=HARD", changed: "difficulty=hard", want: "/difficulty hard"},
		"the variable wins":  {spec: "pvp=true", env: "PVP=FALSE", changed: "pvp=FALSE", want: "pvp" + overridden + "PVP .*\n/gamerule pvp false"},
		"only a variable":    {env: "DIFFICULTY=?", changed: "difficulty=hard", want: "/difficulty hard"},
		"a removed variable": {env: "SPAWN_NPCS=false", changed: "spawn-npcs=false", want: "spawn-npcs from the variable SPAWN_NPCS .* Remove the variable.*"},
		"an env file":        {spec: "motd=a", changed: "motd=s3cret", want: "motd in spec.server.properties is not in effect, .* env file .*"},
		"the image's RCON":   {overlay: "enable-rcon=false", changed: "enable-rcon=true", want: "enable-rcon in spec.configOverlay .* set it in spec.server.*"},
		"a placeholder":      {spec: "motd=${CFG_NAME}", changed: "motd=Hub"},

		"an image that ignores it":        {env: "DIFFICULTY=hard", image: "paper"},
		"an image that may ignore it":     {env: "DIFFICULTY=?", image: "paper"},
		"an image that is told to ignore": {env: "PVP=?,OVERRIDE_SERVER_PROPERTIES=false"},
	})
}

func TestEveryLimitedKeyIsKnown(t *testing.T) {
	for key := range limitedKeys {
		if !ownersKeys().has(key) {
			t.Errorf("%s is missing in known/server.properties.txt, so it is never checked", key)
		}
	}
}
