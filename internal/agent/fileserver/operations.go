// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"path"

	"github.com/spawnery/spawnery-operator/internal/base/folders"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
	"github.com/spawnery/spawnery-operator/internal/world/worldcopy"
)

// listBatch keeps a Reply with the longest names and links within one buffer.
const listBatch = 50

func (s *server) list(context.Context) error {
	var reply files.Reply
	for name, err := range s.pathsIn(s.path()) {
		if err != nil {
			return err
		}
		if len(reply.Entries) == listBatch {
			if err := s.stream.Send(reply); err != nil {
				return err
			}
			reply.Entries = reply.Entries[:0]
		}
		reply.Entries = append(reply.Entries, s.describe(name))
	}
	if err := s.stream.Send(reply); err != nil || len(reply.Entries) == 0 {
		return err
	}
	return s.stream.Send(files.Reply{})
}

// pathsIn yields the paths in a folder, or the path itself.
func (s *server) pathsIn(folder string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		if info, err := s.dir.Root.Stat(folder); err != nil || !info.IsDir() {
			yield(folder, err)
			return
		}
		for name, err := range folders.Names(s.dir.FS(), folder) {
			if !yield(path.Join(folder, name), err) {
				return
			}
		}
	}
}

// describe does not follow a link. It sums a folder only on request, because that can take minutes.
func (s *server) describe(name string) files.Entry {
	info, err := s.dir.Root.Lstat(name)
	if err != nil {
		return files.Entry{Name: path.Base(name)}
	}
	entry := files.EntryOf(files.Escape(path.Base(name)), info)
	if info.Mode()&fs.ModeSymlink != 0 {
		entry.Link, _ = s.dir.Root.Readlink(name)
	}
	if info.IsDir() && s.Folder {
		sum, _ := s.dir.Describe(name)
		entry.Size = sum.Size
	}
	return entry
}

func (s *server) get(context.Context) error {
	if s.dir.IsFolder(s.path()) {
		return s.getFolder()
	}
	file, info, err := s.dir.OpenFile(s.path())
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	entry := files.EntryOf(path.Base(s.path()), info)
	entry.Files = 1
	if err := s.stream.Send(files.Reply{Entries: []files.Entry{entry}}); err != nil {
		return err
	}
	if _, err := io.CopyN(s.stream.Writer, file, entry.Size); err != nil {
		return fmt.Errorf("reading %s, which may have changed meanwhile: %w", s.path(), err)
	}
	return nil
}

func (s *server) getFolder() error {
	if !s.Folder {
		return fmt.Errorf("%s is a folder; specify a file, or use the files ls or files get command", s.path())
	}
	entry, err := s.dir.Describe(s.path())
	if err != nil {
		return err
	}
	worlds := datadir.Find(s.dir.FS(), s.path(), worldcopy.WorldDepth)
	for _, world := range worlds[:min(len(worlds), listBatch)] {
		entry.Worlds = append(entry.Worlds, files.Escape(datadir.Below(world.Folder, s.path())))
	}
	if s.InUse != "" && (entry.IsWorld || datadir.Within(s.mainWorld(), s.path())) {
		s.note("The game may save during this copy. For a consistent copy of the world, use the files export command.")
	}
	if err := s.stream.Send(files.Reply{Entries: []files.Entry{entry}}); err != nil {
		return err
	}
	packer := files.NewPacker(s.stream.Writer)
	if err := s.dir.Pack(packer, s.path(), "."); err != nil {
		return err
	}
	return packer.Close()
}
