// SPDX-License-Identifier: Apache-2.0

package filetree

import (
	"compress/gzip"
	"fmt"
	"strings"
)

// Level returns the content of a level.dat that a version of the game has saved.
func Level(version string) string {
	var out strings.Builder
	packer := gzip.NewWriter(&out)
	// A strings.Builder accepts every write.
	_, _ = fmt.Fprintf(packer, "\n\x00\x00\n\x00\x04Data\n\x00\x07Version\x03\x00\x02Id\x00\x00\x00\x01\x08\x00\x04Name\x00%c%s\x00\x00\x00", len(version), version)
	_ = packer.Close()
	return out.String()
}
