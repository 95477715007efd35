// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
)

// version is the start of a program's version. The zero value means that it is not known.
type version struct{ major, minor int }

func (v version) String() string { return fmt.Sprintf("%d.%d", v.major, v.minor) }

func (v version) compare(other version) int {
	return cmp.Or(cmp.Compare(v.major, other.major), cmp.Compare(v.minor, other.minor))
}

var versionPattern = regexp.MustCompile(`(?:^|[\s=])v?(\d+)(?:\.(\d+))?`)

// parseVersion returns the first word of a text that starts like a version.
func parseVersion(text string) version {
	match := versionPattern.FindStringSubmatch(text)
	if match == nil {
		return version{}
	}
	major, _ := strconv.Atoi(match[1])
	minor, _ := strconv.Atoi(match[2])
	return version{major, minor}
}

// skew is the number of minor versions by which a program may differ from the API server.
type skew struct{ older, newer int }

// allows is true for every version if there is no limit or no API server.
func (s *skew) allows(v, server version) bool {
	return s == nil || server == version{} || v.minor >= server.minor-s.older && v.minor <= server.minor+s.newer
}
