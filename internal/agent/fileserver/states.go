// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"cmp"
	"context"
	"io/fs"
	"slices"
	"time"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// listStates describes each folder that holds worlds from earlier.
func (s *server) listStates(context.Context) error {
	data, disk := s.dir.FS(), s.disk()
	updates := worldcopy.List(data)
	for _, folder := range disk.Folders() {
		if folder == files.KeptDir || folder == worldcopy.RemovedJarsDir {
			continue
		}
		state := s.stateOf(data, disk.Describe(folder), folder)
		state.BeforeUpdate = slices.ContainsFunc(updates, func(update worldcopy.Record) bool { return update.Folder == folder })
		if err := s.stream.Send(state); err != nil {
			return err
		}
	}
	return s.stream.Send(preflight.State{})
}

// stateOf knows only the size and the time of a world that an import has replaced.
func (s *server) stateOf(data fs.FS, kept preflight.KeptCopy, folder string) preflight.State {
	copied, found := worldcopy.Read(data, folder)
	state := preflight.State{Folder: kept.Folder, Bytes: kept.Bytes, Time: time.Unix(cmp.Or(copied.SavedAt, kept.MadeAt), 0).UTC()}
	if run, err := copied.Run(data); found && err == nil {
		state.Run, state.IsInstalled = run.Summary(), s.hasCurrentSoftware(copied)
		state.Run.Game = cmp.Or(protocol.FindVersion(copied.Version), run.Game)
	}
	return state
}
