// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// These tables follow Settings and DedicatedServerProperties of Mojang's server, as patched by
// PaperMC/Paper 1b13d5c and decompiled in extremeheat/extracted_minecraft_data.
var (
	// numberKeys are the keys that the game parses as integers.
	numberKeys = strings.Fields(`entity-broadcast-range-percentage function-permission-level max-chained-neighbor-updates
		max-tick-time max-world-size op-permission-level pause-when-empty-seconds player-idle-timeout query.port
		rate-limit rcon.port simulation-distance spawn-protection text-filtering-version view-distance`)
	// numberRanges holds the limits to which the game clamps a number.
	numberRanges = map[string][2]int64{"entity-broadcast-range-percentage": {10, 1000}, "max-world-size": {1, 29999984}}
	// namedValues holds the names that the game also accepts by number, in the order of their numbers.
	namedValues = map[string][]string{
		"difficulty": {"peaceful", "easy", "normal", "hard"},
		"gamemode":   {"survival", "creative", "adventure", "spectator"},
	}
)

// isStoredAs reports whether the game may have turned a written value into the stored one. At each
// start, it writes back what it has parsed, and its default for a value that it cannot parse.
func isStoredAs(key, written, stored string) bool {
	switch {
	case written == stored:
		return true
	case namedValues[key] != nil:
		return isNameStoredAs(namedValues[key], written, stored)
	case slices.Contains(numberKeys, key):
		number, err := strconv.ParseInt(written, 10, 64)
		if limits, clamped := numberRanges[key]; clamped {
			number = min(max(number, limits[0]), limits[1])
		}
		return err != nil || stored == strconv.FormatInt(number, 10)
	case key == "level-type":
		return strings.EqualFold(written, stored)
	case key == "generator-settings":
		return isSameJSON(cmp.Or(written, "{}"), stored)
	}
	return strings.EqualFold(stored, strconv.FormatBool(strings.EqualFold(written, "true")))
}

func isNameStoredAs(names []string, written, stored string) bool {
	if number, err := strconv.Atoi(written); err == nil && number >= 0 && number < len(names) {
		return stored == names[number]
	}
	return !slices.Contains(names, written)
}

func isSameJSON(a, b string) bool {
	var first, second any
	return json.Unmarshal([]byte(a), &first) == nil && json.Unmarshal([]byte(b), &second) == nil && reflect.DeepEqual(first, second)
}
