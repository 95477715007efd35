// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
)

// LevelVersion returns Data.Version.Name of an uncompressed level.dat, or "" (Tnze/go-mc 539b4a3,
// save/level.go). It parses only that compound, because mods make the whole tree too large.
func LevelVersion(level []byte) string {
	header := appendModifiedUTF8([]byte{tagCompound}, "Version")
	for {
		var found bool
		if _, level, found = bytes.Cut(level, header); !found {
			return ""
		}
		parser := nbtParser{r: NewReader(level)}
		fields, _ := parser.compound(2).(map[string]any)
		if name, ok := fields["Name"].(string); ok && fields["Id"] != nil {
			return name
		}
	}
}
