// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

const (
	// maxExcluded keeps a plan within recordLimit, and the downtime short.
	maxExcluded    = 2000
	emptyListBytes = int64(len("[]\r\n"))
)

var (
	// worldRecords are the files of Spawnery that describe the game's files. Its other files describe the claim.
	worldRecords = []string{serverspec.SoftwareFile, serverspec.NotesFile, serverspec.SettingsFile, serverspec.LayersFile, serverspec.WorldDirFile}
	// accessLists say who may join, and who is an operator.
	accessLists = []string{"banned-players.json", "banned-ips.json", "whitelist.json", "ops.json"}
)

// selectWhole selects all that either the claim or a folder has. It refuses a folder on which a new world would be generated.
func (s *server) selectWhole(copied worldcopy.Record) (wayBack, error) {
	back := wayBack{kept: worldcopy.Record{Whole: true}}
	earlier, err := fs.Sub(s.dir.FS(), copied.Folder)
	if err != nil {
		return back, err
	}
	if next := datadir.NextWorld(earlier, datadir.Level{Name: s.Level, Unset: s.LevelUnset}); !datadir.Inspect(earlier, next).Exists() {
		return back, fmt.Errorf("%s has no world in %s/, so the server would generate a new one, and nothing was changed; "+
			"set level-name to the world that it has, or choose another state", copied.Folder, next)
	}
	for _, folder := range []string{".", copied.Folder} {
		for name, err := range folders.Names(s.dir.FS(), folder) {
			if err != nil {
				return back, err
			}
			if !s.belongsToClaim(name) {
				back.names = append(back.names, name)
			}
		}
	}
	back.names = slices.Compact(slices.Sorted(slices.Values(back.names)))
	return back, nil
}

// belongsToClaim reports whether a name in the data directory stays, whichever state the world has.
func (s *server) belongsToClaim(name string) bool {
	if strings.Contains(name, serverspec.InternalFileMarker) {
		return !slices.Contains(worldRecords, name)
	}
	return worldcopy.IsReserved(name) || name == datadir.LostAndFound || slices.Contains(s.OtherVolumes, name)
}

// discardRest removes the files and the empty mount points that a swap leaves in a folder.
func (s *server) discardRest(folder string) swap {
	var plan swap
	for _, name := range folders.Select(s.dir.FS(), folder, func(entry fs.DirEntry) bool { return s.belongsToClaim(entry.Name()) }) {
		plan = append(plan, step{Action: discard, From: path.Join(folder, name)})
	}
	return plan
}

// keepAccess gives the files in a folder the present bans, whitelist and operators.
func (s *server) keepAccess(folder string) error {
	earlier, err := fs.Sub(s.dir.FS(), folder)
	if err != nil {
		return err
	}
	from, to := datadir.GameDir(s.dir.FS()), path.Join(folder, datadir.GameDir(earlier))
	// The lists and the defaults of a claim that has begun anew since the snapshot are not the owner's choice.
	own, saved := worldmark.Load(s.dir.FS()), worldmark.Load(earlier)
	isNew := saved.ID != "" && own.ID != saved.ID && !own.Imported
	for _, list := range accessLists {
		if info, statErr := s.dir.Root.Stat(path.Join(from, list)); statErr == nil && (!isNew || info.Size() > emptyListBytes) {
			err = cmp.Or(err, s.copyFile(path.Join(from, list), path.Join(to, list), s.dir.Write))
		}
	}
	if err == nil && !isNew {
		err = s.keepWhitelistSwitches(path.Join(from, datadir.PropertiesFile), path.Join(to, datadir.PropertiesFile))
	}
	if err != nil {
		return fmt.Errorf("nothing was changed, because the present bans and the whitelist could not be kept: %w", err)
	}
	return nil
}

func (s *server) keepWhitelistSwitches(from, to string) error {
	// A file that is missing or cannot be read has no switches.
	present, _ := s.readProperties(from)
	restored, _ := s.readProperties(to)
	merged, err := gameconfig.WithWhitelistOf(restored, present)
	if err != nil || bytes.Equal(merged, restored) {
		return err
	}
	return s.dir.Write(files.Entry{Name: to, Size: int64(len(merged))}, bytes.NewReader(merged))
}

// keepExcluded returns the steps that move the files which backups exclude back from aside. They have no other copy.
func (s *server) keepExcluded(from string, names []string, aside string) swap {
	excludes := job.ParseExcludes(s.Exclude...)
	if len(excludes) == 0 {
		return nil
	}
	var plan swap
	// What cannot be read or moved stays in aside.
	_ = folders.Scan(s.dir.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		top, _, _ := strings.Cut(name, "/")
		switch {
		case name == "." || err != nil:
			return nil //nolint:nilerr // See above.
		case !slices.Contains(names, top):
		case !excludes.Match(name):
			return nil
		case s.isVacant(path.Join(from, name)) && s.checkMovable(name) == nil:
			plan = append(plan, step{merge, path.Join(aside, name), name})
		}
		if len(plan) > maxExcluded {
			s.note("Warning: backup.exclude matches too many single files to keep them in place. Some are now in " + aside + ".")
			return fs.SkipAll
		} else if entry.IsDir() {
			return fs.SkipDir
		}
		return nil
	})
	return plan
}

// isVacant is false if the path exists, and if a file is in the place of one of its folders.
func (s *server) isVacant(name string) bool {
	_, err := s.dir.Root.Lstat(name)
	return errors.Is(err, fs.ErrNotExist)
}
