// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

const invalidValue = "%s has an invalid value. Set it to %s."

// RunningGame describes a game that has started.
type RunningGame struct {
	Flavor serverspec.Flavor
	// Version may be empty, or a snapshot.
	Version string
	// Properties is server.properties as the image and the game have left it.
	Properties map[string]string
	Paper      PaperSettings
}

// Review says which of the owner's keys a game does not use.
type Review struct {
	// Ignored has an entry for each problem, which names the key, the cause and the remedy. It quotes no value.
	Ignored []string
	// Replacements are the keys that a command can apply.
	Replacements []Replacement
}

// Replacement is a key whose value a command can apply.
type Replacement struct {
	// Subject names the key and where it is set.
	Subject string
	// Commands are the spellings of the command, without Value, which is one of a few known words.
	Commands []string
	Value    string
	// NeedsNether is true if the value has no effect in a game without that dimension.
	NeedsNether bool
	// Cause says why the game ignores the key. It is empty if the game may have read the key, so that a failure is no problem.
	Cause string
}

// Review compares the choices with a game.
func (c Choices) Review(game RunningGame) Review {
	var review Review
	for _, key := range slices.Sorted(maps.Keys(c.Typos)) {
		review.ignore("%q in %s is not a key that the game knows. Correct it to %s, or remove it.", key, specSource, c.Typos[key])
	}
	for _, key := range slices.Sorted(maps.Keys(c.Keys)) {
		if chosen, isSet := review.resolve(key, c.Keys[key], game); isSet {
			review.checkLimit(chosen, c.Creation, game)
		}
	}
	review.checkPaper(c.Paper, game)
	return review
}

func (r *Review) ignore(format string, args ...any) {
	r.Ignored = append(r.Ignored, fmt.Sprintf(format, args...))
}

// chosenValue is the value that the owner wants for a key.
type chosenValue struct {
	setting

	// subject names the key and its source, and removal says how to unset it.
	subject, removal string
}

// resolve decides between the spec and a variable, and reports a value of the spec that has been replaced.
func (r *Review) resolve(key string, choice Choice, game RunningGame) (chosenValue, bool) {
	stored, isStored := game.Properties[key]
	variable, ofSpec := choice.Variable, chosenValue{setting{key, choice.Value}, key + " in " + choice.Source, "Remove the key"}
	if isStored && hasSet(variable, key, stored) {
		if choice.Source != "" && isReplaced(key, choice.Value, stored) {
			r.ignore("%s has no effect, because the variable %s overrides it. Remove the variable from spec.env or spec.envFrom, or remove the key.",
				ofSpec.subject, variable.Name)
		}
		return chosenValue{setting{key, stored}, key + " from the variable " + variable.Name, "Remove the variable"}, true
	}
	if isStored && choice.Source != "" && !game.hasCommandFor(key) {
		r.checkStored(ofSpec, stored)
	}
	return ofSpec, choice.Source != ""
}

// hasSet reports whether a stored value is that of a variable. An image that ignores the variable leaves a value
// that the owner has not chosen.
func hasSet(variable serverspec.PropertyVariable, key, stored string) bool {
	return variable.Name != "" && (variable.Value == "" || meaningOf(key, variable.Value) == meaningOf(key, stored))
}

// checkStored compares a value with what the game has written back, which is its default if it cannot parse the value.
func (r *Review) checkStored(chosen chosenValue, stored string) {
	_, err := strconv.ParseInt(chosen.value, 10, 64)
	switch names := namedValues[chosen.key]; {
	case isReplaced(chosen.key, chosen.value, stored):
		r.ignore("%s is not in effect, because the image, a plugin or a command has changed it in server.properties. %s",
			chosen.subject, undoChange(chosen.key))
	case err == nil, chosen.value == stored, strings.Contains(chosen.value, "${"):
	case names != nil:
		r.ignore(invalidValue, chosen.subject, "one of "+strings.Join(names, ", "))
	case slices.Contains(numberKeys, chosen.key):
		r.ignore(invalidValue, chosen.subject, "a whole number")
	}
}

// isReplaced reports whether the stored value is more than another spelling. itzg's image can fill in placeholders,
// and a file that was copied from another server has an empty password.
func isReplaced(key, written, stored string) bool {
	_, isLimited := limitedKeys[key]
	switch {
	case strings.Contains(written, "${"), key == "rcon.password" && written == "":
		return false
	case isLimited:
		return meaningOf(key, written) != meaningOf(key, stored) && !isStoredAs(key, written, stored)
	}
	return !isStoredAs(key, written, stored)
}

func undoChange(key string) string {
	if slices.Contains([]string{"enable-rcon", "rcon.port", "rcon.password"}, key) {
		return "With itzg's image, set it in spec.server.properties or with the image's variable."
	}
	return "Remove the cause, such as an env file or a patch of the image, and restart the server. Or remove the key."
}

// has reports whether the game is known to have a key's limit.
func (g RunningGame) has(key limitedKey) bool {
	isKnown := protocol.IsNewer(g.Version, "1.0")
	switch key.limit {
	case removed, newWorldsOnly:
		return key.since == "" || isKnown && !protocol.IsNewer(key.since, g.Version)
	case newWorldsOnPaper:
		return g.Flavor == serverspec.FlavorPaper && (!isKnown || !protocol.IsNewer(key.since, g.Version))
	}
	return false
}

func (g RunningGame) hasCommandFor(key string) bool {
	return limitedKeys[key].commands != nil && g.has(limitedKeys[key])
}

func (r *Review) checkLimit(chosen chosenValue, creation Creation, game RunningGame) {
	limited, meaning := limitedKeys[chosen.key], meaningOf(chosen.key, chosen.value)
	switch {
	case chosen.value == "":
	case limited.commands != nil:
		r.replace(chosen, creation, game)
	case !game.has(limited):
	case limited.limit == removed && meaning != limited.usual:
		r.ignore("%s has no effect, because Minecraft has not read it since %s. %s. Only a plugin, a mod or a data pack can replace it.",
			chosen.subject, limited.since, chosen.removal)
	case limited.limit == newWorldsOnly && creation != nil && meaning != creation[chosen.key]:
		r.ignore("%s has no effect, because the game reads it only when it creates a world. %s, or set level-name to a new name for a new world.",
			chosen.subject, chosen.removal)
	}
}

// replace tries a game rule in every version, because a plugin can hide the version. An older game lacks the rule.
func (r *Review) replace(chosen chosenValue, creation Creation, game RunningGame) {
	limited, value := limitedKeys[chosen.key], meaningOf(chosen.key, chosen.value)
	replacement := Replacement{Subject: chosen.subject, Commands: limited.commands, Value: value, NeedsNether: chosen.key == netherKey && value == "true"}
	switch valid := commandValues(chosen.key); {
	case !slices.Contains(valid, value):
		if game.has(limited) {
			r.ignore(invalidValue, chosen.subject, "one of "+strings.Join(valid, ", "))
		}
		return
	case !game.has(limited):
		if limited.limit != removed {
			return
		}
	case limited.limit == removed:
		replacement.Cause = "Minecraft has not read it since " + limited.since
	case creation != nil:
		replacement.Cause = "Paper reads it only when it creates a world"
	}
	r.Replacements = append(r.Replacements, replacement)
}
