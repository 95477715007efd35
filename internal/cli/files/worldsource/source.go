// SPDX-License-Identifier: Apache-2.0

// Package worldsource finds a world in an archive or a folder on the owner's machine.
package worldsource

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// Options say how to read a source.
type Options struct {
	// World names the world's folder. It may be empty if there is only one.
	World string
	// Encoding is that of the names in a zip that are not UTF-8. It may be empty.
	Encoding string
	Warn     func(string)
}

// World is one world, ready to be sent.
type World struct {
	// Total has its name, its dimensions, and the size and the number of its files.
	Total files.Entry
	// Version is the Minecraft version that has saved it, or "".
	Version string

	// folder is the first of folders.
	folder  string
	folders []string
	members []member
	// each visits at least the members.
	each    func(files.Visitor) error
	closers []func()
}

type member struct {
	files.Entry

	// A member of a tar archive cannot be opened, so it has the version if it is a level.dat.
	open    func() (io.ReadCloser, error)
	version string
	// isGuessed is true if the encoding of the name is unknown.
	isGuessed bool
}

// Open finds the world.
func Open(local string, options Options) (*World, error) {
	w := &World{Total: files.Entry{Name: archiveName.ReplaceAllString(filepath.Base(local), "")}}
	w.each = w.eachMember
	info, err := os.Stat(local)
	switch {
	case err != nil:
	case info.IsDir():
		err = w.readFolders(local, options.World)
	default:
		err = w.readArchive(local, options.Encoding)
	}
	if err == nil {
		err = w.keepWorld(filepath.ToSlash(options.World))
	}
	if err != nil {
		w.Close()
		return nil, fmt.Errorf("%s cannot be imported: %w", local, err)
	}
	if at := slices.IndexFunc(w.members, w.mayBeGarbled); at >= 0 {
		options.Warn(fmt.Sprintf("Warning: the zip does not specify the encoding of its file names. If %s looks wrong, import the zip with "+
			"--encoding, such as cp866 for Russian or Shift_JIS for Japanese.", w.members[at].Name))
	}
	return w, nil
}

// mayBeGarbled ignores the name of the world's own folder, which the import drops.
func (w *World) mayBeGarbled(m member) bool {
	return m.isGuessed && strings.ContainsFunc(strings.TrimPrefix(m.Name, w.folder), func(r rune) bool { return r >= utf8.RuneSelf })
}

// Close releases the zip or the folders.
func (w *World) Close() {
	for _, release := range w.closers {
		release()
	}
}

// readFolders also takes the dimensions that Bukkit keeps beside a world's own folder.
func (w *World) readFolders(local, choice string) error {
	absolute, err := filepath.Abs(local)
	if err != nil {
		return err
	}
	if world := datadir.Inspect(os.DirFS(local), "."); !world.Exists() || choice != "" && !world.HasLevel {
		return w.readFolder(local, ".")
	}
	parent := filepath.Dir(absolute)
	for _, folder := range datadir.FoldersOf(os.DirFS(parent), filepath.Base(absolute)) {
		if err := w.readFolder(filepath.Join(parent, folder), folder); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (w *World) readFolder(local, as string) error {
	dir, err := files.Open(local)
	if err != nil {
		return err
	}
	w.closers = append(w.closers, dir.Close)
	return dir.Walk(".", func(name string, info fs.FileInfo) error {
		w.members = append(w.members, member{Entry: files.EntryOf(path.Join(as, name), info), open: func() (io.ReadCloser, error) { return dir.Root.Open(name) }})
		return nil
	})
}

// isClutter reports whether a file comes from the Finder or from a game that has the world open.
func isClutter(name string) bool {
	base := path.Base(name)
	return base == datadir.SessionLock || base == ".DS_Store" || strings.HasPrefix(base, "._") || slices.Contains(strings.Split(name, "/"), "__MACOSX")
}

func (w *World) has(name string) bool { return isPartOf(w.folders, name) && !isClutter(name) }

func (w *World) keepWorld(choice string) error {
	var names []string
	listing := datadir.Listing{}
	for _, m := range w.members {
		if !m.Mode.IsDir() && !isClutter(m.Name) {
			names = append(names, m.Name)
			listing.Add(m.Name)
		}
	}
	world, err := choose(listing, names, choice)
	if err != nil {
		return err
	}
	if w.folder, w.folders = world.Folder, datadir.FoldersOf(listing, world.Folder); w.folder != "." {
		w.Total.Name = path.Base(w.folder)
	}
	w.Total.IsDimension, w.Total.Terrain = world.IsLoneDimension(), world.Terrain()
	w.members = slices.DeleteFunc(w.members, func(m member) bool { return !w.has(m.Name) })
	for _, m := range w.members {
		if err := w.count(m); err != nil {
			return err
		}
	}
	return nil
}

func (w *World) count(m member) error {
	switch {
	case m.Mode.IsDir():
		return nil
	case !m.Mode.IsRegular():
		return fmt.Errorf("%s is a link or a special file; put the real files in its place", m.Name)
	}
	w.Total.Size, w.Total.Files = w.Total.Size+m.Size, w.Total.Files+1
	switch {
	case m.Name != path.Join(w.folder, datadir.LevelFile):
		return nil
	case m.Size == 0:
		return fmt.Errorf("%s is empty, so the world is damaged; use another copy of the world", m.Name)
	case m.open == nil:
		w.Version = m.version
		return nil
	}
	return m.visit(func(_ files.Entry, content io.Reader) error {
		w.Version = datadir.ReadVersion(content)
		return nil
	})
}

func (w *World) eachMember(visit files.Visitor) error {
	for _, m := range w.members {
		if err := m.visit(visit); err != nil {
			return err
		}
	}
	return nil
}

func (m member) visit(visit files.Visitor) error {
	if m.Mode.IsDir() {
		return visit(m.Entry, nil)
	}
	content, err := m.open()
	if err != nil {
		return fmt.Errorf("reading %s: %w", m.Name, err)
	}
	defer content.Close()
	return visit(m.Entry, content)
}

// Pack adds the world's files, with another name for its main folder.
func (w *World) Pack(p files.Packer, as string) error {
	return w.each(func(entry files.Entry, content io.Reader) error {
		name := entry.Name
		if !w.has(name) {
			return nil
		}
		if entry.Name = as + strings.TrimPrefix(name, w.folder); w.folder == "." {
			entry.Name = path.Join(as, name)
		}
		entry.Mode = entry.Mode.Type()
		if err := packWhole(p, entry, content); err != nil {
			return fmt.Errorf("sending %s: %w", name, err)
		}
		return nil
	})
}

func packWhole(p files.Packer, entry files.Entry, content io.Reader) error {
	if err := p.Add(entry, content); err != nil || entry.Mode.IsDir() {
		return err
	}
	// A zip's checksum is compared only at the end of a file.
	more, err := io.Copy(io.Discard, content)
	if more > 0 {
		return errors.New("the file has grown during the copy; close the game that has this world open")
	}
	return err
}
