// SPDX-License-Identifier: Apache-2.0

package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
)

// versionPattern matches a version such as 1.2.3. Even a release candidate has no suffix such as
// -rc.1, because its OLM channel marks it as a candidate.
var versionPattern = regexp.MustCompile(`^(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)$`)

// CheckNewer returns an error unless wanted is a valid version that is higher than all existing
// versions. The existing versions must be sorted.
func CheckNewer(wanted string, existing []string) error {
	if !versionPattern.MatchString(wanted) {
		return fmt.Errorf("%q is not a valid version; use three numbers, such as 1.2.3", wanted)
	}
	if len(existing) == 0 {
		return nil
	}
	last := existing[len(existing)-1]
	if compare(wanted, last) <= 0 {
		return fmt.Errorf("%s is not higher than %s, which is released; choose a higher version", wanted, last)
	}
	return nil
}

// compare orders two valid versions.
func compare(a, b string) int {
	order, err := version.MustParseSemantic(a).Compare(b)
	if err != nil {
		panic(err)
	}
	return order
}

// Versions returns the versions whose bundle is stored in a folder, lowest first. A missing folder is not an error.
func Versions(folder string) ([]string, error) { return list(folder, "", fs.ModeDir) }

// Releases returns the versions that have a record, lowest first. Only the last ones also have their bundle.
func Releases(folder string) ([]string, error) { return list(folder, ".json", 0) }

func list(folder, suffix string, kind fs.FileMode) ([]string, error) {
	entries, err := os.ReadDir(folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var versions []string
	for _, entry := range entries {
		if name, found := strings.CutSuffix(entry.Name(), suffix); found && entry.Type() == kind && versionPattern.MatchString(name) {
			versions = append(versions, name)
		}
	}
	slices.SortFunc(versions, compare)
	return versions, nil
}
