// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// maxListedPaths limits the paths in one warning.
const maxListedPaths = 5

// checkCoverage fails if the main world is not on the claim, and warns about whatever else the game
// sees and the snapshot lacks. An entry in backup.exclude accepts such a gap.
func (b *backup) checkCoverage() error {
	isGap := func(exit string) bool { return exit != "" && !b.excludes.Match(strings.TrimPrefix(exit, "/")) }
	level := b.layout.levelName()
	for _, part := range datadir.Essentials {
		_, exit := b.layout.trace(level)
		if exit == "" {
			_, exit = b.layout.trace(path.Join(level, part))
		}
		if isGap(exit) {
			return fail(job.WorldUnreadable, "The world would not be in the snapshot, because %q is another volume or points outside the data "+
				"directory. Move the world to the server's claim. To back up only the other "+
				"files, add /%s to backup.exclude.", exit, strings.TrimPrefix(exit, "/"))
		}
	}
	links, unused := b.survey()
	var gaps []string
	for _, name := range slices.Concat(b.Spec.OtherVolumes, links) {
		if _, exit := b.layout.trace(name); isGap(exit) && !slices.Contains(gaps, exit) {
			gaps = append(gaps, exit)
		}
	}
	if len(gaps) > 0 {
		b.warn("The snapshot lacks the files of other volumes and the files that links point to outside the data directory. These paths are affected: %s. "+
			"Move the files to the server's claim, or add these paths to backup.exclude.", listPaths(gaps))
	}
	for _, pattern := range unused {
		if remedy := mistakeIn(pattern, b.Spec.DataDir); remedy != "" {
			b.warn("The entry %q of backup.exclude matches nothing. %s", pattern, remedy)
		} else {
			b.progress.step(fmt.Sprintf("The entry %q of backup.exclude does not exclude anything", pattern))
		}
	}
	return nil
}

// survey returns the links that are not excluded, and the entries of backup.exclude that match nothing.
func (b *backup) survey() ([]string, []string) {
	var links []string
	unused := map[string]job.Excludes{}
	for _, pattern := range b.Spec.Exclude {
		if !strings.HasPrefix(pattern, "!") {
			unused[pattern] = job.ParseExcludes(pattern)
		}
	}
	visit := func(name string) {
		maps.DeleteFunc(unused, func(_ string, pattern job.Excludes) bool { return pattern.Match(name) })
	}
	for _, name := range b.Spec.OtherVolumes {
		visit(name)
	}
	_ = folders.Scan(layout{root: b.WorldDir}, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return nil //nolint:nilerr // scan reports the files that cannot be read.
		}
		visit(name)
		switch excluded := b.excludes.Match(name); {
		case excluded && entry.IsDir():
			return fs.SkipDir
		case !excluded && entry.Type() == fs.ModeSymlink:
			links = append(links, name)
		}
		return nil
	})
	slices.Sort(links)
	return links, slices.Sorted(maps.Keys(unused))
}

func listPaths(names []string) string {
	return fmt.Sprintf("%s (%d in all)", strings.Join(names[:min(len(names), maxListedPaths)], ", "), len(names))
}
