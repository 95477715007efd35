// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// oldestLogin is the oldest protocol whose login and Transfer packet this package implements:
// Minecraft 1.20.5.
const oldestLogin = 766

// NewestBuiltIn returns the protocol number and the newest release of the last row of protocols.json.
func NewestBuiltIn() (int32, string) {
	newest := builtIn().Newest()
	return newest.Number, newest.Releases[len(newest.Releases)-1]
}

var releaseName = regexp.MustCompile(`^(\d{1,4})\.(\d{1,4})(\.\d+)?`)

// withoutPatch returns 26.3 for 26.3.1.
func withoutPatch(release string) string {
	major, minor, _ := parseRelease(release)
	return fmt.Sprintf("%d.%d", major, minor)
}

// parseRelease splits a name such as 26.3.1 into major, minor and patch. It returns zero values for
// a name in any other format.
func parseRelease(name string) (int, int, string) {
	match := releaseName.FindStringSubmatch(name)
	if match == nil {
		return 0, 0, ""
	}
	// The pattern allows at most four digits, so Atoi cannot fail.
	major, _ := strconv.Atoi(match[1])
	minor, _ := strconv.Atoi(match[2])
	return major, minor, match[3]
}

// versionName matches the names of releases and snapshots, such as 1.21.4, 26.1-pre-1 and 25w35a
// (itzg/docker-minecraft-server f61f721, docs/versions/minecraft.md).
var versionName = regexp.MustCompile(`\b((1|\d\d)\.\d{1,2}(\.\d{1,2})?(-(snapshot|pre|rc)-?\d{1,2})?|\d\dw\d\d[a-z])\b`)

// FindVersion returns the first Minecraft version in a text such as "Paper 26.1.2", or "".
func FindVersion(text string) string { return versionName.FindString(text) }

// previewNames turns the names of previews into their IDs: "1.21.5 Pre-Release 1" is 1.21.5-pre1, and
// "26.1 Snapshot 3" is 26.1-snapshot-3. The game's version.json has both.
var (
	previewNames    = strings.NewReplacer(" pre-release ", "-pre-", " release candidate ", "-rc-", " snapshot ", "-snapshot-")
	oldPreviewNames = strings.NewReplacer(" pre-release ", "-pre", " release candidate ", "-rc")
)

// VersionID returns the version that a level.dat names in the form by which it is downloaded, or "".
func VersionID(name string) string {
	if strings.HasPrefix(name, "1.") {
		return FindVersion(oldPreviewNames.Replace(strings.ToLower(name)))
	}
	return FindVersion(previewNames.Replace(strings.ToLower(name)))
}

// Releases lists Minecraft releases, oldest first.
type Releases []string

// Releases returns the releases of all rows.
func (t *Table) Releases() Releases { return t.releasesOf(t.Numbers()) }

// BuiltInReleases returns the releases that protocols.json lists for these protocol numbers.
func BuiltInReleases(numbers []int32) Releases { return builtIn().releasesOf(numbers) }

func (t *Table) releasesOf(numbers []int32) Releases {
	var all Releases
	for _, number := range numbers {
		if row := t.rows[number]; row != nil {
			all = append(all, row.Releases...)
		}
	}
	return all
}

// Has reports whether a version is one of the releases. A patch release may have its own protocol, as 26.4.1 does.
func (r Releases) Has(version string) bool { return slices.Contains(r, version) }

// With returns the releases of both lists, oldest first.
func (r Releases) With(other Releases) Releases {
	all := slices.Concat(r, other)
	slices.SortFunc(all, func(a, b string) int { return cmp.Or(compareVersions(a, b), strings.Compare(a, b)) })
	return slices.Compact(all)
}

// String returns the range of the releases, such as "1.21.7 - 26.1".
func (r Releases) String() string {
	if len(r) < 2 {
		return strings.Join(r, "")
	}
	return r[0] + " - " + r[len(r)-1]
}

// Describe names the releases with these protocol numbers, such as "1.21.4, 26.1 - 26.3". It leaves
// out numbers that the table lacks.
func (t *Table) Describe(numbers []int32) string {
	var ranges []string
	var adjacent Releases
	for _, number := range append(t.Numbers(), Absent) {
		if row := t.rows[number]; row != nil && slices.Contains(numbers, number) {
			adjacent = append(adjacent, row.Releases...)
		} else if len(adjacent) > 0 {
			ranges, adjacent = append(ranges, adjacent.String()), nil
		}
	}
	return strings.Join(ranges, ", ")
}

// IsNewer reports whether a Minecraft version is known to be newer than another. A pre-release counts as
// its release, and a weekly snapshot is unknown.
func IsNewer(version, than string) bool {
	return releaseName.MatchString(than) && compareVersions(version, than) > 0
}

func compareVersions(a, b string) int {
	numbers := func(name string) []int {
		major, minor, suffix := parseRelease(name)
		// A release without a patch has the number 0.
		patch, _ := strconv.Atoi(strings.TrimPrefix(suffix, "."))
		return []int{major, minor, patch}
	}
	return slices.Compare(numbers(a), numbers(b))
}
