// SPDX-License-Identifier: Apache-2.0

// Package worldsource finds a world in a zip or a folder on the owner's machine.
package worldsource

import (
	"archive/zip"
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

	"golang.org/x/text/encoding/charmap"

	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/minecraft/datadir"
)

// maxFileBytes is far above any file of a world, and keeps the sum of a forged archive from overflowing.
const maxFileBytes = 1 << 38

// World is one world, ready to be sent.
type World struct {
	// Total has the size and the number of its files.
	Total files.Entry

	folder  string
	members []member
	closers []func()
}

type member struct {
	files.Entry

	open func() (io.ReadCloser, error)
}

// Open finds the world. choice names its folder, and may be empty if there is only one.
func Open(local, choice string) (*World, error) {
	w := &World{}
	info, err := os.Stat(local)
	switch {
	case err != nil:
	case info.IsDir():
		err = w.readFolders(local)
	default:
		err = w.readZip(local)
	}
	if err == nil {
		err = w.keepWorld(filepath.ToSlash(choice))
	}
	if err != nil {
		w.Close()
		return nil, fmt.Errorf("%s cannot be imported: %w", local, err)
	}
	return w, nil
}

// Close releases the zip or the folders.
func (w *World) Close() {
	for _, release := range w.closers {
		release()
	}
}

// readFolders also takes the Nether and the End that Bukkit keeps beside a world's own folder.
func (w *World) readFolders(local string) error {
	absolute, err := filepath.Abs(local)
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(local, datadir.LevelFile)); err != nil {
		return w.readFolder(local, ".")
	}
	for _, folder := range datadir.WorldFolders(absolute) {
		if err := w.readFolder(folder, filepath.Base(folder)); err != nil && !errors.Is(err, fs.ErrNotExist) {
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
		w.members = append(w.members, member{files.EntryOf(path.Join(as, name), info), func() (io.ReadCloser, error) { return dir.Root.Open(name) }})
		return nil
	})
}

func (w *World) readZip(local string) error {
	archive, err := zip.OpenReader(local)
	if errors.Is(err, zip.ErrFormat) {
		return errors.New("it is no complete zip file; download it again, or unpack it and import the folder")
	} else if err != nil {
		return err
	}
	w.closers = append(w.closers, func() { _ = archive.Close() })
	for _, file := range archive.File {
		entry, err := entryOf(file)
		if err != nil {
			return err
		}
		w.members = append(w.members, member{entry, file.Open})
	}
	return nil
}

// entryOf takes backslashes as separators, and code page 437 for a name that is not UTF-8.
func entryOf(file *zip.File) (files.Entry, error) {
	const encrypted = 0x1
	name := strings.ReplaceAll(file.Name, `\`, "/")
	if !utf8.ValidString(name) {
		name, _ = charmap.CodePage437.NewDecoder().String(name)
	}
	entry := files.EntryOf(path.Join(".", name), file.FileInfo())
	if strings.HasSuffix(name, "/") {
		entry.Mode = fs.ModeDir
	}
	switch {
	case !fs.ValidPath(entry.Name):
		return entry, fmt.Errorf("its path %q leads out of the archive; do not trust this file", file.Name)
	case file.UncompressedSize64 > maxFileBytes:
		return entry, fmt.Errorf("its file %s claims to have more than 256 GiB; do not trust this file", entry.Name)
	case file.Flags&encrypted != 0, file.Method != zip.Store && file.Method != zip.Deflate:
		return entry, errors.New("it has a password or a rare compression; unpack it, and import the folder")
	}
	return entry, nil
}

// isClutter reports whether a file comes from the Finder or from a game that has the world open.
func isClutter(m member) bool {
	base := path.Base(m.Name)
	return base == datadir.SessionLock || base == ".DS_Store" || strings.HasPrefix(base, "._") || slices.Contains(strings.Split(m.Name, "/"), "__MACOSX")
}

func (w *World) keepWorld(choice string) error {
	w.members = slices.DeleteFunc(w.members, isClutter)
	names := make([]string, len(w.members))
	for i, m := range w.members {
		names[i] = m.Name
	}
	var err error
	if w.folder, err = choose(names, choice); err != nil {
		return err
	}
	w.members = slices.DeleteFunc(w.members, func(m member) bool { return partOf(w.folder, m.Name) < 0 })
	for _, m := range w.members {
		switch {
		case m.Mode.IsDir():
		case !m.Mode.IsRegular():
			return fmt.Errorf("%s is a link or a special file; put the real files in its place", m.Name)
		case m.Size == 0 && m.Name == path.Join(w.folder, datadir.LevelFile):
			return fmt.Errorf("%s is empty, so the world is damaged; use another copy of it", m.Name)
		default:
			w.Total.Size, w.Total.Files = w.Total.Size+m.Size, w.Total.Files+1
		}
	}
	return nil
}

// Pack adds the world's files, with another name for its main folder.
func (w *World) Pack(p files.Packer, as string) error {
	for _, m := range w.members {
		entry := m.Entry
		if entry.Name = as + strings.TrimPrefix(m.Name, w.folder); w.folder == "." {
			entry.Name = path.Join(as, m.Name)
		}
		entry.Mode = entry.Mode.Type()
		if err := m.pack(p, entry); err != nil {
			return fmt.Errorf("sending %s: %w", m.Name, err)
		}
	}
	return nil
}

func (m member) pack(p files.Packer, entry files.Entry) error {
	if entry.Mode.IsDir() {
		return p.Add(entry, nil)
	}
	content, err := m.open()
	if err != nil {
		return err
	}
	defer content.Close()
	if err := p.Add(entry, content); err != nil {
		return err
	}
	// A zip's checksum is compared only at the end of a file.
	more, err := io.Copy(io.Discard, content)
	if more > 0 {
		return errors.New("the file has grown; close the game that has this world open")
	}
	return err
}
