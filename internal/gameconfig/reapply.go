// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"maps"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// ReapplyProperties sets the keys of the spec, its overlays and the operator in a new server.properties. It also
// returns the keys whose new values it has overridden. Values that only the prepare container knows,
// such as secrets and placeholders, come from the current file.
func ReapplyProperties(spec serverspec.Spec, overlays [][]byte, current, next []byte) ([]byte, []string, error) {
	prepared, chosen := ReadProperties(current), map[string]string{}
	maps.Copy(chosen, spec.Properties)
	var kept []string
	if spec.Itzg.Pack && chosen[levelKey] != "" {
		// The prepare container may have kept the modpack's world.
		kept = append(kept, levelKey)
	}
	for _, overlay := range overlays {
		kept = slices.AppendSeq(kept, maps.Keys(ReadProperties(overlay)))
	}
	for _, key := range kept {
		if value, found := prepared[key]; found && CheckProperties(map[string]string{key: value}) == nil {
			chosen[key] = value
		}
	}
	spec.Properties = chosen
	merged, err := mergeServerProperties(spec, Secrets{Management: prepared["management-server-secret"]}, next)
	if err != nil {
		return nil, nil, err
	}
	overridden, result := ReadProperties(next), ReadProperties(merged)
	maps.DeleteFunc(overridden, func(key, value string) bool { return result[key] == value })
	return merged, slices.Sorted(maps.Keys(overridden)), nil
}
