// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"path"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// newExcludes adds lostAndFound, the remains of an import, staged snapshots and the copies from before updates to the owner's patterns.
func newExcludes(patterns []string) job.Excludes {
	return job.ParseExcludes(slices.Concat(patterns, []string{
		"/" + lostAndFound, "/" + datadir.ImportDir, "/" + serverspec.CopyDir, "/" + serverspec.CopyDir + "-[0-9]*",
		path.Join("/", datadir.ReplacedDir, serverspec.InternalFileMarker+"*"), "/" + serverspec.StagePrefix + "*",
	})...)
}

// patternFor returns the pattern that matches a path. restic's JSON has U+FFFD for each byte of a name
// that is not UTF-8.
var patternFor = strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, "\uFFFD", "?").Replace

// mistakeIn returns the remedy for a pattern that matches nothing because of its form, or "". Other
// patterns may be meant for files that do not exist yet.
func mistakeIn(pattern, dataDir string) string {
	below, inDataDir := strings.CutPrefix(pattern, dataDir+"/")
	switch {
	case strings.Contains(pattern, ","):
		return "Put each pattern in a separate entry."
	case pattern != strings.TrimSpace(pattern):
		return "Remove the white space around it."
	case inDataDir && dataDir != "":
		return "A leading slash means the data directory, so write /" + below + "."
	}
	return ""
}
