// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// putBack replaces a part of the data directory with its version from a snapshot, or from before an earlier
// PutBack. It keeps what it replaces.
func (s *server) putBack(ctx context.Context) error {
	selection, err := s.selectPart()
	if err != nil {
		return err
	}
	for _, source := range s.Sources {
		err = cmp.Or(err, s.checkSpace("the restored files need %s in addition to those that they replace", source.Size+source.Files*blockSize+spareBytes))
	}
	switch {
	case err != nil:
		return err
	case s.DryRun:
		return s.stream.Send(selection)
	case s.InUse != "" && !selection.IsPlayer():
		return fmt.Errorf("nothing was changed, because only a player's files can be restored while the game runs. %s", s.InUse)
	}
	unlock, err := volume.Lock(s.dir.Root, unix.LOCK_EX)
	if err != nil {
		return err
	}
	defer unlock()
	// Another command may have taken the name before the lock.
	selection.Kept = s.unusedName(files.KeptDir)
	if err := s.dir.MayChange(selection.Kept); err != nil {
		return err
	}
	// The plugin answers when it has made sure that the player is offline.
	if err := cmp.Or(s.stream.Send(selection), s.stream.Receive(&files.Entry{})); err != nil {
		return err
	}
	return s.replacePart(ctx, selection)
}

func (s *server) replacePart(ctx context.Context, selection files.Selection) error {
	if selection.IsPlayer() {
		return s.putBackPlayer(ctx, selection)
	}
	if err := s.transact(ctx, func() (swap, error) { return s.planPutBack(selection) }); err != nil {
		return err
	}
	return s.stream.Send(files.Reply{})
}

// planPutBack also sets aside a path that the source lacks. Entities from today would not fit the terrain of yesterday.
func (s *server) planPutBack(selection files.Selection) (swap, error) {
	from := s.Replaced
	if from == "" {
		from = receivedDir
		if err := s.receivePart(selection); err != nil {
			return nil, err
		}
	}
	names, draft := s.withCompanions(selection.Paths, from), path.Join(datadir.ImportDir, keptRecord)
	plan := append(swap{{moveOnce, draft, path.Join(selection.Kept, keptRecord)}}, exchange(s.dir, names, from, selection.Kept)...)
	return append(plan, s.discardUndone(names)...), s.writeRecord(draft, selection, names)
}

func (s *server) receivePart(selection files.Selection) error {
	received, err := s.openReceived()
	if err != nil {
		return err
	}
	defer received.Close()
	received.KeepsAnyLink = true
	err = files.EachEntry(s.stream.Reader, func(header *tar.Header, content io.Reader) error {
		if !selection.Covers(header.Name) {
			return errNotSelected(header.Name)
		}
		return received.Store(header, content)
	})
	return cmp.Or(err, selection.CheckComplete(received.Exists))
}

func errNotSelected(name string) error {
	return fmt.Errorf("%s is not among the files to restore, so nothing was changed; try again", name)
}

// withCompanions adds the files that belong to the paths, both those on the claim and those below from.
func (s *server) withCompanions(paths []string, from string) []string {
	names := slices.Clone(paths)
	for _, whole := range paths {
		for _, top := range []string{".", from} {
			isNewCompanion := func(entry fs.DirEntry) bool {
				name := path.Join(path.Dir(whole), entry.Name())
				return datadir.IsPartOf(name, whole) && !slices.Contains(names, name)
			}
			for _, companion := range folders.Select(s.dir.FS(), path.Join(top, path.Dir(whole)), isNewCompanion) {
				names = append(names, path.Join(path.Dir(whole), companion))
			}
		}
	}
	return names
}

// writeRecord must be called before the paths are replaced.
func (s *server) writeRecord(name string, selection files.Selection, paths []string) error {
	existing := slices.DeleteFunc(slices.Clone(paths), func(name string) bool { return !s.dir.Exists(name) })
	content, err := json.Marshal(record{Paths: paths, Required: existing, Player: selection.Player, Version: selection.Version})
	if err != nil {
		return err
	}
	return s.dir.Write(files.Entry{Name: name, Size: int64(len(content))}, bytes.NewReader(content))
}

// discardUndone removes what an undo leaves of its folder.
func (s *server) discardUndone(names []string) swap {
	if s.Replaced == "" {
		return nil
	}
	plan := swap{{Action: discard, From: path.Join(s.Replaced, keptRecord)}}
	for _, name := range names {
		plan = append(plan, step{Action: discard, From: path.Join(s.Replaced, name)})
	}
	return append(plan, discardEmptied(s.Replaced, names)...)
}

func (s *server) copyFile(from, to string, write files.Visitor) error {
	file, info, err := s.dir.OpenFile(from)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	return write(files.EntryOf(to, info), file)
}
