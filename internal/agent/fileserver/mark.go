// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"crypto/rand"
	"io/fs"
	"os"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldmark"
)

// terrain is the main world at one time.
type terrain struct {
	folder string
	// info is nil if the folder does not exist.
	info     fs.FileInfo
	bytes    int64
	readable bool
}

func (s *server) measureTerrain() terrain {
	folder := s.mainWorld()
	info, _ := s.dir.Root.Stat(folder)
	bytes, err := datadir.OverworldBytes(s.dir.FS(), folder)
	return terrain{folder, info, bytes, err == nil}
}

// mayChangeTerrain is false for a claim that no persistent server uses, such as a template.
func (s *server) mayChangeTerrain() bool {
	ofServer := s.Level != "" || s.LevelUnset || s.dir.Exists(serverspec.WorldMarkFile) || s.dir.Exists(serverspec.SoftwareFile)
	return s.writes() && ofServer && s.InUse == ""
}

func (s *server) writes() bool {
	return slices.Contains([]files.Operation{files.Put, files.Remove, files.Import, files.PutBack, files.SFTP}, s.Operation) && !s.DryRun && s.ReadOnly == ""
}

// markEdit records what an operation does to the main world, so that the manager reports no loss. Call the
// result afterwards. A world with terrain is also marked in advance, because the operation may be killed.
// Errors are ignored, because files rm must work on a full disk.
func (s *server) markEdit() func() {
	if !s.mayChangeTerrain() {
		return func() {}
	}
	before, mark := s.measureTerrain(), worldmark.Load(s.dir.FS())
	pending := mark
	if before.bytes > 0 || !before.readable {
		pending = worldmark.Mark{ID: mark.ID, Imported: mark.Imported, Edit: rand.Text()}
		_ = worldmark.Store(s.dir.Root, pending)
	}
	return func() {
		// Another command may have written a mark meanwhile, or a copy of a whole claim has brought one.
		current := worldmark.Load(s.dir.FS())
		if current != pending && current != (worldmark.Mark{}) {
			mark = current
		}
		if mark = s.markAfter(mark, before); mark != current {
			_ = worldmark.Store(s.dir.Root, mark)
		}
	}
}

func (s *server) markAfter(mark worldmark.Mark, before terrain) worldmark.Mark {
	after := s.measureTerrain()
	// A few region files in a new folder are not yet a world.
	isWorld := after.info != nil && (s.Operation == files.Import || s.dir.Inspect(after.folder).HasLevel)
	switch sameFolder := before.folder == after.folder; {
	case isWorld && (sameFolder || s.Operation == files.Import) && !os.SameFile(before.info, after.info):
		mark.ID, mark.Imported = rand.Text(), true
	case sameFolder && before.bytes == after.bytes && before.readable && after.readable:
		return mark
	}
	mark.Edit, mark.Folder, mark.Bytes = rand.Text(), after.folder, after.bytes
	return mark
}
