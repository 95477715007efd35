// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"archive/tar"
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/base/volume"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// playerChange replaces the files of a player, possibly beside a running game. The game reads them at a login,
// and writes them only while the player is online (PlayerList and PrepareSpawnTask).
//
// It uses no swap. A login between the two renames of a swap would find no file, and start with an empty
// inventory. And an interrupted swap would be finished at a time when the player may be online.
type playerChange struct {
	*server

	selection files.Selection
	// staged has the new content of each path that gets one.
	staged map[string]*files.Pending
}

func (s *server) putBackPlayer(ctx context.Context, selection files.Selection) error {
	guard := s.dir.Guard
	s.dir.Guard = func(name string) error {
		if slices.Contains(selection.Paths, datadir.MainFile(name)) {
			return nil
		}
		return guard(name)
	}
	c := &playerChange{server: s, selection: selection, staged: map[string]*files.Pending{}}
	defer func() {
		for _, pending := range c.staged {
			pending.Discard()
		}
	}()
	names, err := c.stageAll()
	if err == nil {
		err = c.keep(ctx, names)
	}
	if err != nil {
		return err
	}
	written, err := c.commit(ctx, names)
	if err == nil {
		err = s.stream.Send(files.Reply{})
	}
	if err != nil || s.InUse == "" {
		return err
	}
	return c.confirm(written)
}

// stageAll returns the paths that change. Advancements and statistics that a snapshot lacks stay as they are, but
// a mod's items from today must not join the inventory of yesterday.
func (c *playerChange) stageAll() ([]string, error) {
	if c.Replaced != "" {
		var err error
		for _, name := range c.selection.Required {
			err = cmp.Or(err, c.copyFile(path.Join(c.Replaced, name), name, c.stage))
		}
		return c.withCompanions(c.selection.Paths, c.Replaced), err
	}
	var names []string
	err := files.EachEntry(c.stream.Reader, func(header *tar.Header, content io.Reader) error {
		if header.Typeflag != tar.TypeReg {
			return errNotSelected(header.Name)
		}
		names = append(names, header.Name)
		return c.stage(files.EntryOf(header.Name, header.FileInfo()), content)
	})
	return c.withCompanions(names, "."), cmp.Or(err, c.selection.CheckComplete(func(name string) bool { return c.staged[name] != nil }))
}

func (c *playerChange) stage(file files.Entry, content io.Reader) error {
	if !slices.Contains(c.selection.Paths, datadir.MainFile(file.Name)) || c.staged[file.Name] != nil {
		return errNotSelected(file.Name)
	}
	if err := c.dir.Root.MkdirAll(path.Dir(file.Name), 0o777); err != nil {
		return err
	}
	pending, err := c.dir.Create(file.Name, file.Mode)
	if err != nil {
		return err
	}
	c.staged[file.Name], pending.Modified = pending, file.Modified
	_, err = io.CopyN(pending, content, file.Size)
	return pending.Explain(err)
}

// keep writes the record last, so that an incomplete copy cannot be brought back.
func (c *playerChange) keep(ctx context.Context, names []string) error {
	for _, name := range names {
		if !c.dir.Exists(name) {
			continue
		}
		if err := c.copyFile(name, path.Join(c.selection.Kept, name), c.dir.Write); err != nil {
			return err
		}
	}
	return cmp.Or(c.writeRecord(path.Join(c.selection.Kept, keptRecord), c.selection, names), volume.Sync(ctx, c.dir.Root.Name()))
}

// commit returns the new files.
func (c *playerChange) commit(ctx context.Context, names []string) (map[string]fs.FileInfo, error) {
	written := map[string]fs.FileInfo{}
	for _, name := range names {
		var err error
		if pending := c.staged[name]; pending == nil {
			err = step{Action: discard, From: name}.run(c.dir)
		} else if err = pending.Commit(); err == nil {
			written[name], err = c.dir.Root.Stat(name)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := volume.Sync(ctx, c.dir.Root.Name()); err != nil {
		return nil, err
	}
	for _, leftover := range c.discardUndone(names) {
		// What stays only takes space.
		_ = leftover.run(c.dir)
	}
	return written, nil
}

// confirm waits until the plugin has seen that the player is still offline. A player who has joined before the
// change and left again has overwritten the files.
func (c *playerChange) confirm(written map[string]fs.FileInfo) error {
	if err := c.stream.Receive(&files.Entry{}); err != nil {
		return err
	}
	for name, before := range written {
		if now, err := c.dir.Root.Stat(name); err != nil || datadir.Changed(before, now) {
			return fmt.Errorf("the game has overwritten %s, probably because the player joined and left; repeat the command", name)
		}
	}
	return c.stream.Send(files.Reply{})
}
